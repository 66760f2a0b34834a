// Clients: records the clients' requests and responses, and checks linearizability.
//
// Searching for a valid order of all requests is slow when many are concurrent. Here,
// however, no value is written twice, so each read identifies the write that it observed.
// It is then enough to compute the interval during which each value must have been
// current: no two intervals may overlap. P. Gibbons and E. Korach, Testing Shared
// Memories, 1997.
//
// Tested by sim/process_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "rafttest/linearizable.hpp"

namespace sim {

/// The history of reads and writes, in the order in which clients sent them.
class Clients {
 public:
  /// Records a new request, and returns its number.
  std::size_t ask(rafttest::Operation request) {
    history_.push_back(std::move(request));
    return history_.size() - 1;
  }

  /// Records that the client received the response to `request` at time `now`.
  void tell(std::size_t request, std::uint64_t now) { history_[request].end = now; }
  void tell(std::size_t request, std::optional<std::string> value, std::uint64_t now) {
    history_[request].value = std::move(value);
    tell(request, now);
  }

  /// Returns a key whose history is not linearizable, if there is such a key. Every write
  /// must have a unique value.
  std::optional<std::string> contradiction() const;

 private:
  std::vector<rafttest::Operation> history_;
};

}  // namespace sim
