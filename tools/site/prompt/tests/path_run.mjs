// A seeded run at the prompt: the reader's requests, background clients, and faults that often
// strike within the few milliseconds of a request's way. Each write has its own key or number.
import { clientUrl, peerUrl } from "../js/cluster.js";
import { SIGNAL } from "../js/etcdctl/errors.js";
import { randomOf } from "./random.mjs";
import { Reader } from "./reader.mjs";

const ON_THE_WAY_MS = [0, 0.2, 0.6, 1.1, 1.6, 2.1, 2.6];
const PAUSES_MS = [5, 20, 120, 400, 1200, 2500];
const SNAPSHOTS = ["--snapshot-count=15", "--snapshot-catchup-entries=12"];
const MAX_JOBS = 3;

export class Run {
  #number = 0;
  #keys = []; // that a put may have created, and no del has named
  #compacted = 1;

  static async boot(seed, recorder) {
    const reader = await Reader.boot({ flags: seed % 3 ? [] : SNAPSHOTS }, { seed, recorder });
    const { cluster, shell } = reader;
    return Object.assign(new Run(), { reader, cluster, shell, random: randomOf(seed) });
  }

  get #members() {
    return [...this.cluster.members.values()];
  }

  /** Makes one random step, and awaits `observe()` after each of its parts. */
  async step(observe) {
    const { cluster, random, shell } = this;
    const pass = async (milliseconds) => {
      await cluster.advance(milliseconds);
      await observe();
    };
    if (random.chance(0.25)) this.#backgroundRequest();
    shell.enter(this.#command());
    await shell.settle();
    if (random.chance(0.2)) {
      await pass(random.pick(ON_THE_WAY_MS));
      this.#fault();
    }
    await pass(random.pick(PAUSES_MS));
    if (random.chance(0.3)) this.#repair(random.pick(this.#members));
    if (random.chance(0.12)) for (const member of this.#members) this.#repair(member);
    if (shell.runningJobs.length > MAX_JOBS) await pass(2600);
    while (shell.runningJobs.length > MAX_JOBS) {
      shell.runningJobs[0].kill(random.chance(0.8) ? SIGNAL.TERM : SIGNAL.KILL);
      await pass(100);
    }
  }

  /** Repairs everything, and lets every request and entry meet its fate. */
  async finish(observe) {
    for (const member of this.#members) this.#repair(member);
    for (let second = 0; second < 15; second++) {
      await this.cluster.advance(1000);
      await observe();
    }
  }

  #fault() {
    const { cluster, random } = this;
    const up = this.#members.filter(({ isUp }) => isUp).map(({ name }) => name);
    const leader = up.find((name) => cluster.look(name).role === "leader");
    const victims = random.pick([
      [leader],
      [leader],
      [random.pick(up)],
      [this.addressee],
      up.filter((name) => name !== leader),
      random.some(up, 0.6),
    ]);
    const fault = random.pick(["crash", "crash", "cut", "cut", "cut", "stop"]);
    for (const name of victims) if (up.includes(name)) cluster[fault](name);
  }

  #repair({ name, isUp, isCut }) {
    if (isCut) this.cluster.heal(name);
    if (!isUp && !(name === "d" && this.isRemoving)) this.cluster.start(name);
  }

  #backgroundRequest() {
    const { cluster, random } = this;
    const key = btoa(`other${++this.#number}`);
    const path = random.pick(["/kv/put", "/kv/range"]);
    cluster.call(random.pick(this.#members).name, path, { key }).catch(() => {});
  }

  #command() {
    const { random } = this;
    const listening = this.#members.filter(({ isListening }) => isListening);
    const isAny = listening.length === 0 || random.chance(0.05);
    this.addressee = random.pick(isAny ? this.#members : listening).name;
    const timeout = random.pick(["1s", "2s", "2s", "5s", "9s"]);
    const [request, input] = [this.#request(++this.#number)].flat();
    const line = `etcdctl --endpoints ${clientUrl(this.addressee)} --command-timeout ${timeout}`;
    return `${input ? `printf '${input}' | ` : ""}${line} ${request} &`;
  }

  #request(n) {
    const { random, shell } = this;
    const key = random.pick(this.#keys) ?? "k0";
    const lease = shell.variables.get("lease");
    const put = () => `put ${this.#keys[this.#keys.push(`k${n}`) - 1]} v${n}`;
    const branch = (value) => `put t${n} ${value}\\n`;
    const branches = random.pick([
      [branch("yes"), branch("no")],
      [branch("yes"), ""],
      ["", branch("no")],
      [`get ${key}\\n`, ""],
    ]);
    return random.pick([
      ...[put, put, put, put],
      () => `get ${key}`,
      () => `get ${key} --rev ${n % 2 ? 0 : this.#compacted}`,
      () => `get ${key} --consistency s --rev ${n % 3 ? 0 : this.#compacted}`,
      () => `del ${this.#keys.splice(random.below(this.#keys.length), 1)[0] ?? `k${n}`}`,
      () => ["txn", `mod("${random.pick([key, "k0"])}") > "0"\\n\\n${branches.join("\\n")}\\n`],
      () => this.#compaction(n),
      () => `lease grant ${random.pick([2 + (n % 7), 1000 + n])}`,
      () => `put leased${n} v --lease ${lease ?? 1}`,
      () => `lease revoke ${random.chance(0.7) && lease ? lease : n}`,
      () => random.pick([`put "" v${n}`, `put k${n} v --lease 7`, `get ${key} --rev 99999`]),
      () => random.pick([`lock printer --ttl 5`, `watch k --prefix`, `watch k --prefix --rev 2`]),
      () => this.#change(),
    ])();
  }

  #compaction(n) {
    const revision = this.cluster.look(this.addressee).revision - 12;
    const isNew = revision > this.#compacted;
    if (isNew) this.#compacted = revision;
    return `compaction ${isNew ? revision : 100_000 + n}`;
  }

  /** Adds d as a learner, starts it, promotes it and removes it, with some hopeless changes. */
  #change() {
    const { cluster, random, shell } = this;
    const id = shell.variables.get("id_d");
    if (shell.jobs.some(({ command }) => command.includes("member"))) return "get k0";
    if (random.chance(0.15)) return "member remove 1234";
    if (!id) return `member add d --peer-urls ${peerUrl("d")} --learner`;
    if (!cluster.members.has("d")) cluster.start("d", shell.peers.join());
    this.isRemoving ||= random.chance(0.2);
    return `member ${this.isRemoving ? "remove" : "promote"} ${id}`;
  }
}
