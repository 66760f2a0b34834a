// Plays a script on three of the tutorial's nodes, and prints the trace for the lecture:
//
//   node record.mjs SCRIPT PROGRAM...
//
// A script has the commands of Script, below, and timeout, deliver, ask, hold, release, shorten,
// read, write, cas and retry of js/evening/probes/commands.js.
// Unlike a probe, the run goes on after a broken rule.
import { Requests } from "../js/animation/requests.js";
import { Run } from "../js/animation/run.js";
import { Hosts } from "../js/evening/hosts.js";
import { Commands } from "../js/evening/probes/commands.js";
import { ProcessNode } from "./process_node.mjs";

class Cluster extends Hosts {
  requests = new Requests();
  messages = [];

  start(id, kind) {
    return this.#run(id, "tester", { ...this.boot(id, kind, 1), probed: true });
  }

  timeout(id) {
    this.record("timeout", id);
    return this.#run(id, "tester", { type: "tick" });
  }

  deliver(message) {
    message.isDelivered = true;
    this.record("arrive", message.dest, { id: message.id });
    return this.#run(message.dest, message.src, message.body);
  }

  request(client, to, body) {
    const message = this.send(client, to, body);
    this.requests.sent(this.events.at(-1));
    return this.deliver(message);
  }

  async #run(id, src, body) {
    const { isUp, node } = this.members.get(id);
    if (!isUp) throw new Error(`${id} is down; restart it first`);
    const { sent, done } = this.carryOut(id, await this.call(id, src, body));
    if (node.accident) throw new Error(`${id} stopped: ${node.accident.words}`);
    this.events.findLast(({ kind }) => kind === "log").entries = done.entries;
    this.messages.push(...sent);
  }

  /** The script decides when a timer fires, so the trace has no times. */
  get trace() {
    const names = new Set(this.events.map(({ lane }) => lane));
    return {
      lanes: [...names].map((id) => ({ id, kind: this.members.has(id) ? "node" : "client" })),
      events: this.events
        .filter(({ kind }) => kind !== "timer")
        .map((event) => ({ ...event, time: undefined })),
    };
  }
}

const [script, ...program] = process.argv.slice(2);
const nodes = Array.from({ length: 3 }, () => new ProcessNode(program));
const cluster = new Cluster(nodes);
const marks = {};

class Script extends Commands {
  /** Names the current step, for the options of the directive `lecture-run`. */
  mark(name) {
    marks[name] = new Run(cluster.trace).last.number;
  }

  crash(node) {
    cluster.record("crash", node);
    cluster.members.get(node).isUp = false;
  }

  restart(node) {
    if (cluster.members.get(node).isUp) this.crash(node);
    return cluster.start(node, "restart");
  }

  /** Drops the newest message to a client. */
  loseReply() {
    const { id, src } = cluster.messages.findLast(({ dest }) => !cluster.members.has(dest));
    cluster.record("drop", src, { id });
  }
}

const commands = new Script(cluster);
for (const id of cluster.members.keys()) await cluster.start(id, "start");
for (const command of script.split(/,\s*/).filter(Boolean)) {
  const [name, ...words] = command.trim().split(" ");
  try {
    await commands[name](...words.map((word) => (/^\d/.test(word) ? Number(word) : word)));
  } catch (error) {
    console.error(`cannot run "${command}": ${error.message}`);
    process.exit(1);
  }
}
for (const node of nodes) node.restart();
console.log(JSON.stringify({ marks, ...cluster.trace }).replace(/(?<=[[,])(?=\{"kind)/g, "\n"));
