// Judges a Call by the rules for replication and for the commit index.
//
// A leader may add entries of its own, limit the size of a message, send ahead of the replies, and
// go back by any distance after a rejection.

import { N_ } from "../../../../../drawing/language.js";
import { entryName } from "../names.js";
import { startsWith, termAt } from "./call.js";

export function checkLogs(call) {
  if (call.handler === "onAppendEntries") return checkFollower(call);
  if (call.leads) return checkLeader(call);
  if (call.handler === "onStart") return;
  call.keeps("logKept", "log");
  call.keeps("commitKept", "commitIndex");
}

function checkFollower(call) {
  const { m, before, after, isCurrent } = call;
  const isAccepted = isCurrent && termAt(before.log, m.prevLogIndex) === m.prevLogTerm;
  const rule = isCurrent ? "consistency" : "oldLeader";
  const replies = call.sends("appendReply", "AppendEntriesReply", call.from);
  for (const reply of replies) call.says(rule, reply, "success", isAccepted);
  if (!isAccepted) {
    // The entry at prevLogIndex conflicts with the leader's, so it may be deleted at once.
    const mayCut = isCurrent && after.log.length === m.prevLogIndex - 1;
    call.has(rule, "log", mayCut ? before.log.slice(0, after.log.length) : before.log);
    return call.keeps("followerCommit", "commitIndex");
  }
  const known = [...before.log.slice(0, m.prevLogIndex), ...m.entries];
  if (startsWith(before.log, known)) call.keeps("merge", "log");
  else call.has(startsWith(known, before.log) ? "merge" : "conflict", "log", known);
  for (const reply of replies) call.says("replyMatch", reply, "matchIndex", known.length);
  const committed = Math.max(before.commitIndex, Math.min(m.leaderCommit, known.length));
  if (call.step >= 4) call.has("followerCommit", "commitIndex", committed);
}

function checkLeader(call) {
  const { before, after, memory, peers } = call;
  if (!startsWith(after.log, before.log)) call.keeps("logKept", "log");
  // `least` and `most` limit the prevLogIndex of the next message, and `last` is the latest one.
  if (call.isElected) memory.peers = new Map(peers.map((peer) => [peer, { match: 0, least: 0 }]));
  const isReply = call.handler === "onAppendEntriesReply";
  if (isReply && call.isCurrent) noteReply(call, memory.peers.get(call.from));
  const rule = call.isElected ? "leaderReset" : isReply && !call.isCurrent ? "oldReply" : "match";
  for (const [id, found] of after.matchIndex) {
    const peer = memory.peers.get(`n${id}`);
    if (peer) call.has(rule, `matchIndex[${id}]`, peer.match, Math.max(0, found));
  }
  if (call.step >= 4) checkCommit(call);
  for (const message of call.sentOf("AppendEntries"))
    checkAppend(call, message, memory.peers.get(message.to));
}

function noteReply({ m, answered }, peer) {
  if (m.success) {
    peer.match = Math.max(peer.match, m.matchIndex);
    peer.least = Math.max(peer.least, m.matchIndex);
    peer.most = undefined;
    return;
  }
  peer.least = 0;
  const isLatest = answered.term === m.term && answered.prevLogIndex === peer.last;
  if (isLatest && peer.last > peer.match) peer.most = peer.last - 1;
}

function checkAppend(call, message, peer) {
  const { before, after } = call;
  const { prevLogIndex, entries, leaderCommit } = message.m;
  if (prevLogIndex < 0 || prevLogIndex > after.log.length)
    call.says("entries", message, "prevLogIndex", `0 … ${after.log.length}`);
  if (call.isElected && prevLogIndex < before.log.length)
    call.says("leaderReset", message, "prevLogIndex", before.log.length);
  if (prevLogIndex < peer.least) call.says("next", message, "prevLogIndex", peer.least);
  if (prevLogIndex > peer.most) call.says("backUp", message, "prevLogIndex", `≤ ${peer.most}`);
  Object.assign(peer, { last: prevLogIndex, most: undefined });
  call.says("entries", message, "prevLogTerm", termAt(after.log, prevLogIndex));
  const rest = after.log.slice(prevLogIndex);
  if (!startsWith(rest, entries)) call.says("entries", message, "entries", rest);
  const useful = Math.min(before.commitIndex, peer.least);
  if (call.step >= 4 && (leaderCommit < useful || leaderCommit > after.commitIndex))
    call.says("leaderCommit", message, "leaderCommit", after.commitIndex);
}

const copiesOf = ({ memory }, index) =>
  1 + [...memory.peers.values()].filter(({ match }) => match >= index).length;

/** The highest index that a leader may commit. */
export function committable(call) {
  const { log, currentTerm } = call.after;
  const isSafe = ({ term }, at) => term === currentTerm && call.isMajority(copiesOf(call, at + 1));
  return Math.max(call.before.commitIndex, log.findLastIndex(isSafe) + 1);
}

function checkCommit(call) {
  const { log, currentTerm, commitIndex } = call.after;
  const wanted = committable(call);
  if (commitIndex === wanted) return;
  if (commitIndex < call.before.commitIndex) call.keeps("commitKept", "commitIndex");
  // A cluster of one gets no replies, so a leader's own empty entry may wait for a request.
  const isIdle = !call.peers.length && !log.slice(commitIndex).some(({ request }) => request);
  if (commitIndex < wanted && (isIdle || call.mayWait())) return;
  const index = Math.max(commitIndex, wanted);
  if (index > log.length) call.has("commit", "commitIndex", wanted);
  const copies = copiesOf(call, index);
  const size = call.peers.length + 1;
  call.fail(
    commitIndex > wanted && call.isMajority(copies) ? "commitTerm" : "commit",
    N_(
      "{node} leads term {currentTerm}, and knows that {copies} of {size} nodes have {entry} at index {index}. Its commitIndex is {commitIndex}, but it should be {wanted}.",
    ),
    { currentTerm, copies, size, entry: entryName(log[index - 1]), index, commitIndex, wanted },
  );
}
