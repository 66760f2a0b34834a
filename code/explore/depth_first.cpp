// Tested by explore/explore_test.cpp.
#include "explore/depth_first.hpp"

#include "base/check.hpp"

namespace explore {
namespace {

constexpr std::uint64_t kLeft = 15;  // mask for the low four bits of an entry

}  // namespace

std::uint64_t& Known::placeOf(std::uint64_t past) {
  std::size_t place = (past >> 8U) & (table_.size() - 1);
  while (table_[place] != 0 && (table_[place] | kLeft) != (past | kLeft)) {
    place = (place + 1) & (table_.size() - 1);
  }
  return table_[place];
}

bool Known::has(std::uint64_t past, int left) {
  std::uint64_t& place = placeOf(past);
  const auto now = static_cast<std::uint64_t>(left) + 1;
  if ((place & kLeft) >= now) return true;
  if (place == 0) ++count_;
  place = (past & ~kLeft) | now;
  return false;
}

void Known::grow() {
  if (table_.size() / 2 > count_ + kMostForks) return;
  std::vector<std::uint64_t> old(table_.empty() ? std::size_t{1} << 18U
                                                : table_.size() * 2);
  old.swap(table_);
  for (const std::uint64_t entry : old) {
    if (entry != 0) placeOf(entry) = entry;
  }
}

DepthFirst::DepthFirst(int preemptions) : preemptions_(preemptions) {
  path_.reserve(kMostForks);  // a run must not allocate here
  known_.grow();
}

int DepthFirst::choose(const Fork& fork) {
  if (depth_ == path_.size()) {
    if (known_.has(fork.past, preemptions_ - spent_)) return kEnough;
    RAFT_CHECK(path_.size() < kMostForks, "a run has fewer than kMostForks decisions");
    path_.push_back({.way = 0,
                     .ways = static_cast<std::uint8_t>(fork.ways),
                     .expected = static_cast<std::uint8_t>(fork.expected),
                     .spent = static_cast<std::uint8_t>(spent_)});
  }
  const Step& step = path_[depth_++];
  RAFT_CHECK(step.ways == fork.ways, "the same schedule leads to the same decisions");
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

std::vector<int> DepthFirst::ways() const {
  std::vector<int> ways;
  for (const Step& step : path_) ways.push_back(step.way);
  return ways;
}

}  // namespace explore
