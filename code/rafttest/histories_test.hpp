// Short ways to write down a history, and the example that the chapter's figures show.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "rafttest/linearizable.hpp"

namespace rafttest::test {

using History = std::vector<Operation>;

/// The response time of an operation whose outcome is unknown.
inline constexpr std::uint64_t kNever = Operation::kNever;

/// The result of reading a missing key. A put of this value deletes the key.
inline constexpr std::nullopt_t kAbsent = std::nullopt;

/// Returns a write of `value` that was called at time `call` and returned at time `end`.
inline Operation put(std::optional<std::string> value, std::uint64_t call,
                     std::uint64_t end, std::string key = "x") {
  return {true, std::move(key), std::move(value), call, end};
}

/// Returns a read that was called at time `call` and returned `value` at time `end`.
inline Operation get(std::optional<std::string> value, std::uint64_t call,
                     std::uint64_t end, std::string key = "x") {
  return {false, std::move(key), std::move(value), call, end};
}

inline bool isLinearizable(const History& history) {
  return !findContradiction(history);
}

/// Returns the operations A to E, sorted by call time. They have exactly one
/// linearization, and none if `isLate` moves the read E behind the read D.
inline History example(bool isLate) {
  const std::uint64_t delay = isLate ? 15 : 0;
  return {put("blue", 3, 18), put("red", 9, 23), put("green", 11, kNever),
          get("green", 25, 40), get("blue", 27 + delay, 41 + delay)};
}

/// Returns `count` writes of distinct values that last `duration` each and start 2 apart,
/// followed by a read that no order can explain, so that the search visits every state.
inline History writesAndAWrongRead(std::uint64_t count, std::uint64_t duration) {
  History history;
  for (std::uint64_t i = 0; i < count; ++i) {
    history.push_back(put(std::to_string(i), 2 * i, 2 * i + duration));
  }
  const std::uint64_t later = 2 * count + duration;
  history.push_back(get("never written", later, later + 1));
  return history;
}

}  // namespace rafttest::test
