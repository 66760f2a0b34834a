// The search for a linearization. Tested by rafttest/linearizable_test.cpp.
#include "rafttest/linearizable.hpp"

#include <algorithm>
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

// Searches for a valid order of one key's operations, which it sorts by call time.
class Search {
 public:
  explicit Search(std::vector<Operation> operations) : all_(std::move(operations)) {
    std::ranges::sort(all_, {}, &Operation::call);
  }

  bool findsAnOrder() {
    std::vector<Place> open = {Place()};
    while (!open.empty()) {
      const Place place = std::move(open.back());
      open.pop_back();
      if (!seen_.insert(place).second) continue;
      if (isComplete(place)) return true;
      for (const std::size_t i : next(place)) {
        const Operation& operation = all_[i];
        if (!operation.isWrite && operation.value != place.value) continue;
        Place after = place;
        after.add(i);
        after.value = operation.value;
        open.push_back(std::move(after));
      }
    }
    return false;
  }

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
  std::set<Place> seen_;
};

}  // namespace

// An operation without a response matters only if it wrote a value that was read. The
// others are dropped, because a killed store leaves many and each enlarges the search.
std::optional<std::string> findContradiction(const std::vector<Operation>& history) {
  std::set<std::pair<std::string, Value>> read;
  for (const Operation& operation : history) {
    const bool isAnswered = operation.end != Operation::kNever;
    if (!operation.isWrite && isAnswered) read.emplace(operation.key, operation.value);
  }
  std::map<std::string, std::vector<Operation>> byKey;
  for (const Operation& operation : history) {
    const bool isAnswered = operation.end != Operation::kNever;
    const bool isRead =
        operation.isWrite && read.contains({operation.key, operation.value});
    if (isAnswered || isRead) byKey[operation.key].push_back(operation);
  }
  for (auto& [key, operations] : byKey) {
    if (!Search(std::move(operations)).findsAnOrder()) return key;
  }
  return std::nullopt;
}

}  // namespace rafttest
