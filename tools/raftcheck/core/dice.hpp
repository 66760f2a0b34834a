// Seeded choices, and sets of nodes.
//
// A seed must give the same run with every compiler. The choices therefore use integers
// only, and a caller never makes two choices in the arguments of one call, whose order of
// evaluation is unspecified.
#pragma once

#include <bit>
#include <cstdint>
#include <initializer_list>
#include <vector>

#include "base/random.hpp"

namespace raftcheck::core {

/// One bit for each node.
using NodeSet = unsigned;

/// Returns the set that holds only `node`.
constexpr NodeSet only(int node) {
  return 1U << static_cast<unsigned>(node);
}
/// Returns the set of all nodes of a cluster.
constexpr NodeSet allOf(int nodes) {
  return only(nodes) - 1;
}
/// Returns whether the set holds `node`.
constexpr bool contains(NodeSet set, int node) {
  return (set & only(node)) != 0;
}
/// Returns the nodes of a set in ascending order.
inline std::vector<int> membersOf(NodeSet set) {
  std::vector<int> members;
  for (; set != 0; set &= set - 1) members.push_back(std::countr_zero(set));
  return members;
}

/// A source of choices.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(base::Random(seed).next()) {}

  /// Returns a number from 0 to `limit` - 1, or 0 if `limit` is 0.
  int below(std::int64_t limit) {
    return static_cast<int>(random_.below(static_cast<std::uint32_t>(limit)));
  }
  /// Returns a number from `low` to `high`.
  int between(int low, int high) { return low + below(high - low + 1); }
  /// Returns true in `percent` of 100 cases.
  bool chance(int percent) { return below(100) < percent; }
  /// Returns one of the values.
  template <class T>
  T pick(std::initializer_list<T> values) {
    return values.begin()[below(std::ssize(values))];
  }
  /// Returns one element of a list, which must not be empty.
  int elementOf(const std::vector<int>& list) {
    return list[static_cast<std::size_t>(below(std::ssize(list)))];
  }
  /// Returns one node of a set, which must not be empty.
  int oneOf(NodeSet set) {
    for (int skipped = below(std::popcount(set)); skipped > 0; --skipped) set &= set - 1;
    return std::countr_zero(set);
  }
  /// Returns `count` nodes of a set, or the whole set if it is smaller.
  NodeSet someOf(NodeSet set, int count) {
    NodeSet chosen = 0;
    for (; count > 0 && chosen != set; --count) chosen |= only(oneOf(set & ~chosen));
    return chosen;
  }
  /// Returns the nodes of a set in a random order.
  std::vector<int> shuffled(NodeSet set) {
    std::vector<int> order;
    for (; set != 0; set &= ~only(order.back())) order.push_back(oneOf(set));
    return order;
  }

 private:
  base::Random random_;
};

}  // namespace raftcheck::core
