// The page of `./book cluster` and `./book own run`: polls the members' state, and draws it.

import { button, make } from "../play/js/dom.js";
import { NARROW, WIDE, svg } from "../../drawing/picture.js";

const POLL_INTERVAL_MS = 500; // milliseconds
const phone = matchMedia("(max-width: 46em)");
const box = (id) => document.getElementById(id);
let shown = "";
let command = "./book cluster";

async function order(what, name) {
  await fetch(`/${what}/${name}`, { method: "POST", headers: { "X-Cluster": "1" } });
  await poll();
}

// Only the members of a migration have a `program`, and they cannot be killed from the page.
function card({ name, client, isUp, ending, status, program }, canCampaign) {
  const role = program && status?.isLearner ? "learns" : STATES[status?.raftState];
  const what = ending || (role ?? (program ? "starting" : "has not responded yet"));
  const action = isUp
    ? button(`Kill ${name}`, () => order("kill", name))
    : button(`Start ${name}`, () => order("start", name));
  const campaign = button(isUp ? "Campaign" : "Start and campaign", () => order("campaign", name), {
    disabled: isUp && !mayCampaign({ status }),
    "aria-label": `${isUp ? "Campaign" : "Start and campaign"}: ${name}`,
  });
  const facts = status
    ? `term ${status.term}, committed ${status.commit}, applied\u00a0${status.applied}`
    : "";
  return make(
    "li",
    { class: what.split(" ")[0] },
    make("strong", {}, name),
    make("span", {}, what),
    make("span", {}, facts || "—"),
    make("code", {}, client),
    program ? make("span", { class: `program ${program.split(" ")[0]}` }, program) : action,
    canCampaign ? campaign : null,
  );
}

const STATES = {
  StateLeader: "leads",
  StateFollower: "follows",
  StateCandidate: "asks for votes",
  StatePreCandidate: "asks whether it would win",
};

const leads = ({ status }) => status?.raftState === "StateLeader";
const mayCampaign = (member) => Boolean(member.status) && !leads(member);

function sentence(members) {
  const up = members.filter(({ isUp }) => isUp).length;
  if (up <= members.length / 2)
    return `Running members: ${up} of ${members.length}. Without a majority, nothing can be written.`;
  // The leader of an earlier term may not have learned of its successor yet, which is harmless.
  const leaders = members.filter(leads);
  const term = Math.max(...leaders.map(({ status }) => status.term));
  const names = leaders.filter(({ status }) => status.term === term).map(({ name }) => name);
  if (names.length > 1) return `${names.join(" and ")} lead the same term, ${term}.`;
  return names.length ? `${names[0]} leads.` : "No member leads at the moment.";
}

// Keeps unchanged content, so that a selection survives and a screen reader does not repeat it.
function fill(id, children) {
  const text = children.map((child) => child.textContent).join("");
  if (box(id).textContent !== text) box(id).replaceChildren(...children);
}

function notice({ title, detail, messages, is_failure: isFailure }) {
  return make(
    "div",
    { class: isFailure ? "notice failure" : "notice" },
    make("strong", {}, title),
    make("p", {}, detail),
    messages.length ? make("pre", { "aria-live": "off" }, messages.join("\n")) : null,
  );
}

// Only violations go above the members: other notices keep changing, and would move the buttons.
function showNotices(notices) {
  const known = box("violations").children.length;
  fill("violations", notices.filter((one) => one.is_violation).map(notice));
  fill("notices", notices.filter((one) => !one.is_violation).map(notice));
  box("violations").children[known]?.scrollIntoView({ block: "nearest" });
}

function showOwn(own) {
  box("own").hidden = !own;
  if (!own) return;
  command = "./book own run";
  document.title = box("title").textContent = `Your node at the stage ${own.stage}`;
  fill(
    "about",
    own.about.map((text) => make("li", {}, text)),
  );
}

function showMembers(members, canCampaign) {
  const buttons = () => [...box("members").querySelectorAll("button")];
  const focused = buttons().indexOf(document.activeElement);
  box("members").replaceChildren(...members.map((member) => card(member, canCampaign)));
  buttons()[focused]?.focus();
  const pair = members.filter(mayCampaign).slice(0, 2);
  box("race").hidden = !canCampaign;
  box("race-button").disabled = pair.length < 2;
  box("race-button").onclick = () => order("campaign", pair.map(({ name }) => name).join(","));
  box("race-hint").textContent =
    pair.length < 2 ? "The button needs two running members that do not lead." : "";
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
    box("now").textContent = `The cluster has stopped. ${command} starts it again.`;
    shown = "";
    return;
  }
  const now = JSON.stringify([state, phone.matches]);
  // Replacing a button while it is pressed would lose the click.
  const isPressed = box("members").querySelector("button:active");
  if (now === shown || isPressed) return;
  shown = now;
  const { members, trace, store, migration, own, notices = [], actions = [] } = state;
  showOwn(own);
  showNotices(notices);
  showStore(store);
  showMigration(migration);
  const words = migration ? `${migration.step}.` : sentence(members);
  if (box("now").textContent !== words) box("now").textContent = words;
  showMembers(members, actions.includes("campaign"));
  box("picture").innerHTML = trace.events.length
    ? svg(trace, phone.matches ? NARROW : WIDE, "live", `${trace.events.length} events.`)
    : "";
}

for (;;) {
  await poll();
  await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
}
