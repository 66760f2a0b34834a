// Learns a node's features and timing from runs without faults. Tested by check_test.cpp.
#pragma once

#include "raftcheck/core/check.hpp"

namespace raftcheck::core {

/// Returns the plan for testing the node, or the protocol error that prevented it.
Preparation measure(Cluster& cluster, const Options& options);

/// Sets `plan.compactionEntries` if the node's records shrink. Returns only an accident,
/// because other failures are left to the seeds.
std::optional<Failure> measureCompaction(Cluster& cluster, Plan& plan);

}  // namespace raftcheck::core
