// The parts of a run. Each function drives a world that has already started.
//
// A run has a phase of faults, which is either random or a series of directed situations.
// Then faults stop for a majority, which must make progress. Finally each node gets a
// chance to lead and to answer reads, which shows damage that is still hidden in its
// state.
#pragma once

#include <cstdint>

#include "raftcheck/core/dice.hpp"
#include "raftcheck/core/world.hpp"

namespace raftcheck::core {

/// How many election timeouts the protocol allows for progress.
inline constexpr int kMaxTimeouts = 300;

/// Returns whether the run omits races, noise and further endings. The tutorial's checks
/// use the first seeds of the early milestones, which must stay quick, and must keep
/// finding the tutorial's wrong versions.
inline bool isBasicRun(const World& world) {
  constexpr std::uint64_t kMaxBasicSeed = 300;
  const bool isEarly = !world.plan().reaches(Milestone::Snapshots);
  return world.size() == 1 || !world.plan().reaches(Milestone::Elections) ||
         (isEarly && world.schedule().seed <= kMaxBasicSeed);
}

/// Lets time pass with a random mix of loss, delay, partitions, crashes and requests.
/// Returns the node that seems to have been elected last.
int injectRandomFaults(World& world, std::uint64_t seed);

/// Plays situations that random faults rarely produce, with random variations.
/// Returns the node that seems to have been elected last.
int playSituations(World& world, std::uint64_t seed);

/// Runs an ending, and fails the run if its rule is not met within `timeouts` election
/// timeouts. It depends only on the world's state, so a replay can generate it again.
void runEnding(World& world, Ending ending, NodeSet minority,
               int timeouts = kMaxTimeouts);

/// Tries to elect each node in turn, and reads the keys through it.
void readThroughEveryNode(World& world, std::uint64_t seed);

}  // namespace raftcheck::core
