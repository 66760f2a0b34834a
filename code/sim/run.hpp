// A run: the cluster that a seed selects, its events, and its outcome.
//
// The first phase injects faults and checks the safety invariants. The second phase has
// no faults and checks liveness, because a cluster that never responds would satisfy
// every safety invariant.
//
// Tested by sim/sim_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/cluster.hpp"

namespace sim {

/// The result of a run.
struct Outcome {
  std::string complaint = {};  ///< The violated invariant, or "" if there is none.
  std::vector<Op> ops = {};  ///< The events up to the violation or the end of the faults.
  std::size_t events = 0;    ///< The number of events executed, including all branches.
  Sights sights = {};
  std::uint64_t committed = 0;  ///< The highest commit index.
  std::ptrdiff_t worst = 0;     ///< The number of events before the nodes disagreed most.
};

/// A callback that receives each event before it is executed, because a failed assertion
/// in the core ends the process. kAnew means that a new run begins and replaces all
/// earlier events.
using Hear = std::function<void(const Op& op)>;
/// Marks the start of a new run. No real tick has node 0.
inline constexpr Op kAnew = {};

/// Runs `seed` for `events` events, and then without faults. Half of the events are spent
/// on branches, with other random choices, from the point where the nodes disagreed most.
Outcome play(std::uint64_t seed, std::size_t events, const Hear& hear = {});

/// Returns the cluster configuration that `seed` selects.
Shape shapeOf(std::uint64_t seed);

/// Returns the configuration closest to `shape` that a scenario file can express.
Shape sayable(Shape shape);

/// Executes `ops`, skipping events that are no longer possible. If `recovers` is set,
/// then continues without faults.
Outcome replay(const Shape& shape, const std::vector<Op>& ops, bool recovers,
               Scribe* scribe = nullptr);

/// Removes events for as long as the remaining list still `fails`. Also replaces power
/// cuts with plain crashes where possible, because a scenario file cannot express a power
/// cut.
std::vector<Op> shrink(std::vector<Op> ops,
                       const std::function<bool(const std::vector<Op>&)>& fails);

}  // namespace sim
