// Nodes that are child processes, and the diagnosis of their accidents: a command that
// cannot start, an exit, a hang, a missing flush and endless output.
// Tested by tools/book/tests/raftcheck/test_accidents.py.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "raftcheck/core/node.hpp"

namespace raftcheck {

/// Returns a cluster that starts `command` for each node when the node is first used. A
/// step may take `timeout` of real time. The guardian must be running.
std::unique_ptr<Cluster> newProcessCluster(const std::vector<std::string>& command,
                                           std::chrono::seconds timeout);

}  // namespace raftcheck
