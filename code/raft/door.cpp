// Validation of incoming messages. Tested by raft/door_test.cpp.
#include "raft/door.hpp"

#include <algorithm>

#if STAGE >= MEMBERSHIP
#include "raft/confchange/entry.hpp"
#endif
#include "raft/entry_id.hpp"
#include "raft/message_kinds.hpp"
#if STAGE >= SNAPSHOT
#include "raft/tracker/tracker.hpp"
#endif

namespace raft {

using base::Errc;
using base::Error;
using raftpb::Message;
using raftpb::MessageType;

namespace {

// Raft treats term 0 as the current term, so only message types whose meaning does not
// depend on the term may have term 0.
bool hasItsTerm(const Message& m) {
#if STAGE >= TRANSFER
  if (m.type == MessageType::MsgTransferLeader) return true;  // has a term if forwarded
#endif
  return isForAnyTerm(m.type) == (m.term == 0);
}
#if STAGE >= SNAPSHOT

// Detects a snapshot that no leader could have created. A node that restored it would
// persist it and then abort at every start.
bool hasFalseSnapshot(const Message& m) {
  if (!m.snapshot) return false;
  const raftpb::SnapshotMetadata& at = m.snapshot->metadata;
  return at.term > m.term || !tracker::isSound(tracker::configFrom(at.confState));
}
#endif

// Detects message contents that no correct node sends.
bool isAbsurd(const Message& m, NodeId self) {
  switch (m.type) {
    case MessageType::MsgApp:
      return !follow({.term = m.logTerm, .index = m.index}, m.entries, m.term);
    case MessageType::MsgHeartbeat:
      return m.from == self;
    case MessageType::MsgProp:
#if STAGE >= MEMBERSHIP
      if (!std::ranges::all_of(m.entries, confchange::isReadable)) return true;
#endif
      return m.entries.empty();
    default:
      return false;
  }
}

}  // namespace

Error mayEnter(const Message& m, NodeId self) {
  if (isLocalMsg(m.type)) return Errc::StepLocalMsg;
  // A proposal from the local application has no recipient yet.
  if (m.to != kNone && m.to != self) return Errc::StepMisdelivered;
  if (!hasItsTerm(m) || isAbsurd(m, self)) return Errc::StepMalformed;
#if STAGE >= SNAPSHOT
  if (hasFalseSnapshot(m)) return Errc::StepMalformed;
#endif
  return {};
}
#if STAGE >= ASYNC_STORAGE

bool isStorageAnswer(const Message& m, NodeId self) {
  return m.to == self && isLocalMsgTarget(m.from) &&
         (m.type == MessageType::MsgStorageAppendResp ||
          m.type == MessageType::MsgStorageApplyResp);
}
#endif

}  // namespace raft
