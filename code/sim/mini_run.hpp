// Generates, replays and shrinks runs of a MiniCluster.
//
// Tested by sim/mini_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/mini_cluster.hpp"

namespace sim::mini {

/// The number of seeds that search() tries.
inline constexpr std::uint64_t kMaxSeeds = 16;

/// Selects the kinds of fault that a generated run may contain.
enum class Faults : std::uint8_t {
  All,    ///< Every run has every kind of fault.
  Swarm,  ///< Each seed disables a random subset of the kinds.
};

/// Returns the events that `seed` selects. Many of them will turn out to be impossible.
std::vector<Op> generate(std::uint64_t seed, Faults faults = Faults::Swarm);

/// The result of executing a list of events.
struct Run {
  std::vector<Op> ops;            ///< The events that were executed, up to the violation.
  std::string violation;          ///< The first violation of an invariant, or "".
  Index committed = 0;            ///< The number of entries that `ops` committed.
  bool hasLivenessPhase = false;  ///< The run went on without faults after `ops`.

  /// Returns the two letters that name the violated invariant, or "".
  std::string invariant() const { return violation.substr(0, 2); }
};

/// Executes the possible events of `ops` on a new cluster. If no invariant is violated
/// and `checksLiveness` is set, the run continues without faults.
Run execute(Bug bug, const std::vector<Op>& ops, bool checksLiveness = true);

/// A failing run, and the shorter runs that shrinking found.
struct Failure {
  std::uint64_t seed = 0;
  std::vector<Run> runs;    ///< The seed's run first, and the shortest run last.
  std::size_t replays = 0;  ///< The number of runs that shrinking tried.
};

/// Runs the seeds from 1 to kMaxSeeds, and shrinks the first run that fails, if any.
std::optional<Failure> search(Bug bug);

/// Describes each event of `run`, which execute() must have returned for the same `bug`.
/// One more line marks the liveness phase, if there is one.
std::vector<std::string> describe(Bug bug, const Run& run);

}  // namespace sim::mini
