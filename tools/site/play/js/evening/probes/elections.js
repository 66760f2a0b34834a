// Judges a Call by the rules for terms, votes, roles and timers.

import { N_, listed } from "../../../../../drawing/language.js";
import { termAt } from "./call.js";

const TERM_RULES = { RequestVote: "requestTerm", AppendEntries: "appendTerm" };

export function checkElections(call) {
  if (call.m) checkTerm(call);
  HANDLERS[call.handler]?.(call);
  checkMessages(call);
  if (call.isElected || (call.leads && call.handler === "onTimeout")) {
    for (const peer of call.peers) call.sends("heartbeat", "AppendEntries", peer);
    if (call.peers.length) call.setsTimer("heartbeat");
  }
  checkDelay(call);
}

function checkTerm(call) {
  const { m, before, memory } = call;
  if (m.term <= before.currentTerm) return call.keeps("sameTerm", "currentTerm");
  call.has("higherTerm", "currentTerm", m.term);
  call.has("higherTerm", "role", "Follower");
  if (before.role === "Leader") call.setsTimer("deposed");
  Object.assign(memory, { votedFor: undefined, knowsLeader: false });
}

function checkMessages(call) {
  const isAllowed = ({ to, m }) => {
    if (m.type === "RequestVote") return call.after.role === "Candidate";
    if (m.type === "AppendEntries") return call.leads;
    return to === call.from && m.type === `${call.m.type}Reply`;
  };
  call.sendsNone(
    "sender",
    call.sent.filter((message) => !isAllowed(message)),
  );
  for (const message of call.sent)
    call.says(TERM_RULES[message.m.type] ?? "replyTerm", message, "term", call.after.currentTerm);
}

function checkDelay(call) {
  const { timer, timing } = call;
  if (timer === undefined || timing.countsTicks || !call.peers.length) return;
  if (call.leads) timing.heartbeat = Math.max(timer, timing.heartbeat ?? 0);
  else timing.election = Math.min(timer, timing.election ?? Infinity);
  if (timing.heartbeat >= timing.election)
    call.fail(
      "timeouts",
      N_(
        "A leader waits {heartbeat} ms between heartbeats, but another node waits only {election} ms for one.",
      ),
      timing,
    );
}

/** A node may restart its timer whenever its term rises, as etcd does. */
function staysAsItIs(call, roleRule, timerRule = "timerKept") {
  if (call.after.currentTerm > call.before.currentTerm) return;
  call.keeps(roleRule, "role");
  if (!call.leads) call.keepsTimer(timerRule);
}

/** Returns the rule that decides a vote, and the decision; nothing if both answers are right. */
function decideVote({ step, node, from, m, before: { log }, memory, isCurrent }) {
  if (!isCurrent) return ["grant", false];
  if (memory.votedFor === node) return ["ownVote", false];
  if (memory.votedFor && memory.votedFor !== from) return ["voteOnce", false];
  const lead = m.lastLogTerm - termAt(log, log.length) || m.lastLogIndex - log.length;
  // Before step 4, a reader may have worked ahead.
  if (lead < 0) return step >= 4 ? ["upToDate", false] : [];
  return memory.knowsLeader ? [] : [step >= 4 ? "upToDate" : "grant", true];
}

const HANDLERS = {
  onStart(call) {
    if (!call.peers.length) return;
    call.has("start", "role", "Follower");
    call.has("start", "commitIndex", 0);
    call.setsTimer("start");
    call.memory.votedFor = call.before.disk.votedFor;
  },

  onTimeout(call) {
    const { node, peers, before, memory } = call;
    if (before.role === "Leader") return call.keeps("heartbeat", "currentTerm");
    call.has("candidacy", "currentTerm", before.currentTerm + 1);
    if (!peers.length) return call.has("alone", "role", "Leader");
    call.has("candidacy", "role", "Candidate");
    call.setsTimer("candidacy");
    Object.assign(memory, { votedFor: node, votes: new Set([node]), refusals: new Set() });
    for (const message of peers.flatMap((peer) => call.sends("candidacy", "RequestVote", peer))) {
      if (call.step < 4) continue;
      call.says("lastEntry", message, "lastLogIndex", before.log.length);
      call.says("lastEntry", message, "lastLogTerm", termAt(before.log, before.log.length));
    }
  },

  onRequestVote(call) {
    if (call.m.term <= call.before.currentTerm) call.keeps("sameTerm", "role");
    const replies = call.sends("voteReply", "RequestVoteReply", call.from);
    const [rule, isGranted] = decideVote(call);
    if (rule) for (const reply of replies) call.says(rule, reply, "voteGranted", isGranted);
    if (!replies.some(({ m }) => m.voteGranted)) return staysAsItIs(call, "sameTerm");
    if (!call.memory.votedFor) call.setsTimer("voteTimer");
    call.memory.votedFor = call.from;
  },

  onRequestVoteReply(call) {
    const { m, before, after, memory } = call;
    if (before.role !== "Candidate" || m.term !== before.currentTerm) {
      staysAsItIs(call, "oldVote");
      return call.sendsNone("oldVote");
    }
    if (after.role === "Follower" && m.voteGranted) call.keeps("sameTerm", "role");
    (m.voteGranted ? memory.votes : memory.refusals).add(call.from);
    if (call.leads !== call.isMajority(memory.votes.size)) {
      const values = {
        voters: listed([...memory.votes]),
        size: call.peers.length + 1,
        role: after.role,
      };
      call.fail(
        "majority",
        N_(
          "In this term, {node} has the votes of {voters} in a cluster of {size}, but its role is {role}.",
        ),
        values,
      );
    }
    // A candidate that a majority has refused may give up, as in etcd.
    if (!call.leads && !call.isMajority(memory.refusals.size)) staysAsItIs(call, "sameTerm");
  },

  onAppendEntries(call) {
    if (!call.isCurrent) return staysAsItIs(call, "oldLeader", "oldLeader");
    call.has("follow", "role", "Follower");
    call.setsTimer("follow");
    call.memory.knowsLeader = true;
  },

  onAppendEntriesReply(call) {
    staysAsItIs(call, "sameTerm");
    if (!call.leads || !call.isCurrent) call.sendsNone("oldReply");
  },

  onRequest(call) {
    call.keeps("notLeader", "currentTerm");
    staysAsItIs(call, "notLeader");
    if (call.leads) return;
    call.keeps("notLeader", "log");
    call.sendsNone("notLeader");
  },
};
