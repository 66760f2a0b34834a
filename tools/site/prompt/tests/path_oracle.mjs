// Judges the sentences of js/path/sentences.js. It reads each one as English text, and compares its
// claims with path_truth.mjs. A sentence that it does not know counts as false.
import { deepEqual, equal, ok } from "node:assert/strict";
import { Truth } from "./path_truth.mjs";

const [DEFINITE, OPEN] = [true, false];

/** In a pattern, a name in braces captures a number, a member or a list of members. */
function compiled(text) {
  const escaped = text.replace(/[.()]/g, "\\$&");
  return new RegExp(`^${escaped.replace(/\{(\w+)\}/g, "(?<$1>\\d+|[a-e](?:(?:,| and) [a-e])*)")}$`);
}

const hasNoResponse = ({ call }) => equal(call.responses.length, 0);
const isAtMember = ({ call }, { member }) => equal(member, call.member);
const isOwn = (entry, call) => entry?.firstSeenAt >= call.at && call.pattern.test(entry.text);

/** Other calls, and a lease's expiry, may have made entries with the same text. */
function isInNoLog({ truth, call }) {
  hasNoResponse({ call });
  const others = truth.calls.filter(
    (one) => one !== call && `${one.pattern}` === `${call.pattern}`,
  );
  const entries = [...truth.seen.values()].filter((entry) => isOwn(entry, call));
  const isRetried = call.path.includes("/member/") && others.length > 0;
  const grant = truth.grantOf(call.request.ID);
  const mayExpire = call.path === "/lease/revoke" && !(grant?.request.TTL > 1000);
  if (isRetried || mayExpire) return;
  ok(entries.length <= others.length, `the logs have ${JSON.stringify(entries)}`);
}

function isNeverProposed(scene, values) {
  if (values.member) isAtMember(scene, values);
  ok(scene.call.endedAt !== undefined);
  scene.forever(() => isInNoLog(scene));
}

function wentDown({ call }, { member }) {
  equal(member, call.member);
  ok(call.failure.message.includes("EOF"), call.failure.message);
}

function hadTrouble({ truth, call }) {
  ok(!truth.wasCalm(call), "the cluster was healthy");
}

function hasNotRead(scene, values) {
  isAtMember(scene, values);
  ok(scene.call.endedAt !== undefined && !scene.call.request.serializable);
  if (scene.call.endedAt - scene.call.at > 10) hadTrouble(scene);
  scene.forever(() => hasNoResponse(scene));
}

function isUncommitted({ call, commitBefore }, { index }) {
  hasNoResponse({ call });
  ok(index > commitBefore, "a member has committed that index");
}

function isOnDisks(scene, { index, count, voters }) {
  const { truth, call, commitBefore } = scene;
  isUncommitted(scene, { index });
  const sizes = [call.commit, index].map((last) => truth.membersAfter(last).voters);
  const names = sizes.find(({ length }) => length === voters);
  ok(names, "the number of voters");
  const copies = names.map((name) => truth.disks[name]?.entries.find((one) => one.index === index));
  const own = copies.filter((entry) => isOwn(entry, call));
  const isLive = ({ term }) => own.filter((one) => one.term === term).length === count;
  ok(own.some(isLive), `the disks have ${JSON.stringify(copies)}`);
  ok(
    own.some(({ term }) => term >= truth.committed.get(commitBefore).term),
    "it can never commit",
  );
}

function isLost(scene, { index, term }) {
  const { truth, call } = scene;
  hasNoResponse(scene);
  const entry = truth.seen.get(`${index}/${term}`); // a crash may have erased it between two looks
  ok(entry ? isOwn(entry, call) : truth.leaders.has(term));
  ok(truth.commit >= index || truth.committed.get(truth.commit).term > term, "it may still commit");
  scene.forever(() => ok(truth.committed.get(index)?.term !== term, "it was committed"));
}

function isCommitted(scene, { leader, index, count, voters }) {
  const { truth, call } = scene;
  if (!truth.committed.has(index)) truth.trustLastWordOf(leader, index);
  const entry = truth.committed.get(index);
  ok(isOwn(entry, call), `entry ${index} is ${JSON.stringify(entry)}`);
  ok(truth.hasLed(leader, entry), `${leader} has not led since`);
  scene.index = index;
  if (!count) return;
  deepEqual([leader, truth.leaders.get(entry.term)], [call.member, leader]);
  const sizes = [call.commit, index - 1].map((last) => truth.membersAfter(last).voters.length);
  ok(sizes.includes(voters) && count > voters / 2, "the quorum");
  const has = ({ snapshot, entries }) =>
    snapshot >= index || entries.some((one) => one.index === index && one.term === entry.term);
  if (index > truth.commit - 30) ok(Object.values(truth.disks).filter(has).length >= count);
}

const responseOf = ({ call }) => call?.responses[0];

/** The store must differ from its previous revision in exactly the keys that `isKey` accepts. */
function createdRevision(scene, revision, isKey, value) {
  if (responseOf(scene)) equal(Number(responseOf(scene).header.revision), revision);
  scene.inStore(revision, (before, after) => {
    const isChanged = (key) => before.get(key)?.mod_revision !== after.get(key)?.mod_revision;
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter(isChanged);
    ok(changed.length > 0, "no key has changed");
    for (const key of changed) {
      ok(isKey(key, before.get(key)), `revision ${revision} changed ${key}`);
      equal(after.has(key) ? (after.get(key).value ?? "") : undefined, value);
    }
  });
}

function ranBranch(scene, hasSucceeded, revision) {
  const { truth, call, index } = scene;
  const [compare] = call.request.compare;
  const exists = truth.hasKeyBefore(atob(compare.key), index);
  equal(compare.target === "CREATE" ? !exists : exists, hasSucceeded);
  if (responseOf(scene)) equal(Boolean(responseOf(scene).succeeded), hasSucceeded);
  const put = call.request[hasSucceeded ? "success" : "failure"]?.[0]?.request_put;
  equal(Boolean(put), Boolean(revision));
  if (put) createdRevision(scene, revision, (key) => key === atob(put.key), put.value ?? "");
}

function revoked(scene, { revision }) {
  const { truth, index } = scene;
  const [, id] = /^lease revoke (\w+)$/.exec(truth.committed.get(index).text);
  const hasLease = (_key, kv) => BigInt(kv.lease) === BigInt(`0x${id}`);
  ok(!scene.call?.failure?.message.includes("not found"));
  if (revision) return createdRevision(scene, revision, hasLease, undefined);
  const attached = [...truth.committed.values()].filter((one) => one.index < index);
  const keys = attached.flatMap(
    ({ text }) => new RegExp(`^put (\\w+) v --lease ${id}$`).exec(text)?.[1] ?? [],
  );
  return deepEqual(keys, []);
}

function hasRead({ call }, { member, revision }, isSerializable) {
  deepEqual([member, revision], [call.member, Number(call.responses[0].header.revision)]);
  equal(Boolean(call.request.serializable), isSerializable);
  ok(!(call.request.revision > 0), "the read was of an earlier revision");
  if (!isSerializable) ok(revision >= call.revision, "the read is stale");
}

const eventsOf = ({ call }, revision) =>
  call.responses.find(({ events }) => Number(events?.at(-1).kv.mod_revision) === revision).events;

const hasNoEvent = ({ call, responsesBefore }) =>
  ok(!call.responses.slice(0, responsesBefore).some(({ events }) => events));

function notified(scene, { member, index, revision }) {
  const { truth, call } = scene;
  equal(member, call.member);
  const events = revision
    ? eventsOf(scene, revision)
    : call.responses.find((one) => one.events).events;
  const { text } = truth.committed.get(index);
  const { type, kv } = events.at(-1);
  if (type === "DELETE" && text.startsWith("lease revoke")) return;
  ok(`${text} `.includes(`${type === "DELETE" ? "del" : "put"} ${atob(kv.key)} `), text);
}

/** Each clause with whether it settles the outcome, and with the checks of its claims. */
const CLAUSES = [
  // Before Raft.
  [
    "No member took the request",
    DEFINITE,
    ({ call }) => ok(!call || call.failure || call.endedAt),
    (s) => s.call && isNeverProposed(s, {}),
  ],
  ["No member has taken the request so far", OPEN, ({ responsesBefore }) => ok(!responsesBefore)],
  [
    "Member {member} has not passed the request to Raft so far",
    OPEN,
    isAtMember,
    ({ responsesBefore }) => ok(!responsesBefore),
  ],
  [
    "Member {member} knows no leader, so its event loop has not taken the proposal",
    DEFINITE,
    isAtMember,
    (s, { member }) => ok(!s.leadersBefore[member] || !s.truth.looks[member].leader),
    (s) => s.truth.looks[s.call.member].leader || isInNoLog(s),
  ],
  [
    "Member {member} responded without proposing anything",
    DEFINITE,
    isAtMember,
    ({ call }) => ok(call.responses.length),
  ],
  [
    "Member {member} went down before Raft took the request, so it is in no log",
    DEFINITE,
    wentDown,
    isNeverProposed,
  ],
  [
    "Member {member} knew no leader, and withdrew the proposal before Raft took it, so it is in no log",
    DEFINITE,
    isNeverProposed,
    hadTrouble,
  ],
  [
    "Member {member} rejected the request before Raft, so it is in no log",
    DEFINITE,
    isNeverProposed,
    ({ call }) => ok(!call.failure.message.includes("EOF")),
  ],
  ["The request ended before Raft took it, so it is in no log", DEFINITE, isNeverProposed],
  [
    "Raft on member {member} dropped the proposal, so the request is in no log",
    DEFINITE,
    (s) => s.forever(() => isInNoLog(s)),
    hadTrouble,
  ],
  [
    "Member {member} forwarded the proposal, but it has not reached member {to}, so it is in no log so far",
    DEFINITE,
    (s, { to }) => ok([...s.truth.leaders.values()].includes(to)),
    (s) => s.isStill && isInNoLog(s),
  ],
  ["No leader has appended the proposal so far", OPEN, (s) => s.isStill && isInNoLog(s)],

  // An entry.
  [
    "No member has committed entry {index} so far",
    OPEN,
    (s, v) => s.isStill && isUncommitted(s, v),
  ],
  [
    "Entry {index} is on only {count} of {voters} disks, so it is not committed, but it may still be committed later",
    DEFINITE,
    isOnDisks,
    (_scene, { count, voters }) => ok(count <= voters / 2),
  ],
  [
    "Entry {index} is on {count} of {voters} disks, but no leader has counted a quorum yet",
    DEFINITE,
    isOnDisks,
  ],
  [
    "Entry {index}/t{term} was overwritten by a newer leader, and will never be applied",
    DEFINITE,
    isLost,
  ],
  [
    "A newer leader has committed a log without entry {index}/t{term}, so it will never be applied",
    DEFINITE,
    isLost,
  ],
  ["Member {leader} committed the request as entry {index}", DEFINITE, isCommitted],
  [
    "Member {leader} committed the request as entry {index}, once it had counted {count} of {voters} disks",
    DEFINITE,
    isCommitted,
  ],
  [
    "Member {member} forwarded the request to the leader, {leader}, which committed it as entry {index}",
    DEFINITE,
    isAtMember,
    isCommitted,
    (s, v) => ok(v.leader !== v.member),
    (s, v) => equal(s.truth.leaders.get(s.truth.committed.get(v.index).term), v.leader),
  ],
  [
    "The client got no result, but member {leader} committed the request as entry {index}",
    DEFINITE,
    isCommitted,
    (s) => s.forever(() => hasNoResponse(s)),
    ({ call }) => ok(call.endedAt !== undefined),
  ],

  // The effect of a committed entry.
  ["no member has applied it yet", OPEN, (s) => ok(s.appliedBefore < s.index)],
  [
    "applying it created revision {revision}",
    DEFINITE,
    (s, { revision }) =>
      createdRevision(
        s,
        revision,
        (key) => key === atob(s.call.request.key),
        s.call.path === "/kv/put" ? (s.call.request.value ?? "") : undefined,
      ),
  ],
  [
    "applying it changed no key",
    DEFINITE,
    ({ call, truth, index }) =>
      ok(
        call.path === "/kv/deleterange" &&
          !call.responses[0]?.deleted &&
          (!truth.hasKeyBefore(atob(call.request.key), index) ||
            atob(call.request.key).includes("/")),
      ),
  ],
  [
    "applying it failed, and changed nothing",
    DEFINITE,
    hasNoResponse,
    ({ call }) => ok(call.request.lease || /compaction|revoke/.test(call.path)),
  ],
  [
    "applying it discarded the history before revision {revision}",
    DEFINITE,
    ({ call }, { revision }) => equal(Number(call.request.revision), revision),
    (s, { revision }) => ok(Object.values(s.truth.looks).some((look) => look.revision >= revision)),
  ],
  ["applying it created the lease", DEFINITE, ({ call }) => equal(call.path, "/lease/grant")],
  ["applying it removed the lease, which had no keys", DEFINITE, revoked],
  ["applying it removed the lease, and deleted its keys in revision {revision}", DEFINITE, revoked],
  [
    "its success branch ran, and created revision {revision}",
    DEFINITE,
    (s, v) => ranBranch(s, true, v.revision),
  ],
  ["its success branch ran, and changed no key", DEFINITE, (s) => ranBranch(s, true)],
  [
    "a comparison failed, and the failure branch created revision {revision}",
    DEFINITE,
    (s, v) => ranBranch(s, false, v.revision),
  ],
  [
    "a comparison failed, and the failure branch changed no key",
    DEFINITE,
    (s) => ranBranch(s, false),
  ],
  [
    "after that, {voters} of {members} members had a vote",
    DEFINITE,
    ({ truth, index }, { voters, members }) =>
      deepEqual(
        Object.values(truth.membersAfter(index)).map(({ length }) => length),
        [voters, members - voters],
      ),
  ],

  // A read.
  [
    "Member {member} answered from its own store, at revision {revision}, without asking the leader",
    DEFINITE,
    (s, v) => hasRead(s, v, true),
  ],
  [
    "Member {member} answered without asking the leader",
    DEFINITE,
    isAtMember,
    ({ call }) => ok(JSON.stringify(call.request).includes('"serializable":true')),
  ],
  ["Member {member} waited for the leader's commit index", OPEN, isAtMember],
  [
    "Member {member} confirmed with a quorum that it was still the leader",
    DEFINITE,
    isAtMember,
    ({ truth, call }) => ok(truth.hasLed(call.member, call)),
  ],
  [
    "Member {member} got the commit index, {index}, from the leader, {leader}",
    DEFINITE,
    isAtMember,
    ({ truth, call }, { index, leader, member }) =>
      ok(
        leader !== member &&
          truth.hasLed(leader, call) &&
          index >= call.commit &&
          index <= truth.commit,
      ),
  ],
  [
    "it then read current data from its own store, at revision {revision}",
    DEFINITE,
    (s, v) => hasRead(s, { ...v, member: s.call.member }, false),
  ],
  [
    "it read the keys as they were at revision {wanted}, and its store was at revision {revision}",
    DEFINITE,
    ({ call: { request, responses } }, { wanted, revision }) =>
      deepEqual([wanted, revision], [request.revision, responses[0].header.revision].map(Number)),
  ],
  [
    "the transaction only read, so it needed no entry",
    DEFINITE,
    ({ call }) => ok(Number(call.responses[0].header.revision) >= call.revision, "a stale read"),
    ({ call }) => ok(!JSON.stringify(call.request).includes("request_put")),
  ],
  [
    "Member {member} has not answered the read so far",
    OPEN,
    isAtMember,
    ({ responsesBefore }) => ok(!responsesBefore),
  ],
  ["Member {member} did not answer the read", OPEN, isAtMember, hasNoResponse],
  ["Member {member} went down before it answered the read", DEFINITE, wentDown, hasNoResponse],
  [
    "Member {member} rejected the read, and no log has changed",
    DEFINITE,
    isAtMember,
    ({ call }) => ok(/revision|key is not/.test(call.failure.message)),
  ],
  [
    "Member {member} had not applied entry {index} in time, so it did not read",
    DEFINITE,
    hasNotRead,
    ({ truth, call }, { index }) => ok(index >= call.commit && index <= truth.commit),
  ],
  ["Member {member} did not reach a leader in time, so it did not read", DEFINITE, hasNotRead],
  [
    "Member {member} could not confirm with a quorum that it was still the leader, so it did not read",
    DEFINITE,
    hasNotRead,
    ({ truth, call }) => ok(truth.hasLed(call.member, call)),
  ],
  [
    "Member {member} reached a leader, but got no commit index in time, so it did not read",
    DEFINITE,
    hasNotRead,
  ],

  // Events.
  [
    "Member {member} became the leader of term {term}, with the votes of {votes}",
    DEFINITE,
    ({ truth }, { member, term, votes }) => {
      equal(truth.leaders.get(term), member);
      const names = votes.split(/, | and /);
      ok(names.length >= 2);
      for (const name of names)
        ok(name === member || truth.votes.has(`${name} ${truth.looks[member].id} ${term}`), name);
    },
  ],
  [
    "The lease has expired on member {member}, but this revocation is not committed",
    OPEN,
    ({ truth }, { member }) => ok([...truth.leaders.values()].includes(member)),
  ],
  [
    "The lease expired on member {member}, which revoked it with entry {index}",
    DEFINITE,
    (s, { member, index }) => {
      const { term, text } = s.truth.committed.get((s.index = index));
      equal(s.truth.leaders.get(term), member);
      const id = BigInt(`0x${s.story.label.split(" ")[1]}`);
      equal(text, `lease revoke ${id.toString(16)}`);
      const grant = s.truth.grantOf(`${id}`);
      if (grant) ok(s.truth.cluster.now - grant.at >= 1000 * grant.request.TTL, "it is too early");
    },
  ],
  [
    "Member {member} canceled the watch, because a compaction had discarded the history before revision {compacted}",
    DEFINITE,
    isAtMember,
    ({ call }, { compacted }) =>
      ok(call.responses.some((each) => Number(each.compact_revision) === compacted)),
  ],
  [
    "Member {member} canceled the watch",
    DEFINITE,
    isAtMember,
    ({ call }) => ok(call.responses.some(({ canceled }) => canceled)),
  ],
  [
    "The watch on member {member} ended without an event",
    DEFINITE,
    isAtMember,
    hasNoEvent,
    ({ call }) => ok(call.endedAt !== undefined),
  ],
  ["The watch on member {member} waits for an event", DEFINITE, isAtMember, hasNoEvent],
  [
    "An older key is ahead in the queue, so the client waits until that key is deleted",
    DEFINITE,
    hasNoEvent,
    ({ call }) => ok(atob(call.request.create_request.key).startsWith("printer/")),
  ],
  [
    "Member {member} sent the changes up to revision {revision} from its store's history",
    DEFINITE,
    isAtMember,
    (s, { revision }) =>
      ok(eventsOf(s, revision) && revision <= Number(s.call.responses[0].header.revision)),
  ],
  [
    "Member {member} sent the changes up to revision {revision}",
    DEFINITE,
    isAtMember,
    (s, { revision }) => ok(eventsOf(s, revision)),
  ],
  [
    "Member {member} applied entry {index}, which created revision {revision}, and then notified the watcher",
    DEFINITE,
    notified,
  ],
  [
    "Entry {index} changed the key ahead in the queue, and member {member} notified the waiting client",
    DEFINITE,
    notified,
  ],
].map(([text, isDefinite, ...checks]) => ({ text, pattern: compiled(text), isDefinite, checks }));

export class Oracle {
  /** For each story of a call, whether its latest sentence was definite. */
  isDefinite = new Map();
  /** How many stories have had each clause. */
  counts = new Map(CLAUSES.map(({ text }) => [text, 0]));

  #judged = new Map(); // the latest sentence of each story
  #forever = []; // the checks of claims that no later event may contradict
  #inStore = []; // the checks that wait for a member that has their revision

  /** `distort` may change each sentence before it is judged. */
  constructor(cluster, distort = (sentence) => sentence) {
    Object.assign(this, { cluster, distort, truth: new Truth(cluster) });
  }

  /** Judges the sentences that the page would show now. A look lets the members run a little, so
   * "has happened" is compared with a later look, and "has not happened" with an earlier one. */
  async judge() {
    const { truth, cluster } = this;
    truth.lookAtMembers();
    const looks = Object.entries(truth.looks);
    const before = {
      commitBefore: truth.commit,
      appliedBefore: Math.max(...looks.map(([, { applied }]) => applied)),
      leadersBefore: Object.fromEntries(looks.map(([name, { leader }]) => [name, leader])),
    };
    truth.lookAtDisks();
    const shown = cluster.recorder.stories.map((story) => {
      const call = truth.callOf.get(story) ?? this.#sharedCall(story);
      return { story, call, sentence: story.sentence, responsesBefore: call?.responses.length };
    });
    await cluster.advance(0);
    truth.lookAtMembers();
    for (const scene of shown) {
      const isStill = scene.story.sentence === scene.sentence;
      this.#judgeOne({
        ...scene,
        ...before,
        truth,
        isStill,
        sentence: this.distort(scene.sentence),
      });
    }
    await this.#lookInStores();
  }

  /** Judges the claims of the form "never", once the cluster has settled. */
  finish() {
    for (const check of this.#forever) check();
  }

  /** A watch's later events have stories of their own. */
  #sharedCall({ call }) {
    return call && [...this.truth.callOf].find(([story]) => story?.call === call)?.[1];
  }

  #judgeOne(scene) {
    const { story, sentence, call } = scene;
    const isNew = this.#judged.get(story) !== sentence;
    this.#judged.set(story, sentence);
    const blamed =
      (check) =>
      (...given) => {
        try {
          check(...given);
        } catch (error) {
          const context = JSON.stringify({ ...call, pattern: undefined });
          throw new Error(`false: ${story.label}: ${sentence}\n${context}`, { cause: error });
        }
      };
    scene.forever = (check) => {
      check();
      if (isNew) this.#forever.push(blamed(check));
    };
    scene.inStore = (revision, check) =>
      isNew && this.#inStore.push({ revision, check: blamed(check) });
    let isDefinite = true;
    blamed(() => {
      for (const text of sentence.replace(/\.$/, "").split("; ")) {
        const clause = CLAUSES.find(({ pattern }) => pattern.test(text));
        ok(clause, "the oracle does not know this sentence");
        const found = Object.entries(clause.pattern.exec(text).groups ?? {});
        const values = Object.fromEntries(
          found.map(([key, value]) => [key, /\d/.test(value) ? Number(value) : value]),
        );
        for (const check of clause.checks) check(scene, values);
        isDefinite &&= clause.isDefinite;
        if (isNew) this.counts.set(clause.text, this.counts.get(clause.text) + 1);
      }
    })();
    if (story.process) this.isDefinite.set(story, isDefinite);
  }

  async #lookInStores() {
    for (const due of this.#inStore.splice(0)) {
      const before = await this.truth.keysAt(due.revision - 1);
      const after = before && (await this.truth.keysAt(due.revision));
      if (after) due.check(before, after);
      else if ((due.attempts = (due.attempts ?? 0) + 1) < 20) this.#inStore.push(due);
    }
  }
}
