// Fills logs with entries whose loss a client can observe.
//
// A write hides the loss of all earlier writes to its key. The *chain* is therefore a
// series of compare-and-swaps of which each expects the value of the previous one. A node
// that misses one link rejects all later links, so one read through that node shows the
// damage. Tested by detection_test.cpp.
#pragma once

#include "raftcheck/core/script.hpp"

namespace raftcheck::core {

/// Sends `count` links to a node, and holds the messages of all but the last one. Returns
/// the last call.
int sendLinks(Script& script, int node, int count);

/// Lets `group` commit `count` links through `node`, at most `burst` at a time. Stops
/// early if the node no longer leads, or if its records shrink, which suggests a
/// compaction. In the latter case it returns the number of links, and otherwise 0.
int commitLinks(Script& script, int node, NodeSet group, int count, int burst);

}  // namespace raftcheck::core
