// A queue and a thread for each kind of work. Tested by node/storage_threads_test.cpp.
#include "node/storage_threads.hpp"

#include <tuple>
#include <utility>

namespace node {

using raftpb::Message;
using raftpb::MessageType;

namespace {

// The number of Readies that can be queued for a thread before the caller blocks.
constexpr std::size_t kRoom = 128;

}  // namespace

StorageThreads::StorageThreads(Node& node, Duties duties)
    : node_(node),
      duties_(std::move(duties)),
      appends_(Channel<Message>::make(kRoom, "appends")),
      applies_(Channel<Message>::make(kRoom, "applies")),
      caughtUp_(Channel<Unit>::make(0, "caughtUp")),
      appendThread_(&StorageThreads::appendAll, this),
      applyThread_(&StorageThreads::applyAll, this) {}

StorageThreads::~StorageThreads() {
  appends_.close();
  appendThread_.join();  // it may have to wait for the other one
  applies_.close();
  applyThread_.join();
}

// A Ready's own messages stand before its work, so all that has to wait is known when the
// write comes. It waits as a response of the write.
void StorageThreads::carryOut(const raft::Ready& rd) {
  const bool waits = hasNewTermOrVote(rd);
  std::vector<Message> waiting;
  for (Message m : rd.messages) {
    if (m.type == MessageType::MsgStorageApply) {
      applies_.send(std::move(m));
    } else if (m.type == MessageType::MsgStorageAppend) {
      m.responses.insert(m.responses.begin(), waiting.begin(), waiting.end());
      appends_.send(std::move(m));
    } else if (waits) {
      waiting.push_back(std::move(m));
    } else {
      duties_.send(m);
    }
  }
}

bool StorageThreads::hasNewTermOrVote(const raft::Ready& rd) {
  if (!rd.hardState) return false;
  const raft::HardState before = std::exchange(told_, *rd.hardState);
  return told_.term != before.term || told_.vote != before.vote;
}

void StorageThreads::appendAll() {
  while (const auto work = appends_.recv()) {
    if (work->snapshot) {
      applies_.send({.snapshot = work->snapshot});
      caughtUp_.recv();
    }
    duties_.write(*work);
    deliver(work->responses);
  }
}

void StorageThreads::applyAll() {
  while (const auto work = applies_.recv()) {
    if (work->snapshot) {
      caughtUp_.send({});
      continue;
    }
    duties_.apply(work->entries);
    deliver(work->responses);
  }
}

// What a node says to itself comes in by its door, like everything else.
void StorageThreads::deliver(const std::vector<Message>& responses) {
  for (const Message& m : responses) {
    if (raft::isLocalMsgTarget(m.from) || m.from == m.to) {
      std::ignore = node_.step(csp::background(), m);
    } else {
      duties_.send(m);
    }
  }
}

}  // namespace node
