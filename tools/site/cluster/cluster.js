// The page of `./book cluster`: polls the members' state twice a second, and draws it.

import { button, make } from "../play/js/dom.js";
import { NARROW, WIDE, svg } from "../../drawing/picture.js";

const POLL_INTERVAL_MS = 500; // milliseconds
const phone = matchMedia("(max-width: 46em)");
const box = (id) => document.getElementById(id);
let shown = "";

async function order(what, name) {
  await fetch(`/${what}/${name}`, { method: "POST", headers: { "X-Cluster": "1" } });
  await poll();
}

// Only the members of a migration have a `program`, and they cannot be killed from the page.
function card({ name, client, isUp, status, program }) {
  const role = program && status?.isLearner ? "learns" : STATES[status?.raftState];
  const what = !isUp && !program ? "killed" : (role ?? "starting");
  const action = isUp
    ? button(`Kill ${name}`, () => order("kill", name))
    : button(`Start ${name}`, () => order("start", name));
  const facts = status
    ? `term ${status.term}, committed ${status.commit}, applied ${status.applied}`
    : "";
  return make(
    "li",
    { class: what.split(" ")[0] },
    make("strong", {}, name),
    make("span", {}, what),
    make("span", {}, facts || "—"),
    make("code", {}, client),
    program ? make("span", { class: `program ${program.split(" ")[0]}` }, program) : action,
  );
}

const STATES = {
  StateLeader: "leads",
  StateFollower: "follows",
  StateCandidate: "asks for votes",
  StatePreCandidate: "asks whether it would win",
};

function sentence(members) {
  const leader = members.find(({ isUp, status }) => isUp && status?.raftState === "StateLeader");
  const up = members.filter(({ isUp }) => isUp).length;
  if (up <= members.length / 2)
    return `${up} of ${members.length} are up. That is no majority: nothing can be written.`;
  return leader ? `${leader.name} leads.` : "Nobody leads. An election is under way.";
}

function showMigration(migration) {
  box("migration").hidden = !migration;
  box("messages").hidden = Boolean(migration);
  document.body.classList.toggle("migrating", Boolean(migration));
  if (!migration) return;
  const { replaced, replacements, writes, longestPause } = migration;
  box("migration").replaceChildren(
    make("progress", { max: replacements, value: replaced, "aria-hidden": "true" }),
    ` ${replaced} of ${replacements} replacements are done. Acknowledged writes: ${writes}.`,
    ` Longest pause between them: ${longestPause}\u00a0s.`,
  );
}

function showStore(store) {
  box("store").hidden = !store;
  if (!store) return;
  const { revision, count, keys } = store;
  const some = count > keys.length ? ` These ${keys.length} were written last.` : "";
  box("revision").textContent =
    count === 0
      ? `The store is at revision ${revision}, and has no keys. Put one with etcdctl.`
      : `The store is at revision ${revision}, and has ${count} ${count === 1 ? "key" : "keys"}.${some}`;
  const row = ({ changed, key, value, version }) =>
    make(
      "tr",
      { class: changed === revision ? "newest" : "" },
      ...[changed, key, value, version].map((text) => make("td", {}, String(text))),
    );
  box("keys").replaceChildren(...keys.map(row));
  box("keys").parentElement.hidden = count === 0;
  showRows("leases", store.leases, ({ id, left, granted, keys: leaseKeys }) => [
    id,
    [make("progress", { max: granted, value: left, "aria-hidden": "true" }), ` ${left}\u00a0s`],
    leaseKeys,
  ]);
  const watched = store.watchers.filter((member) => member.count > 0);
  showRows("watchers", watched, (member) => [
    member.name,
    `${member.count - member.behind} at revision ${member.revision}`,
    String(member.behind),
  ]);
}

// Shows a table, or its placeholder text if it has no rows.
function showRows(name, rows, cellsOf) {
  const cell = (parts) => make("td", {}, ...[parts].flat());
  box(name).replaceChildren(...rows.map((row) => make("tr", {}, ...cellsOf(row).map(cell))));
  box(name).parentElement.hidden = rows.length === 0;
  box(name).parentElement.previousElementSibling.hidden = rows.length > 0;
}

async function poll() {
  let state;
  try {
    state = await (await fetch("/state")).json();
  } catch {
    box("now").textContent = "The cluster has stopped. ./book cluster starts it again.";
    return;
  }
  const now = JSON.stringify([state, phone.matches]);
  // Replacing a button while it is pressed would lose the click.
  const isPressed = box("members").querySelector("button:active");
  if (now === shown || isPressed) return;
  shown = now;
  const { members, trace, store, migration } = state;
  showStore(store);
  showMigration(migration);
  const words = migration ? `${migration.step}.` : sentence(members);
  if (box("now").textContent !== words) box("now").textContent = words;
  const held = document.activeElement?.closest("li");
  const focusedIndex = held ? [...box("members").children].indexOf(held) : -1;
  box("members").replaceChildren(...members.map(card));
  box("members").children[focusedIndex]?.querySelector("button").focus();
  box("picture").innerHTML = trace.events.length
    ? svg(trace, phone.matches ? NARROW : WIDE, "live", `${trace.events.length} events.`)
    : "";
}

for (;;) {
  await poll();
  await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
}
