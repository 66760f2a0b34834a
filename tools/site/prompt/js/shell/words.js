// The words of `./book shell` except `fill` and `authenticate`, with the same output in English,
// and `cut` and `heal`, which only the page has.
import { _ } from "../../../../drawing/language.js";
import { clientUrl, peerUrl } from "../cluster.js";
import { Client } from "../etcdctl/client.js";
import { fail, failure } from "../etcdctl/errors.js";
import { etcdctl } from "../etcdctl/etcdctl.js";
import { hex } from "../etcdctl/go.js";
import { onlyAs } from "./builtins.js";
import { cutFields } from "./text_tools.js";

export const NAMES = ["a", "b", "c", "d", "e"];
const PATIENCE_SECONDS = 30;
const POLL_MS = 50;
const LOG_LINES = 10;

/** Runs etcdctl, and notes its lease and its membership change, as in $lease and $id_d. */
function observedEtcdctl(args, process) {
  const { shell, variables } = process.scope;
  const print = (line) => {
    const [, lease] = /^lease (\w{16}) granted with TTL\(\d+s\)$/.exec(line) ?? [];
    if (lease) for (const each of [variables, shell.variables]) each.set("lease", lease);
    process.print(line);
  };
  const onResponse = (path, { members }, request) => {
    if (!/member\/(add|remove|update)$/.test(path)) return;
    if (path.endsWith("remove")) shell.removedIds.add(hex(request.ID));
    shell.peers = [];
    for (const { ID, name, peerURLs } of members) {
      const known = name ?? NAMES.find((each) => peerURLs.includes(peerUrl(each)));
      if (known) for (const each of [variables, shell.variables]) each.set(`id_${known}`, hex(ID));
      shell.peers.push(...peerURLs.map((url) => `${known ?? hex(ID)}=${url}`));
    }
  };
  return etcdctl(args, { ...process, print, onResponse });
}

/** Lets time pass until `condition()` holds, and returns whether it does. */
const waitUntil = ({ scope, context, cluster }, condition) =>
  scope.job.skipping(async () => {
    const deadline = cluster.now + PATIENCE_SECONDS * 1000;
    while (!condition() && cluster.now < deadline) await context.sleep(POLL_MS);
    return condition();
  });

/** Returns the members' names after checking each with `complaint`, which returns text or not. */
function checked(verb, names, { cluster }, complaint) {
  if (!names.length) fail(_("name a member, as in: {verb} b", { verb }));
  for (const name of names) {
    if (!NAMES.includes(name)) fail(_("there is no member {name}", { name }));
    const text = complaint(cluster.members.get(name), name);
    if (text) fail(text);
  }
  return new Set(names);
}

const mustRun = (member, name) => !member?.isUp && _("{name} is not running", { name });
const mustExist = (member, name) => !member && _("{name} has never been started", { name });

const ending = (verb) => async (names, process) => {
  const { cluster } = process;
  for (const name of checked(verb, names, process, mustRun)) cluster[verb](name);
  await waitUntil(process, () => names.every((name) => !cluster.members.get(name).isUp));
};

async function start(names, process) {
  const { cluster, scope } = process;
  const isRemoved = (name) => scope.shell.removedIds.has(cluster.look(name).id);
  const complaint = (member, name) => {
    if (member?.isUp) return _("{name} is already running", { name });
    if (member && !isRemoved(name)) return "";
    if (scope.shell.peers.includes(`${name}=${peerUrl(name)}`)) return "";
    const command = `etcdctl member add ${name} --peer-urls $peer_${name}`;
    return _("{name} is not a member; first run: {command}", { name, command });
  };
  for (const name of checked("start", names, process, complaint)) {
    if (isRemoved(name)) cluster.erase(name); // it has been added again, with a new ID
    const hasJoined = cluster.members.has(name) && cluster.look(name).id;
    cluster.start(name, hasJoined ? undefined : scope.shell.peers.join());
  }
  const members = () => names.map((name) => cluster.members.get(name));
  await waitUntil(process, () => members().every((member) => member.isListening || !member.isUp));
  for (const { name, isUp, lines } of members())
    if (!isUp) process.note(_("{name} has exited: {line}", { name, line: lines.at(-1) }));
  return members().every((member) => member.isUp) ? 0 : 1;
}

const partitioning = (verb) => (names, process) => {
  for (const name of checked(verb, names, process, mustExist)) process.cluster[verb](name);
};

/** Returns the name of a leader that all reachable members follow and that serves a read. */
async function confirmedLeader(process) {
  const { cluster, context } = process;
  const running = [...cluster.members.values()].filter((member) => member.isUp);
  const reachable = running.filter((member) => !member.isCut || running.length === 1);
  const looks = reachable.map(({ name }) => ({ name, ...cluster.look(name) }));
  const leading = looks.find((look) => look.role === "leader");
  if (!leading || looks.some((look) => look.leader !== leading.id)) return null;
  // Only a leader with a quorum answers, even if the answer is that we are not logged in.
  const client = new Client(process, { endpoints: [clientUrl(leading.name)] });
  const outcome = await client.call("/auth/status", {}, context.clock.now + 500).catch(failure);
  return outcome instanceof Error && !/user name/.test(outcome.message) ? null : leading.name;
}

const leader = (args, process) =>
  process.scope.job.skipping(async () => {
    if (args.length) onlyAs("leader");
    const { cluster, context } = process;
    for (const end = cluster.now + PATIENCE_SECONDS * 1000; cluster.now < end;) {
      const name = await confirmedLeader(process);
      if (name) return process.print(`${name} leads.`);
      await context.sleep(POLL_MS);
    }
    return fail(_("no leader has a quorum"));
  });

function log([name, text = "", ...rest], process) {
  if (rest.length) onlyAs("log MEMBER [TEXT]");
  checked("log", name === undefined ? [] : [name], process, mustExist);
  const lines = process.cluster.members.get(name).lines.filter((line) => line.includes(text));
  lines.slice(-LOG_LINES).forEach(process.print);
  return lines.length ? 0 : 1;
}

const retry = (argv, process) =>
  process.scope.job.skipping(async () => {
    if (!argv.length) onlyAs("retry COMMAND");
    for (let attempt = 1; ; attempt++) {
      let output = "";
      const both = { write: (text) => (output += text) };
      const status = await process.spawn(argv, {}, { stdout: both, stderr: both });
      if (status === 0 || attempt === PATIENCE_SECONDS) {
        output = output.replace(/\n+$/, "");
        if (output) process.print(output);
        return status;
      }
      await process.context.sleep(1000);
    }
  });

function help(_args, { note }) {
  const rows = [
    ["etcdctl …", _("an imitation of etcd's client, which talks to a; see etcdctl help")],
    ["stop b, start b", _("shut a member down, and start it again with its data")],
    ["crash a", _("cut the power of a member")],
    ["cut a, heal a", _("drop the messages between a member and its peers, and restore them")],
    ["leader", _("wait until the members have a leader")],
    ["log a [TEXT]", _("show the end of a member's log, or the last lines that contain TEXT")],
    ["retry COMMAND", _("repeat a command once a second until it succeeds")],
    ["sleep 10", _("let ten simulated seconds pass")],
    ["COMMAND &, kill %1", _("run a command in the background, and end it")],
    ["$client_b, $peer_b", _("the URLs of a member, as in etcdctl --endpoints $client_b")],
    ["$id_b, $lease", _("the ID of a member, and that of the last lease granted")],
  ];
  for (const [words, meaning] of rows) note(words.padEnd(20) + meaning);
  const others = "echo printf grep cut export unset env jobs wait sh clear";
  note(_("The simple forms of these commands also work: {others}", { others }));
}

/** Prints a word's Failure after its name. */
const reporting = (name, word) => async (args, process) => {
  try {
    return await word(args, process);
  } catch (error) {
    process.warn(`${name}: ${failure(error).message}`);
    return error.status;
  }
};

const OWN = {
  ...{ start, stop: ending("stop"), crash: ending("crash"), leader, log, retry, help },
  cut: (args, process) =>
    (args[0]?.startsWith("-") ? cutFields : partitioning("cut"))(args, process),
  heal: partitioning("heal"),
};

export const WORDS = {
  etcdctl: observedEtcdctl,
  ...Object.fromEntries(Object.entries(OWN).map(([name, word]) => [name, reporting(name, word)])),
};
