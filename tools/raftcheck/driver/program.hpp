// The whole program as a function, so that a test program can link its own node.
#pragma once

#include <functional>
#include <memory>

#include "raftcheck/core/node.hpp"

namespace raftcheck {

/// Returns new nodes. Each cluster is used by one thread, but several clusters run at
/// once.
using MakeCluster = std::function<std::unique_ptr<Cluster>()>;

/// Runs raftcheck and returns its exit status. With `makeCluster`, the nodes are in this
/// process and the command line has no COMMAND. Call it once, before starting a thread.
int runProgram(int argc, const char* const* argv, MakeCluster makeCluster = {});

}  // namespace raftcheck
