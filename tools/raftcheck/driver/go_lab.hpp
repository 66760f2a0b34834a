// --go-lab: builds a node from a threaded Go Raft that has the interface of MIT's lab
// 6.5840. golab/builder does the work, and golab/node speaks the protocol.
// Tested by tools/book/tests/raftcheck/test_go_lab.py.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "raftcheck/core/node.hpp"
#include "raftcheck/core/plan.hpp"
#include "raftcheck/core/recording.hpp"
#include "raftcheck/driver/files.hpp"

namespace raftcheck {

/// Builds the node, and returns a path that is valid in this process and its children. On
/// failure, sets `error`. Call it before starting the guardian or a thread.
std::string buildGoLab(const std::string& directory, const Options& options,
                       std::string& error);

/// Returns a cluster of such nodes. The guardian must be running.
std::unique_ptr<Cluster> newGoLabCluster(const std::string& program,
                                         std::chrono::seconds timeout);

/// Restates a recording's failure for a learner who did not write the protocol's code.
void adaptToGoLab(Recording& recording);

/// Like `untested`, for a learner who declares no features.
std::vector<std::string> untestedInGoLab(Plan plan);

/// Adds the node to a failure's files, for use in a debugger, or sets their `error`.
void saveGoLabNode(const std::string& program, FailureFiles& files);

}  // namespace raftcheck
