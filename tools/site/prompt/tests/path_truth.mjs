// What has really happened in a cluster, without the probes: the members' logs, disks, stores and
// log lines, and what each client sent and got.
import assert from "node:assert/strict";

const FOUNDERS = ["a", "b", "c"];

/** Returns a test of whether an entry's text is that of the request. */
function matcherOf(path, request) {
  const [key, id] = [atob(request.key ?? ""), BigInt(request.ID ?? 0).toString(16)];
  const put = [...(request.success ?? []), ...(request.failure ?? [])].find((op) => op.request_put);
  const text = {
    "/kv/put": `put ${key || '""'} .*`,
    "/kv/deleterange": `del ${key}`,
    "/kv/txn": put && `txn .*put ${atob(put.request_put.key)} .*`,
    "/kv/compaction": `compaction ${request.revision}`,
    "/lease/grant": `lease grant ${request.TTL}`,
    "/lease/revoke": `lease revoke ${id}`,
    "/cluster/member/add": "member add .*",
    "/cluster/member/promote": `member promote ${id}`,
    "/cluster/member/remove": `member remove ${id}`,
  }[path];
  return new RegExp(`^${text ?? "no entry"}$`);
}

export class Truth {
  /** The committed entries {term, text} by index. */
  committed = new Map();
  /** Every entry that any log or disk has shown, by "index/term". */
  seen = new Map();
  /** The leader of each term, and each vote as "voter candidate term". */
  leaders = new Map();
  votes = new Set();
  /** The latest result of Cluster.look, and of Cluster.lookAtDisk, by member. */
  looks = {};
  disks = {};
  /** Every call of a command, and those with a story by that story. */
  calls = [];
  callOf = new Map();
  /** The times of all crashes, stops, starts, cuts and heals. */
  faults = [];
  /** The members that have had SIGTERM. They still run for a while, but allow no look. */
  stopping = new Set();
  commit = 0;

  constructor(cluster) {
    this.cluster = cluster;
    const open = cluster.open.bind(cluster);
    cluster.open = (member, path, request, options = {}) => {
      const call = this.#newCall(member, path, request);
      this.calls.push(call);
      this.callOf.set(options.story, call);
      const opened = open(member, path, request, {
        ...options,
        onMessage: (response) => call.responses.push(response) && options.onMessage?.(response),
        onEnd(failure) {
          Object.assign(call, { failure, endedAt: cluster.now });
          options.onEnd?.(failure);
        },
      });
      const cancel = () => {
        call.endedAt ??= cluster.now;
        opened.cancel();
      };
      return { ...opened, cancel };
    };
    for (const fault of ["crash", "stop", "start", "cut", "heal"]) {
      const inject = cluster[fault].bind(cluster);
      cluster[fault] = (...given) => {
        this.faults.push(cluster.now);
        if (fault === "stop") this.stopping.add(given[0]);
        if (fault === "start") this.stopping.delete(given[0]);
        inject(...given);
      };
    }
    this.lookAtDisks();
    this.lookAtMembers();
  }

  #newCall(member, path, request) {
    const { looks, commit, cluster } = this;
    const all = Object.values(looks);
    const isWell = ({ isListening, isCut }) => isListening && !isCut;
    const term = Math.min(...FOUNDERS.map((name) => looks[name].term));
    return {
      ...{ member, path, request, commit, term, at: cluster.now, responses: [] },
      pattern: matcherOf(path, request),
      revision: Math.max(...all.map(({ revision }) => revision)),
      wasHealthy: [...cluster.members.values()].every(isWell) && all.every(({ leader }) => leader),
      wasLeader: looks[member]?.role === "leader",
    };
  }

  lookAtDisks() {
    for (const name of this.cluster.members.keys()) {
      const disk = this.cluster.lookAtDisk(name, Math.max(0, this.commit - 40));
      this.disks[name] = disk ?? { snapshot: 0, entries: [] };
      for (const entry of this.disks[name].entries) this.#see(entry);
    }
  }

  lookAtMembers() {
    for (const [name, member] of this.cluster.members) {
      const look = (this.looks[name] = this.cluster.look(name));
      const [first] = look.entries;
      const { entries = [] } = this.disks[name] ?? {};
      const isPrefix = entries.some(
        ({ index, term }) => index === first?.index && term === first.term,
      );
      const older = isPrefix ? entries.filter(({ index }) => index < first.index) : [];
      for (const entry of [...older, ...look.entries]) {
        this.#see(entry);
        if (entry.index > look.commit) continue;
        assert.equal(this.committed.get(entry.index)?.term ?? entry.term, entry.term);
        if (!this.committed.has(entry.index)) this.committed.set(entry.index, entry);
      }
      this.commit = Math.max(this.commit, look.commit);
      for (const line of member.lines.splice(0)) this.#readLine(name, line);
    }
  }

  /** A leader may commit and stop between two looks. A majority of the disks must then have the
   * entry, and lookAtMembers fails if another entry is ever committed in its place. */
  trustLastWordOf(leader, index) {
    assert.ok(
      this.stopping.has(leader) || !this.cluster.members.get(leader).isListening,
      `${leader} has not committed ${index}`,
    );
    const entries = this.disks[leader].entries.filter((entry) => entry.index <= index);
    const isCopy = (entry) => entry.index === index && entry.term === entries.at(-1).term;
    assert.ok(Object.values(this.disks).filter((disk) => disk.entries.some(isCopy)).length >= 2);
    for (const entry of entries) this.committed.set(entry.index, entry);
  }

  #see(entry) {
    const key = `${entry.index}/${entry.term}`;
    entry.firstSeenAt = this.seen.get(key)?.firstSeenAt ?? this.cluster.now;
    this.seen.set(key, entry);
  }

  #readLine(name, line) {
    const [, led] = /became leader at term (\d+)/.exec(line) ?? [];
    if (led) this.leaders.set(Number(led), name);
    const [, candidate, term] = /cast MsgVote for (\w+) .* at term (\d+)/.exec(line) ?? [];
    if (candidate) this.votes.add(`${name} ${candidate} ${term}`);
  }

  grantOf(id) {
    return this.calls.find(
      ({ path, responses }) => path === "/lease/grant" && responses[0]?.ID === id,
    );
  }

  /** Returns whether `name` has led in the term of `call`, or in a later one. */
  hasLed(name, call) {
    return [...this.leaders].some(([term, leader]) => leader === name && term >= call.term);
  }

  /** Returns whether the cluster had no fault from well before `call` to its end. */
  wasCalm({ wasHealthy, at, endedAt }) {
    return wasHealthy && !this.faults.some((time) => time > at - 3000 && time <= endedAt);
  }

  /** Returns the voters and the learners after the committed entry `last`. */
  membersAfter(last) {
    const changes = [...this.committed.values()].filter(({ index }) => index > 3 && index <= last);
    const has = (verb) => changes.some(({ text }) => text.startsWith(`member ${verb}`));
    const d = has("add") && !has("remove") ? ["d"] : [];
    return has("promote")
      ? { voters: [...FOUNDERS, ...d], learners: [] }
      : { voters: FOUNDERS, learners: d };
  }

  /** Returns whether the committed entries before `index` leave the key in the store. */
  hasKeyBefore(key, index) {
    const isChange = new RegExp(`^(txn if … then )?(put ${key} |del ${key}$)`);
    const changes = [...this.committed.values()].filter(
      (one) => one.index < index && isChange.test(one.text),
    );
    const last = changes.sort((a, b) => a.index - b.index).at(-1);
    return Boolean(last) && !last.text.startsWith("del");
  }

  /** Resolves to a store's keys at a revision, or to null if no running member has it. */
  async keysAt(revision) {
    const { cluster } = this;
    for (const { name, isListening } of cluster.members.values()) {
      if (!isListening) continue;
      const request = { key: "AA==", range_end: "AA==", serializable: true, revision };
      let outcome;
      const keep = (given) => (outcome = given);
      cluster.call(name, "/kv/range", request).then(keep, keep);
      await cluster.advance(50, () => outcome);
      if (outcome?.header) return new Map(outcome.kvs?.map((kv) => [atob(kv.key), kv]));
    }
    return null;
  }
}
