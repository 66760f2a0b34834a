// A traced run: a random run with only the faults that etcd's specification can express.
//
// The specification models elections, replication, restarts, single-member changes, and a
// network that loses, delays and reorders messages. It models less than etcd implements.
// A traced run omits the following, so that every rejected trace indicates a bug:
//
//   duplicated messages, PreVote, CheckQuorum, leadership transfers, reads,
//   snapshots, joint changes; and a crash between the writes of one Ready
//
// Tested by sim/state_trace_test.cpp.
#pragma once

#include <cstdint>

#include "sim/state_trace.hpp"

namespace sim {

/// Runs `seed` under these restrictions until `lines` trace lines have been written.
void trace(std::uint64_t seed, std::size_t lines, const StateTrace::Paper& paper);

}  // namespace sim
