// One step of one node: writes the input line, and reads and validates the output lines.
// Tested by protocol_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "raftcheck/core/node.hpp"
#include "raftcheck/core/protocol.hpp"

namespace raftcheck::core {

/// Runs the steps of a cluster's nodes, one at a time.
class Stepper {
 public:
  /// Every `init_ok` must list the `declared` features. If they are not yet known, the
  /// first `init_ok` sets them.
  Stepper(int nodes, std::optional<Features> declared)
      : nodes_(nodes), declared_(declared) {}

  /// Gives `input` to a node and reads up to its `done`. Returns the protocol error, if
  /// any. What the node wrote and printed is added to `recorded`, unless that is null.
  std::optional<Failure> run(Node& process, int node, const std::string& input,
                             bool isInit, RecordedStep* recorded);

  /// Returns the parsed lines of the last step.
  std::vector<Output>& outputs() { return outputs_; }
  /// Returns the features that the nodes declare.
  Features declared() const { return declared_.value_or(Features()); }

 private:
  std::string readOutputs(Node& process, int node, RecordedStep* recorded,
                          Failure& failure);
  std::string checkInitOk(bool isInit);

  int nodes_;
  std::optional<Features> declared_;
  JsonDocument document_;
  std::vector<Output> outputs_;
};

}  // namespace raftcheck::core
