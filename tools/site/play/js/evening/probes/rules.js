// The rules of the pages in docs/evening, by name: the functions that follow the rule, and its
// statement. exercises/evening/rules.toml removes each of them from the book's solution.

import { N_ } from "../../../../../drawing/language.js";

/** Stands for the function that the host called in the failing event. */
export const HANDLER = "handler";
export const CALLER = N_("its caller");

const OWN_TERM = N_("Every message carries its sender's currentTerm.");

const rule = (functions, statement) => ({ functions, statement });

export const RULES = {
  answer: rule(
    ["onRequest"],
    N_("Until step 4, execute each request and reply with its result at once."),
  ),
  result: rule(
    ["execute", "onRequest"],
    N_("A client gets the result of executing its request once, after the requests before it."),
  ),
  read: rule(
    ["execute", "onRequest"],
    N_("Read returns Ok with the key's value, or NoSuchKey, and changes nothing."),
  ),
  write: rule(
    ["execute", "onRequest"],
    N_("Write sets the key to the value and returns Ok. Every later Read returns that value."),
  ),
  cas: rule(
    ["execute", "onRequest"],
    N_(
      "Cas sets the key only if the key holds the expected value. Otherwise it changes nothing, and returns Mismatch, or NoSuchKey for a missing key.",
    ),
  ),

  start: rule(
    ["onStart"],
    N_("A node starts as a follower with a commitIndex of 0, and starts its election timer."),
  ),
  timeouts: rule(
    [HANDLER, "restartElectionTimer"],
    N_("Election timeouts are random, and longer than the time between a leader's heartbeats."),
  ),
  timerKept: rule(
    [HANDLER],
    N_(
      "Restart the election timer only when you start an election, grant a vote, get AppendEntries from the current leader, or stop being the leader.",
    ),
  ),
  higherTerm: rule(
    ["updateTerm", HANDLER],
    N_(
      "Every message handler calls updateTerm first. For a higher term, the node adopts the term and becomes a follower.",
    ),
  ),
  deposed: rule(
    ["updateTerm"],
    N_(
      "A leader that sees a higher term restarts the election timer, which replaces its heartbeat timer.",
    ),
  ),
  sameTerm: rule(
    ["updateTerm", HANDLER],
    N_("If a message's term is not higher than currentTerm, updateTerm changes nothing."),
  ),
  voteCleared: rule(["updateTerm"], N_("When the term rises, reset votedFor to kNobody.")),
  voteKept: rule(["updateTerm", "onAppendEntries"], N_("Clear the vote only when the term rises.")),
  requestTerm: rule(["startElection"], OWN_TERM),
  appendTerm: rule(["sendAppendEntries"], OWN_TERM),
  replyTerm: rule([HANDLER], OWN_TERM),
  sender: rule(
    [HANDLER],
    N_(
      "Only a candidate sends RequestVote, and only a leader sends AppendEntries. A reply goes to the sender of the message that it answers.",
    ),
  ),
  candidacy: rule(
    ["startElection"],
    N_(
      "Become a candidate, increment currentTerm, restart the election timer, and send RequestVote to every peer.",
    ),
  ),
  ownVote: rule(
    ["startElection", "onRequestVote"],
    N_("A candidate votes for itself, and records that vote in votedFor."),
  ),
  alone: rule(
    ["startElection"],
    N_("In a cluster of one node, your own vote is a majority, so call becomeLeader."),
  ),
  voteReply: rule(
    ["onRequestVote"],
    N_("Reply to every RequestVote, whether or not you grant the vote."),
  ),
  grant: rule(
    ["onRequestVote", "updateTerm"],
    N_(
      "Grant the vote if the request is from the current term, and votedFor is kNobody or already this candidate. Refuse a request from an older term.",
    ),
  ),
  voteOnce: rule(
    ["onRequestVote", "updateTerm"],
    N_(
      "A node votes for at most one candidate per term. Record the vote in votedFor, and keep it until the term rises.",
    ),
  ),
  voteTimer: rule(["onRequestVote"], N_("When you grant a vote, restart the election timer.")),
  majority: rule(
    ["onRequestVoteReply", "becomeLeader"],
    N_(
      "A candidate becomes the leader exactly when a majority of different nodes has granted its vote. startElection adds the candidate's own vote.",
    ),
  ),
  votesReset: rule(
    ["startElection"],
    N_("In each new election, make your own vote the only one in votes."),
  ),
  oldVote: rule(
    ["onRequestVoteReply"],
    N_(
      "After updateTerm, ignore the reply unless you are still a candidate and the reply is from the current term.",
    ),
  ),
  heartbeat: rule(
    ["becomeLeader", "sendAppendEntries"],
    N_(
      "A leader calls broadcast as soon as it is elected, and at every timeout. That sends AppendEntries to every peer, and sets the heartbeat timer.",
    ),
  ),
  follow: rule(
    ["onAppendEntries"],
    N_(
      "For every AppendEntries from the current term, become a follower and restart the election timer.",
    ),
  ),
  oldLeader: rule(
    ["onAppendEntries"],
    N_(
      "AppendEntries from an older term changes nothing. From step 3 on, reply to it with failure.",
    ),
  ),
  notLeader: rule(
    ["onRequest"],
    N_(
      "A node that is not the leader replies NotLeader and does nothing else. A leader accepts the request.",
    ),
  ),

  leaderReset: rule(
    ["becomeLeader", "sendAppendEntries"],
    N_(
      "After every election, and before the first broadcast, set each peer's nextIndex to lastIndex() + 1 and its matchIndex to 0. prevLogIndex is nextIndex - 1.",
    ),
  ),
  append: rule(
    ["onRequest"],
    N_(
      "For each request, even a read, the leader appends one entry with the current term and that request.",
    ),
  ),
  logKept: rule(
    [HANDLER],
    N_(
      "A leader only appends to its log. Any other node changes its log only when it accepts AppendEntries.",
    ),
  ),
  entries: rule(
    ["sendAppendEntries"],
    N_(
      "Send the entries from the peer's nextIndex to the end of the log, also in a heartbeat. prevLogIndex is nextIndex - 1, and prevLogTerm is the term of the entry there.",
    ),
  ),
  appendReply: rule(
    ["onAppendEntries"],
    N_("Answer every AppendEntries with an AppendEntriesReply."),
  ),
  consistency: rule(
    ["onAppendEntries"],
    N_(
      "If your log has no entry at prevLogIndex, or that entry's term is not prevLogTerm, reply with failure and return. Otherwise accept the message. Check a heartbeat in the same way.",
    ),
  ),
  merge: rule(
    ["onAppendEntries"],
    N_(
      "The entries belong at the indexes from prevLogIndex + 1 on. Append each one unless you already have it, and delete entries only at a conflict.",
    ),
  ),
  conflict: rule(
    ["onAppendEntries"],
    N_(
      "If you have an entry with a different term at a new entry's index, delete your entry and all that follow it, and then append the new entries.",
    ),
  ),
  replyMatch: rule(
    ["onAppendEntries"],
    N_(
      "On success, reply with a matchIndex of prevLogIndex plus the number of entries in the message.",
    ),
  ),
  oldReply: rule(
    ["onAppendEntriesReply"],
    N_(
      "After updateTerm, ignore the reply unless you are the leader and the reply is from the current term.",
    ),
  ),
  match: rule(
    ["onAppendEntriesReply"],
    N_(
      "Only a successful reply changes the peer's matchIndex. Raise it to the number in the reply, and never lower it.",
    ),
  ),
  next: rule(
    ["onAppendEntriesReply", "sendAppendEntries"],
    N_(
      "On success, set the peer's nextIndex to the index after its matchIndex. The next message continues from there.",
    ),
  ),
  backUp: rule(
    ["onAppendEntriesReply"],
    N_("On failure, lower the peer's nextIndex, and then call sendAppendEntries again."),
  ),
  oldRejection: rule(
    ["onAppendEntriesReply"],
    N_("If nextIndex is already matchIndex + 1, a rejection is an old one, so ignore it."),
  ),
  quiet: rule(
    ["onAppendEntriesReply"],
    N_("Send again after a reply only if the peer still lacks entries."),
  ),

  lastEntry: rule(
    ["startElection"],
    N_("Put the index and the term of your last entry into RequestVote."),
  ),
  upToDate: rule(
    ["onRequestVote"],
    N_(
      "Refuse a candidate whose log is behind yours, but not one whose log is at least as up to date. Compare the terms of the last entries first, and the lengths only if those terms are equal.",
    ),
  ),
  refusal: rule(["onRequestVote"], N_("Set votedFor only when you grant the vote.")),
  commit: rule(
    ["advanceCommitIndex", CALLER],
    N_(
      "Commit the highest entry of the current term that is on a majority: count yourself, and every peer whose matchIndex is at least its index. Call advanceCommitIndex in onRequest and after a successful reply.",
    ),
  ),
  commitTerm: rule(
    ["advanceCommitIndex"],
    N_("A leader commits an entry by counting copies only if the entry is from its current term."),
  ),
  earlyReply: rule(
    ["onRequest", "applyCommitted"],
    N_(
      "Execute a request and reply only when its entry is committed. Reads go through the log too.",
    ),
  ),
  apply: rule(
    ["applyCommitted", CALLER],
    N_(
      "Call applyCommitted whenever commitIndex rises. On every node, it executes each committed entry once, in order; no other function executes requests. The leader replies to the request in the entry.",
    ),
  ),
  leaderReplies: rule(
    ["applyCommitted"],
    N_("Every node executes the committed entries, but only a leader replies."),
  ),
  leaderCommit: rule(["sendAppendEntries"], N_("Set leaderCommit to your commitIndex.")),
  followerCommit: rule(
    ["onAppendEntries"],
    N_(
      "Only after accepting a message, raise commitIndex to the smaller of leaderCommit and the matchIndex of your reply. Never lower it.",
    ),
  ),
  commitKept: rule(
    [HANDLER],
    N_(
      "Only advanceCommitIndex on a leader, and onAppendEntries on a follower, change commitIndex.",
    ),
  ),
  followerApplies: rule(
    ["onAppendEntries", "applyCommitted"],
    N_(
      "A follower executes the committed entries too, so it calls applyCommitted after raising commitIndex.",
    ),
  ),

  sync: rule(
    ["persist"],
    N_("Pass currentTerm, votedFor and log to host.store, and then call host.sync."),
  ),
  restore: rule(["onStart"], N_("Restore currentTerm, votedFor and log from host.load.")),
  saveCandidacy: rule(
    ["startElection", "persist"],
    N_("Store and sync after raising the term and voting for yourself, before asking for votes."),
  ),
  saveVote: rule(
    ["onRequestVote", "persist"],
    N_("Store and sync after granting a vote, before replying."),
  ),
  saveOwnEntry: rule(
    [HANDLER, "persist"],
    N_(
      "A leader stores and syncs its log after appending an entry, before it sends or commits the entry.",
    ),
  ),
  saveEntries: rule(
    ["onAppendEntries", "persist"],
    N_("Store and sync after updating the log, before replying with success."),
  ),

  once: rule(
    ["executeOnce", "applyCommitted"],
    N_(
      "On every node, applyCommitted calls executeOnce. It executes a request only if its number is higher than that in its client's session, records the number and the result there, and returns the session's result.",
    ),
  ),
  onceOnApply: rule(
    ["executeOnce", "applyCommitted"],
    N_("Look for copies when you apply an entry, not when a request arrives."),
  ),
};
