// Tested by explore/explore_test.cpp.
#include "explore/depth_first.hpp"

#include "base/check.hpp"

namespace explore {
namespace {

constexpr std::uint64_t kPreemptionsMask = 15;  // the low four bits of an entry

}  // namespace

std::uint64_t& VisitedStates::slotFor(std::uint64_t stateHash) {
  std::size_t slot = (stateHash >> 8U) & (table_.size() - 1);
  while (table_[slot] != 0 &&
         (table_[slot] | kPreemptionsMask) != (stateHash | kPreemptionsMask)) {
    slot = (slot + 1) & (table_.size() - 1);
  }
  return table_[slot];
}

bool VisitedStates::has(std::uint64_t stateHash, int left) {
  std::uint64_t& slot = slotFor(stateHash);
  const auto now = static_cast<std::uint64_t>(left) + 1;
  if ((slot & kPreemptionsMask) >= now) return true;
  if (slot == 0) ++count_;
  slot = (stateHash & ~kPreemptionsMask) | now;
  return false;
}

void VisitedStates::grow() {
  if (table_.size() / 2 > count_ + kMaxDecisions) return;
  std::vector<std::uint64_t> old(table_.empty() ? std::size_t{1} << 18U
                                                : table_.size() * 2);
  old.swap(table_);
  for (const std::uint64_t entry : old) {
    if (entry != 0) slotFor(entry) = entry;
  }
}

DepthFirst::DepthFirst(int preemptions) : preemptions_(preemptions) {
  path_.reserve(kMaxDecisions);  // a run must not allocate here
  known_.grow();
}

int DepthFirst::choose(const Decision& decision) {
  if (depth_ == path_.size()) {
    if (known_.has(decision.past, preemptions_ - spent_)) return kAbandon;
    RAFT_CHECK(path_.size() < kMaxDecisions,
               "a run has fewer than kMaxDecisions decisions");
    path_.push_back({.way = 0,
                     .ways = static_cast<std::uint8_t>(decision.ways),
                     .expected = static_cast<std::uint8_t>(decision.expected),
                     .spent = static_cast<std::uint8_t>(spent_)});
  }
  const Step& step = path_[depth_++];
  RAFT_CHECK(step.ways == decision.ways, "the same schedule leads to the same decisions");
  if (step.way >= step.expected) ++spent_;
  return step.way;
}

bool DepthFirst::next() {
  known_.grow();
  depth_ = 0;
  spent_ = 0;
  while (!path_.empty()) {
    Step& last = path_.back();
    ++last.way;
    const int cost = last.way >= last.expected ? 1 : 0;
    if (last.way < last.ways && last.spent + cost <= preemptions_) return true;
    path_.pop_back();
  }
  return false;
}

}  // namespace explore
