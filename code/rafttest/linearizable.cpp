// The search for a linearization. Tested by rafttest/linearizable_test.cpp.
#include "rafttest/linearizable.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

namespace rafttest {
namespace {

using Value = std::optional<std::string>;

// A state of the search: the operations before `first` and those in `behind` have been
// ordered, and the key has `value`. The rest of the search depends only on these fields.
struct Place {
  std::size_t first = 0;
  std::set<std::size_t> behind = {};
  Value value = {};

  bool operator<(const Place& other) const {
    return std::tie(first, behind, value) <
           std::tie(other.first, other.behind, other.value);
  }

  bool has(std::size_t i) const { return i < first || behind.contains(i); }
  void add(std::size_t i) {
    behind.insert(i);
    while (behind.erase(first) > 0) ++first;
  }
};

// Returns whether `operation` can take effect while the key has `value`.
bool isLegal(const Operation& operation, const Value& value) {
  if (!operation.from) return operation.isWrite || operation.value == value;
  if (operation.isWrite) return value == operation.from;
  return value && value != operation.from;
}

// Searches for a valid order of one key's operations, which it sorts by call time.
class Search {
 public:
  Search(std::vector<Operation> operations, std::size_t maxStates)
      : all_(std::move(operations)), maxStates_(maxStates) {
    std::ranges::sort(all_, {}, &Operation::call);
  }

  bool findsAnOrder() {
    std::vector<Place> open = {Place()};
    while (!open.empty() && !isOverBudget()) {
      const Place place = std::move(open.back());
      open.pop_back();
      if (!seen_.insert(place).second) continue;
      if (isComplete(place)) return true;
      for (const std::size_t i : next(place)) {
        const Operation& operation = all_[i];
        if (!isLegal(operation, place.value)) continue;
        Place after = place;
        after.add(i);
        if (operation.isWrite) after.value = operation.value;
        open.push_back(std::move(after));
      }
    }
    return false;
  }

  bool isOverBudget() const { return seen_.size() > maxStates_; }

 private:
  // Returns the candidates for the next operation: those that were called no later than
  // the earliest response among the remaining operations.
  std::vector<std::size_t> next(const Place& place) const {
    std::vector<std::size_t> found;
    std::uint64_t end = Operation::kNever;
    for (std::size_t i = place.first; i < all_.size() && all_[i].call <= end; ++i) {
      if (place.has(i)) continue;
      found.push_back(i);
      end = std::min(end, all_[i].end);
    }
    return found;
  }

  // An operation without a response may never have taken effect, so it may be left out.
  bool isComplete(const Place& place) const {
    for (std::size_t i = place.first; i < all_.size(); ++i) {
      if (!place.has(i) && all_[i].end != Operation::kNever) return false;
    }
    return true;
  }

  std::vector<Operation> all_;
  std::size_t maxStates_;
  std::set<Place> seen_;
};

// Groups the operations by key. An operation without a response matters only if it wrote
// a value that another operation may have observed. The others are dropped, because a
// killed store leaves many and each enlarges the search.
std::map<std::string, std::vector<Operation>> pruneAndPartition(
    const std::vector<Operation>& history) {
  std::set<std::pair<std::string, Value>> read;
  std::set<std::string> hasFailedSwap;  // any value of the key may explain that failure
  for (const Operation& operation : history) {
    const bool isAnsweredRead = !operation.isWrite && operation.end != Operation::kNever;
    if (operation.isWrite && operation.from) read.emplace(operation.key, operation.from);
    if (isAnsweredRead && !operation.from) read.emplace(operation.key, operation.value);
    if (isAnsweredRead && operation.from) hasFailedSwap.insert(operation.key);
  }
  std::map<std::string, std::vector<Operation>> byKey;
  for (const Operation& operation : history) {
    const bool isAnswered = operation.end != Operation::kNever;
    const bool isObserved = read.contains({operation.key, operation.value}) ||
                            hasFailedSwap.contains(operation.key);
    const bool isRead = operation.isWrite && isObserved;
    if (isAnswered || isRead) byKey[operation.key].push_back(operation);
  }
  return byKey;
}

}  // namespace

Linearizability checkLinearizability(const std::vector<Operation>& history,
                                     std::size_t maxStates) {
  bool isUndecided = false;
  for (auto& [key, operations] : pruneAndPartition(history)) {
    Search search(std::move(operations), maxStates);
    if (search.findsAnOrder()) continue;
    if (!search.isOverBudget()) return {key, isUndecided};
    isUndecided = true;
  }
  return {std::nullopt, isUndecided};
}

std::optional<std::string> findContradiction(const std::vector<Operation>& history) {
  constexpr std::size_t kUnlimited = std::numeric_limits<std::size_t>::max();
  return rafttest::checkLinearizability(history, kUnlimited).contradiction;
}

}  // namespace rafttest
