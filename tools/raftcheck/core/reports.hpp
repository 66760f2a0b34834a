// The rules on state reports.
//
// Every rule holds for any correct Raft, including one whose commit index falls, and a
// leader that late votes elected after later terms had begun. Tested by rules_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raftcheck/core/node.hpp"
#include "raftcheck/core/recording.hpp"

namespace raftcheck::core {

/// Checks each state report of a run against the earlier ones.
class Reports {
 public:
  explicit Reports(const Plan& plan);

  /// Records the report with which `node` ended a step. Returns the rule that it breaks.
  std::optional<Failure> add(int node, const State& state);
  /// Records that `node` crashed, or ended a step without a report.
  void interrupt(int node) { nodes_[static_cast<std::size_t>(node)].isCurrent = false; }

  /// Returns the node's last report, or a follower's empty state if there was none.
  const State& last(int node) const {
    return nodes_[static_cast<std::size_t>(node)].state;
  }
  /// Returns whether the node's last step had a report.
  bool isCurrent(int node) const {
    return nodes_[static_cast<std::size_t>(node)].isCurrent;
  }

 private:
  struct Latest {
    State state = {};
    bool isCurrent = false;
  };
  struct Leader {
    int node = 0;
    State state = {};
  };
  // An entry's term, and the report with the lowest term that called it committed.
  struct Committed {
    std::int64_t term = 0;
    int node = 0;
    std::int64_t nodeTerm = 0;
  };
  // The term of the entry before a certain one, and the first node that reported it.
  struct Predecessor {
    std::int64_t term = 0;
    int node = 0;
  };

  std::optional<Failure> checkLeader(int node, const State& state);
  std::optional<Failure> checkLog(int node, const State& state, const Latest& before);
  std::optional<Failure> checkCommit(int node, const State& state);

  bool checksLogs_;
  bool checksCommit_;
  std::array<Latest, kMaxNodes> nodes_;
  std::map<std::int64_t, Leader> leaders_;
  std::map<std::int64_t, Committed> committed_;  // By index.
  std::map<std::pair<std::int64_t, std::int64_t>, Predecessor> predecessors_;
};

/// Returns a log's terms in the form "[1 1 2]" or "[(snapshot to index 20) 2]". A long
/// log shows only its end.
std::string describeLog(const State& state);

}  // namespace raftcheck::core
