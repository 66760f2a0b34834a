// Races: each one brings the cluster to a critical moment, such as a compaction or a
// change of leader, and then orders the possible events at random. Unlike a situation, a
// race aims at no particular mistake. Tested by detection_test.cpp.
#pragma once

#include "raftcheck/core/script.hpp"

namespace raftcheck::core {

/// Plays one race. Returns false if the ending should follow at once, because a follower
/// has yet to catch up.
bool playRace(Script& script);

/// In some runs, fills the logs so that the nodes compact during whatever follows.
void approachCompaction(Script& script);

}  // namespace raftcheck::core
