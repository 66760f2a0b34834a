// What a message is for, and what a kind of row says, in a sentence. Etcd's names.

import { _ } from "../../../drawing/language.js";

const MESSAGES = {
  MsgApp: _(
    "AppendEntries: the leader sends entries, the term and index of the entry before them, and its commit index.",
  ),
  MsgAppResp: _(
    "The response to MsgApp: the index up to which the follower's log matches the leader's, or a rejection with a hint where the logs may match.",
  ),
  MsgHeartbeat: _(
    "A heartbeat shows that the leader is alive. It carries the commit index, limited to the entries that the follower is known to have.",
  ),
  MsgHeartbeatResp: _("A follower's response to a heartbeat."),
  MsgProp: _("A proposal that is being forwarded to the leader."),
  MsgSnap: _("A snapshot, for a follower that needs entries which the leader has compacted."),
  MsgStorageAppendResp: _(
    "The node's storage thread has written the log up to this entry. The term is the one in which the write was requested.",
  ),
  MsgStorageApplyResp: _("The application has applied these entries."),
  MsgTimeoutNow: _(
    "The leader transfers leadership: the receiver must start an election immediately.",
  ),
  MsgTransferLeader: _(
    "A request to the leader to transfer leadership. The sender field names the intended new leader.",
  ),
  MsgVote: _("RequestVote: a candidate sends its term, and the term and index of its last entry."),
  MsgVoteResp: _("The response to MsgVote, which grants or rejects the vote."),
};

const ROWS = {
  call: _("The thread begins to call a function."),
  return: _("The function returns this result."),
  park: _("The thread joins the wait queue of each of these channels, and blocks."),
  wake: _("Another thread has woken this thread."),
  handoff: _(
    "The value passes directly between the threads, without a buffer. The thread that arrives second moves it.",
  ),
  buffer: _("The value is now in the channel's buffer, so the sender does not block."),
  take: _("The oldest value leaves the channel's buffer."),
  close: _("The channel is closed, which wakes every thread that is waiting on it."),
  drop: _("The message is lost. Neither the sender nor the receiver is notified."),
  send: _("The message has been sent and is in flight."),
  arrive: _("The message arrives and is processed."),
  state: _("The node changes its role or its term."),
  log: _("A log, with the term of each entry."),
  crash: _("The node crashes and loses everything that was only in memory."),
  restart: _("The node restarts from the state on its disk."),
};

export const rowMeaning = (kind) => ROWS[kind] ?? "";
export const messageMeaning = (type) => MESSAGES[type] ?? "";
