// The entry points of raftcheck's core.
//
// A test has four parts: `prepare` once, `runSeed` for each seed, and for the lowest seed
// that fails, `shrink` and then `confirm`. `check` does all four on one thread.
//
// Each result depends only on the arguments and on the nodes' outputs. Threads may call
// these functions at the same time if each has its own Cluster. Tested by check_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "raftcheck/core/failure.hpp"
#include "raftcheck/core/node.hpp"
#include "raftcheck/core/plan.hpp"
#include "raftcheck/core/recording.hpp"
#include "raftcheck/core/schedule.hpp"

namespace raftcheck {

/// The result of `prepare`. After a failure, no seeds need to run.
struct Preparation {
  Plan plan = {};
  std::optional<Failure> failure = {};
};

/// Reads the node's features, measures its election timeout, and checks that the node is
/// deterministic and declares what the milestone needs.
Preparation prepare(Cluster& cluster, const Options& options);

/// What one or more runs did.
struct Statistics {
  std::uint64_t runs = 0;
  std::uint64_t steps = 0;
  std::uint64_t crashes = 0;
  std::uint64_t requests = 0;
  std::uint64_t results = 0;
  std::uint64_t undecided = 0;  ///< Histories that were too hard to check; they pass.

  Statistics& operator+=(const Statistics& other);
  bool operator==(const Statistics&) const = default;
};

/// The result of `runSeed`.
struct Outcome {
  Statistics statistics = {};
  std::optional<Failure> failure = {};
};

/// Generates and runs the schedule of one seed. The default test uses seeds 1 to 1,000.
Outcome runSeed(Cluster& cluster, const Plan& plan, std::uint64_t seed);

/// Is called before each replay with the number of events that remain. It returns false
/// to stop shrinking.
using ShrinkProgress = std::function<bool(std::size_t events)>;

/// Returns a failure of the same rule with as few events as a bounded search finds.
Failure shrink(Cluster& cluster, const Plan& plan, Failure failure,
               const ShrinkProgress& progress = {});

/// Runs a schedule in fresh processes and records it. The node may have changed since the
/// schedule was saved, so `plan` should come from `prepare(cluster, schedule.options)`.
Recording replay(Cluster& cluster, const Plan& plan, const Schedule& schedule);

/// Replays a failure twice in fresh processes. The result always has a failure: the given
/// one, or Rule::Determinism if the node does not repeat its outputs. It also accepts
/// failures from `prepare`, and accidents, which it replays only up to the last step.
Recording confirm(Cluster& cluster, const Plan& plan, const Failure& failure);

/// The result of `check`.
struct Verdict {
  Plan plan = {};
  Statistics statistics = {};
  std::optional<Recording> failed = {};  ///< The shrunk and confirmed failure, if any.
};

/// Tests `runs` seeds, starting at `firstSeed`, and stops at the first failure.
Verdict check(Cluster& cluster, const Options& options, std::uint64_t runs,
              std::uint64_t firstSeed = 1);

}  // namespace raftcheck
