// node against_etcdctl.mjs SEED COUNT: runs generated lines at the page's prompt, and in Bash with
// the real etcdctl on a native raftetcd, and reports the differences in their output and in their
// calls. The check `prompt-etcdctl` starts that raftetcd, and passes $client_a, $peer_a, $peer_d,
// $peer_e and BOOK_ETCDCTL.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { tableLines } from "../js/etcdctl/formats.js";
import { comparable } from "./comparable.mjs";
import { generatedCommands } from "./generated_commands.mjs";
import { Reader } from "./reader.mjs";
import { recordingRelay, recordPage } from "./requests.mjs";

const MIN_COMPARED = 0.9;
const PATIENCE_MS = 20_000;
const QUIET_MS = 300;
// Without endpoints, etcdctl would connect to port 2379, where the user's own etcd may be.
const WRAPPER = `etcdctl() {
  [[ $1 == --endpoints=* ]] || set -- "--endpoints=$client_a" "$@"
  exec "$BOOK_ETCDCTL" "$@"
}`;

/** Masking loses a table's layout, so the page's function must reproduce the real table. */
function hasSameLayout(lines) {
  const table = lines.filter((line) => /^[┌│├└]/.test(line));
  const cells = (row) =>
    row
      .split("│")
      .slice(1, -1)
      .map((cell) => cell.trim());
  const [titles, ...rows] = table.filter((line) => line[0] === "│").map(cells);
  return !titles || tableLines(titles, rows).join("\n") === table.join("\n");
}

/** Runs a line in Bash. It presses Ctrl-C once the command is quiet and `isWaiting(lines)`. */
async function runReal(line, env, isWaiting) {
  const script = `${WRAPPER}\nexec 2>&1\n${line}`;
  const child = spawn("bash", ["-c", script], { env, stdio: ["ignore", "pipe", "inherit"] });
  const chunks = [];
  const lines = () => Buffer.concat(chunks).toString().split("\n").slice(0, -1);
  let lastOutputAt = Date.now();
  child.stdout.on("data", (chunk) => {
    chunks.push(chunk);
    lastOutputAt = Date.now();
  });
  const timer = setInterval(() => {
    if (Date.now() - lastOutputAt < (isWaiting(lines()) ? QUIET_MS : PATIENCE_MS)) return;
    lastOutputAt = Infinity; // only one Ctrl-C
    child.kill("SIGINT");
  }, QUIET_MS);
  const [status] = await once(child, "close");
  clearInterval(timer);
  return { lines: lines(), status: status ?? 130 };
}

function realEnvironment(relay) {
  const names = ["PATH", "BOOK_ETCDCTL", "peer_a", "peer_d", "peer_e"];
  const env = Object.fromEntries(names.map((name) => [name, process.env[name]]));
  return { ...env, client_a: relay.url, ETCD_CLIENT_DEBUG: "error", LC_ALL: "C.UTF-8" };
}

/** Sets $lease and the members' IDs, as the page's shell does. */
function remember(env, line, lines) {
  env.lease = /^lease (\w{16}) granted with TTL\(\d+s\)$/m.exec(lines.join("\n"))?.[1] ?? env.lease;
  if (env.id_a && !line.includes("member add")) return;
  const words = ["--endpoints", process.env.client_a, "member", "list"];
  for (const row of execFileSync(env.BOOK_ETCDCTL, words, { env, encoding: "utf8" })
    .trim()
    .split("\n")) {
    env[row.includes("unstarted") ? "id_d" : "id_a"] = row.split(",")[0];
  }
}

const [seed, count] = process.argv.slice(2).map(Number);
const relay = await recordingRelay(process.env.client_a);
const [reader, env] = [await Reader.boot({ members: 1 }), realEnvironment(relay)];
const calls = recordPage(reader.cluster);
const all = generatedCommands(seed, count);
const totals = { agreed: 0, differed: 0, lacking: 0, succeeded: 0 };
for (const line of all) {
  calls.length = relay.calls.length = 0;
  await reader.run(`${line}${line.includes("<<<") ? "" : " </dev/null"}`, 3000);
  const stopAfter = reader.shell.state === "busy" ? reader.lines.length : Infinity;
  const callCount = calls.length;
  if (reader.shell.state !== "ready") await reader.interrupt();
  if (reader.events.some(({ kind, text }) => kind === "lack" && text.includes("lacks"))) {
    totals.lacking++;
    continue;
  }
  const printed = reader.events
    .filter(({ kind }) => !/typed|note/.test(kind))
    .map(({ text }) => text);
  const isWaiting = (lines) => lines.length >= stopAfter && relay.calls.length >= callCount;
  const real = await runReal(line, env, isWaiting);
  remember(env, line, real.lines);
  const isHelp = real.status === 0 && real.lines.includes("Usage:");
  // With --cluster, etcdctl calls the members at their own addresses, and not through the relay.
  const listed = (some) =>
    `\ncalls: ${some.slice(0, line.includes("--cluster") ? 1 : Infinity).join("; ")}`;
  const [ours, theirs] = [
    comparable(printed, reader.status) + listed(calls),
    comparable(isHelp ? [] : real.lines, real.status) + listed(relay.calls),
  ];
  const agrees = ours === theirs && hasSameLayout(real.lines);
  totals[agrees ? "agreed" : "differed"]++;
  totals.succeeded += real.status === 0;
  if (!agrees) console.log(`$ ${line}\n--- the page\n${ours}\n--- etcdctl\n${theirs}\n`);
}
relay.close();
console.log(`seed ${seed}, ${all.length} commands: ${JSON.stringify(totals)}`);
process.exitCode = totals.differed || totals.agreed < MIN_COMPARED * all.length ? 1 : 0;
