// An imitation of etcdctl 3.7, which turns words into requests and responses into text. It prints
// what the real program prints, or throws a Lack. The exceptions are usage texts, which are the
// page's own, and the client's JSON warnings about retries, which `./book shell` hides too.
// Compared with the real program by tests/against_etcdctl.mjs.
import { _ } from "../../../../drawing/language.js";
import { auth, role, user } from "./auth.js";
import { Command, GLOBAL_FLAGS } from "./command.js";
import { fail, failure, lack } from "./errors.js";
import { findCommand, HELP, parseFlags, takesValue } from "./flags.js";
import { quote } from "./go.js";
import { compaction, OPERATIONS } from "./kv.js";
import { lease } from "./lease.js";
import { elect, lock } from "./locks.js";
import { alarm, defrag, endpoint } from "./maintenance.js";
import { member, moveLeader } from "./members.js";
import { txn } from "./txn.js";
import { watch } from "./watch.js";

const LACKING = ["snapshot", "downgrade", "make-mirror", "check", "completion", "version"];

const ROOT = {
  flags: GLOBAL_FLAGS,
  commands: {
    ...OPERATIONS,
    ...{ txn, compaction, watch, lease, lock, elect },
    ...{ member, "move-leader": moveLeader, endpoint, alarm, defrag, auth, user, role },
    help: { run: ({ process, args }) => showUsage(process, findCommand(ROOT, args)) },
    options: { run: ({ process }) => showUsage(process, findCommand(ROOT, [])) },
    ...Object.fromEntries(LACKING.map((name) => [name, { isLacking: true }])),
  },
};

const offered = (table = {}) => Object.entries(table).filter(([, each]) => !each.isLacking);

function showUsage(process, { command, path }) {
  const names = offered(command.commands).map(([name]) => name);
  const usage = ["etcdctl", ...path, command.usage ?? names.join(" | ")].join(" ").trim();
  process.note(_("Usage in this page: {usage}", { usage }));
  const flags = offered(command.flags).map(
    ([name, flag]) => `--${name}${takesValue(flag) ? "=…" : ""}`,
  );
  if (flags.length) process.note(_("Flags: {flags}", { flags: flags.join(" ") }));
}

async function run(words, process) {
  const found = findCommand(ROOT, words);
  const { command, path, inherited, unknown } = found;
  if (command.isLacking)
    lack(_("This page lacks the command {command}.", { command: `etcdctl ${path[0]}` }));
  let parsed;
  try {
    if (command === ROOT && unknown) fail(`unknown command ${quote(unknown)} for "etcdctl"`);
    parsed = parseFlags(found.words, { ...inherited, ...command.flags, ...HELP });
  } catch (error) {
    process.warn(`Error: ${failure(error).message}`);
    showUsage(process, found);
    return error.status;
  }
  if (parsed.flags.help || !command.run) return showUsage(process, found);
  process.command = [...path, ...parsed.args]; // for the stories of its calls
  process.shownFlags = parsed.shown;
  return command.run(new Command(process, found, parsed));
}

/** Runs etcdctl with these arguments in a process of the shell, and returns its exit status. */
export async function etcdctl(words, process) {
  try {
    return (await run(words, process)) ?? 0;
  } catch (error) {
    // A Failure without a message has printed its own.
    if (failure(error).message) process.warn(`Error: ${error.message}`);
    return error.status;
  }
}
