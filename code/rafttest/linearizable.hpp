// A linearizability checker for histories of reads, writes and compare-and-swaps.
//
// Concurrent clients record when they sent each request and when the response arrived. A
// history is linearizable if its operations can be ordered so that each takes effect at
// one instant between its request and its response. The checker searches for such an
// order; if none exists, the store has returned a wrong result.
//
//   one  |--write blue--|
//   two        |--read blue--|   |--read nothing--|      invalid: blue was already read
//
// Keys are independent, so each key is checked separately, which keeps the search small.
//
// J. Wing and C. Gong, Testing and Verifying Concurrent Objects, 1993; G. Lowe, Testing
// for linearizability, 2017. Tested by rafttest/linearizable_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace rafttest {

/// A read, write or compare-and-swap of one key, as its client observed it.
struct Operation {
  static constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();

  bool isWrite = false;
  std::string key = {};
  /// The value that was written or read; nullopt means that the key is absent.
  std::optional<std::string> value = {};
  std::uint64_t call = 0;      ///< Request time, on a clock shared by all.
  std::uint64_t end = kNever;  ///< Response time; kNever if there was none.
  /// The value that a compare-and-swap expected. A swap that succeeded, or that has no
  /// response, is a write. A swap that found another value is a read without a `value`.
  std::optional<std::string> from = {};
};

/// The result of a search with a budget.
struct Linearizability {
  std::optional<std::string> contradiction = {};  ///< A key that has no valid order.
  bool isUndecided = false;  ///< The search of some other key exceeded the budget.
};

/// As findContradiction, but gives up on a key after visiting `maxStates` states.
Linearizability checkLinearizability(const std::vector<Operation>& history,
                                     std::size_t maxStates);

/// Returns a key whose operations are not linearizable, or nullopt if there is none. All
/// keys are initially absent.
std::optional<std::string> findContradiction(const std::vector<Operation>& history);

}  // namespace rafttest
