// Asynchronous storage writes: a Ready's work is sent to storage threads as messages.
//
// The application does not call advance(). A Ready has up to two extra messages, one for
// the append thread and one for the apply thread. Each carries the responses to send when
// its work is done, so acknowledgements still follow the writes that they depend on, and
// the next Ready is available at once.
//
// Each thread must process all its messages, in order. Written entries may have been
// replaced in the meantime, so the response carries the term of the request and
// identifies the last entry (see storageAppendResp).
//
// etcd: newStorageAppendMsg and newStorageApplyMsg in rawnode.go. Tested by
// raft/rawnode_async_test.cpp.
#include <utility>

#include "raft/rawnode.hpp"

namespace raft {

using raftpb::Message;
using raftpb::MessageType;

Ready RawNode::withWork(Ready rd) const {
  if (auto work = storageAppend(rd)) rd.messages.push_back(*std::move(work));
  if (auto work = storageApply(rd)) rd.messages.push_back(*std::move(work));
  return rd;
}

// A message is needed even if there are only responses to send, because they may depend
// on earlier writes that are still in flight.
std::optional<Message> RawNode::storageAppend(const Ready& rd) const {
  const std::vector<Message>& promises = raft_.msgsAfterAppend();
  if (rd.entries.empty() && !rd.hardState && !rd.snapshot && promises.empty()) {
    return std::nullopt;
  }
  const HardState hardState = rd.hardState.value_or(HardState());
  Message m{.type = MessageType::MsgStorageAppend,
            .to = kLocalAppendThread,
            .from = id(),
            .term = hardState.term,
            .entries = rd.entries,
            .commit = hardState.commit,
            .vote = hardState.vote,
            .snapshot = rd.snapshot,
            .responses = promises};
  if (auto written = storageAppendResp()) m.responses.push_back(*std::move(written));
  return m;
}

// The message needs no term, because no later term can replace committed entries.
std::optional<Message> RawNode::storageApply(const Ready& rd) const {
  if (rd.committedEntries.empty()) return std::nullopt;
  Message m{.type = MessageType::MsgStorageApply,
            .to = kLocalApplyThread,
            .from = id(),
            .entries = rd.committedEntries};
  m.responses.push_back({.type = MessageType::MsgStorageApplyResp,
                         .to = id(),
                         .from = kLocalApplyThread,
                         .entries = rd.committedEntries});
  return m;
}

}  // namespace raft
