// The clients, and the check of their history.
//
// A client has one request at a time and advances only after a result, so a new request
// goes to an idle client or to a new one. Tested by rules_test.cpp.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raftcheck/core/protocol.hpp"
#include "raftcheck/core/recording.hpp"

namespace raftcheck::core {

/// The result of checking a history.
struct HistoryVerdict {
  std::optional<Failure> failure = {};
  bool isUndecided = false;
};

/// All clients of one run. A call is named by its index in `calls()`.
class Clients {
 public:
  const std::vector<Call>& calls() const { return calls_; }
  /// Returns the call with this index.
  const Call& call(int index) const { return calls_[static_cast<std::size_t>(index)]; }

  /// Returns the call that the schedule names `origin`, or -1 if it has not started.
  int named(int origin) const;
  /// Returns the call that a reply refers to, or -1 if there is none.
  int find(int client, std::int64_t msgId) const;
  /// Counts a copy of the request `origin`, which may be new, and returns its call.
  int send(int origin, const Request& request, std::uint64_t step);
  /// Gives a reply to its client. Error 11 is counted only if `trustsRefusal` is true.
  /// Returns a failure if the reply cannot be right in any history.
  std::optional<Failure> receive(int index, const Output& reply, std::uint64_t step,
                                 bool trustsRefusal);

  /// Checks that the results so far are linearizable.
  HistoryVerdict check() const;

 private:
  std::vector<Call> calls_;
  std::map<int, int> byOrigin_;
  std::vector<std::vector<int>> byClient_;
  std::vector<int> idle_;
};

/// Returns a request in words, such as "write of 7 to key 2".
std::string describeRequest(const Request& request);

}  // namespace raftcheck::core
