// ReadIndex: linearizable reads without a log entry (§8, thesis §6.4).
//
// A leader knows its commit index, but another leader may have been elected and have
// committed more. The leader therefore records its commit index when a read arrives, and
// sends heartbeats. Once a majority has responded to a heartbeat sent after the read, no
// newer leader can have committed anything before the read arrived.
//
// A new leader may not know how far its predecessor committed, so reads wait until it has
// committed an entry of its own term. With ReadOnlyLeaseBased the leader skips the
// heartbeats, and may return a stale index (raft#166).
//
// Tested by raft/raft_read_test.cpp.
#include <utility>

#include "raft/raft.hpp"

namespace raft {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

void Raft::handleReadIndex(Message& m) {
  if (m.entries.empty()) return;  // no context to match a response with
  if (!committedEntryInCurrentTerm()) {
    as<Leader>().pendingReadIndexMessages.push_back(std::move(m));
    return;
  }
  if (config_.readOnlyOption == ReadOnlyOption::ReadOnlyLeaseBased) {
    answerRead(m, raftLog_.committed());
    return;
  }
  ReadOnly& readOnly = as<Leader>().readOnly;
  readOnly.addRequest(raftLog_.committed(), std::move(m));
  // The leader acknowledges first. If it is the only voter, no heartbeat is needed.
  confirmReads(id(), readOnly.heartbeatCtx());
  if (readOnly.isWaiting()) bcastHeartbeat();
}

// Sends the read index to the requester: the local application or a follower.
void Raft::answerRead(Message& request, Index index) {
  if (request.from == kNone || request.from == id()) {
    readStates_.push_back({.index = index, .requestCtx = request.entries.front().data});
    return;
  }
  send({.type = MessageType::MsgReadIndexResp,
        .to = request.from,
        .index = index,
        .entries = std::move(request.entries)});
}

// Records a heartbeat response, whose context says which reads it confirms.
void Raft::confirmReads(NodeId from, const base::Bytes& context) {
  ReadOnly& readOnly = as<Leader>().readOnly;
  readOnly.recvAck(from, context);
  for (ReadIndexRequest& read : readOnly.maybeAdvance(trk_.config.voters)) {
    answerRead(read.request, read.index);
  }
}

bool Raft::committedEntryInCurrentTerm() const {
  return raftLog_.zeroTermOnOutOfBounds(raftLog_.term(raftLog_.committed())) == term_;
}

// Starts the reads that were waiting for the first committed entry of this term.
void Raft::releasePendingReads() {
  auto& pending = as<Leader>().pendingReadIndexMessages;
  if (pending.empty() || !committedEntryInCurrentTerm()) return;
  for (Message& m : std::exchange(pending, {})) handleReadIndex(m);
}

// Passes the leader's response to a forwarded read on to the follower's application.
void Raft::handleReadIndexResp(const Message& m) {
  if (m.entries.size() != 1) {
    config_.logger(Level::Failure,
                   text(hex(id()), " invalid format of MsgReadIndexResp from ",
                        hex(m.from), ", entries count: ", m.entries.size()));
    return;
  }
  readStates_.push_back({.index = m.index, .requestCtx = m.entries.front().data});
}

}  // namespace raft
