// Sends the ReadConfirmer's numbered heartbeats, and counts their acknowledgements.
// Tested by server/driver/confirmer_test.cpp.
#include "server/driver/confirmer.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "base/text.hpp"

namespace server {
namespace {

using raftpb::MessageType;

constexpr std::string_view kMark = "still there? ";  // longer than the node's contexts
constexpr std::size_t kMostWaiting = 4096;           // max. unconfirmed reads

}  // namespace

void ReadConfirmer::open(raft::Term term, raft::Index commit,
                         raft::quorum::MajorityConfig voters) {
  const csp::MutexLock lock(lock_);
  if (std::exchange(term_, term) != term) {
    answered_.clear();
    waiting_.clear();  // another leader may have committed more in between
  }
  commit_ = commit;
  voters_ = std::move(voters);
  isOpen_ = voters_.contains(id_);
}

void ReadConfirmer::commit(raft::Index commit) {
  const csp::MutexLock lock(lock_);
  commit_ = commit;
}

void ReadConfirmer::close() {
  const csp::MutexLock lock(lock_);
  isOpen_ = false;
}

bool ReadConfirmer::isOpen() const {
  const csp::MutexLock lock(lock_);
  return isOpen_;
}

bool ReadConfirmer::ask(Confirmed confirmed) {
  const csp::MutexLock lock(lock_);
  return askLocked(std::move(confirmed));
}

bool ReadConfirmer::askLocked(Confirmed confirmed) {
  if (!isOpen_) return false;
  if (waiting_.size() == kMostWaiting) waiting_.pop_front();
  waiting_.push_back({++asked_, commit_, std::move(confirmed)});
  raftpb::Message m{.type = MessageType::MsgHeartbeat, .from = id_, .term = term_};
  m.context = base::text(kMark, asked_);
  for (const raft::NodeId voter : voters_) {
    m.to = voter;
    if (voter != id_) send_(m);
  }
  confirm(id_, asked_);
  return true;
}

// An acknowledgement of one heartbeat also confirms all reads that began before it.
void ReadConfirmer::confirm(raft::NodeId by, std::uint64_t number) {
  answered_[by] = std::max(answered_[by], number);
  const std::uint64_t byMost = voters_.committedIndex([this](raft::NodeId voter) {
    lock_.assumeHeld();
    return std::optional(answered_[voter]);
  });
  for (; !waiting_.empty() && waiting_.front().number <= byMost; waiting_.pop_front()) {
    waiting_.front().confirmed(waiting_.front().index);
  }
}

bool ReadConfirmer::take(const raftpb::Message& m) {
  const std::string_view context = m.context.view();
  if (m.type == MessageType::MsgHeartbeatResp && context.starts_with(kMark)) {
    std::uint64_t number = 0;
    std::from_chars(context.data() + kMark.size(), context.data() + context.size(),
                    number);
    const csp::MutexLock lock(lock_);
    if (m.term == term_ && number <= asked_ && voters_.contains(m.from)) {
      confirm(m.from, number);
    }
    return true;
  }
  if (m.type != MessageType::MsgReadIndex) return false;
  const csp::MutexLock lock(lock_);
  return askLocked([this, to = m.from, question = m.entries](raft::Index index) {
    lock_.assumeHeld();
    send_({.type = MessageType::MsgReadIndexResp,
           .to = to,
           .from = id_,
           .term = term_,
           .index = index,
           .entries = question});
  });
}

}  // namespace server
