// Heartbeats with a number. Tested by server/confirmer_test.cpp.
#include "server/confirmer.hpp"

#include <algorithm>
#include <charconv>
#include <mutex>
#include <string_view>

#include "base/text.hpp"

namespace server {
namespace {

using raftpb::MessageType;

constexpr std::string_view kMark = "still there? ";  // longer than any that a node asks
constexpr std::size_t kMostWaiting = 4096;           // while nobody answers

}  // namespace

// All that is committed was written with an earlier Ready: it had to be sent, and a
// leader writes what it sends before it goes on.
std::optional<std::pair<raft::Ready, raft::Ready>> committedFirst(const raft::Ready& rd,
                                                                  raft::Term term) {
  const raftpb::Entries& committed = rd.committedEntries;
  const bool isPlain = std::ranges::all_of(committed, [](const raftpb::Entry& entry) {
    return entry.type == raftpb::EntryType::EntryNormal;
  });
  const bool isAll = !rd.hardState || (rd.hardState->term == term && !committed.empty() &&
                                       committed.back().index == rd.hardState->commit);
  if (rd.softState || rd.snapshot || !isPlain || !isAll) return std::nullopt;
  return std::pair(raft::Ready{.hardState = rd.hardState, .committedEntries = committed},
                   raft::Ready{.entries = rd.entries, .messages = rd.messages});
}

void Confirmer::open(raft::Term term, raft::Index commit,
                     raft::quorum::MajorityConfig voters) {
  const std::lock_guard lock(lock_);
  if (std::exchange(term_, term) != term) {
    answered_.clear();
    waiting_.clear();  // others may have committed more in between
  }
  commit_ = commit;
  voters_ = std::move(voters);
  isOpen_ = voters_.contains(id_);
}

void Confirmer::commit(raft::Index commit) {
  const std::lock_guard lock(lock_);
  commit_ = commit;
}

void Confirmer::close() {
  const std::lock_guard lock(lock_);
  isOpen_ = false;
}

bool Confirmer::isOpen() const {
  const std::lock_guard lock(lock_);
  return isOpen_;
}

bool Confirmer::ask(Confirmed confirmed) {
  const std::lock_guard lock(lock_);
  return askLocked(std::move(confirmed));
}

bool Confirmer::askLocked(Confirmed confirmed) {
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

// Whoever answers a question followed us when all earlier ones had been asked, too.
void Confirmer::confirm(raft::NodeId by, std::uint64_t number) {
  answered_[by] = std::max(answered_[by], number);
  const std::uint64_t byMost = voters_.committedIndex(
      [this](raft::NodeId voter) { return std::optional(answered_[voter]); });
  for (; !waiting_.empty() && waiting_.front().number <= byMost; waiting_.pop_front()) {
    waiting_.front().confirmed(waiting_.front().index);
  }
}

bool Confirmer::take(const raftpb::Message& m) {
  const std::string_view context = m.context.view();
  if (m.type == MessageType::MsgHeartbeatResp && context.starts_with(kMark)) {
    std::uint64_t number = 0;
    std::from_chars(context.data() + kMark.size(), context.data() + context.size(),
                    number);
    const std::lock_guard lock(lock_);
    if (m.term == term_ && number <= asked_ && voters_.contains(m.from)) {
      confirm(m.from, number);
    }
    return true;
  }
  if (m.type != MessageType::MsgReadIndex) return false;
  const std::lock_guard lock(lock_);
  return askLocked([this, to = m.from, question = m.entries](raft::Index index) {
    send_({.type = MessageType::MsgReadIndexResp,
           .to = to,
           .from = id_,
           .term = term_,
           .index = index,
           .entries = question});
  });
}

}  // namespace server
