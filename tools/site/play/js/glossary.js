// What a message is for, and what a kind of row says, in a sentence. Etcd's names.

import { _ } from "../../../drawing/language.js";

const MESSAGES = {
  MsgApp: _(
    "The leader's entries. It names the entry that they follow, by term and index, and the leader's commit index.",
  ),
  MsgAppResp: _(
    "The answer to MsgApp: up to which index the log is the leader's, or no, and where it might be.",
  ),
  MsgHeartbeat: _(
    "The leader is there. It tells how much is committed of what the follower is known to have.",
  ),
  MsgHeartbeatResp: _("The answer to a heartbeat: so am I."),
  MsgProp: _("Something to be written, on its way to the leader."),
  MsgSnap: _(
    "The state that a log has led to, for a follower that needs entries which are no longer there.",
  ),
  MsgStorageAppendResp: _(
    "The node's own disk has written up to this entry. The term is the one in which it was told to.",
  ),
  MsgStorageApplyResp: _("The application has applied these entries."),
  MsgTimeoutNow: _("The leader hands over: campaign, now."),
  MsgTransferLeader: _(
    "A request to hand over, on its way to the leader. Its sender is the node that is to lead.",
  ),
  MsgVote: _("A candidate asks for a vote. It tells its term and where its log ends."),
  MsgVoteResp: _("The vote: yes, or no."),
};

const ROWS = {
  call: _("The thread begins to call a function."),
  return: _("The call is over, and this is what it gave."),
  park: _("The thread leaves a note in each of these channels, and sleeps."),
  wake: _("The thread goes on: somebody has found its note."),
  handoff: _(
    "The value goes from one thread to the other and lies nowhere in between. Whoever comes second does the work.",
  ),
  buffer: _("The value lies in the channel now, and its sender need not wait."),
  take: _("The oldest value leaves the channel's buffer."),
  close: _("Nothing will come through this channel any more. Whoever waits for it is woken."),
  drop: _("It will not arrive, and nobody is told."),
  send: _("It is on its way, and not there yet."),
  arrive: _("It is there, and is dealt with."),
  state: _("Its part in the cluster is another one from here on."),
  log: _("A log: the index and the term of each entry."),
  crash: _("It is gone, with all that was in memory only."),
  restart: _("It is back, with what lies on its disk."),
};

export const rowMeaning = (kind) => ROWS[kind] ?? "";
export const messageMeaning = (type) => MESSAGES[type] ?? "";
