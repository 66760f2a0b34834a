// What to test: the user's options, the node's features, and the plan that follows from
// both. Tested by check_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftcheck {

/// Virtual time, or a duration, in milliseconds.
using Millis = std::int64_t;

/// A goal for an unfinished node. The protocol's reference page defines each one.
enum class Milestone {
  Store,
  Elections,
  Replication,
  Commit,
  Persistence,
  ExactlyOnce,
  Snapshots,
};

/// The names of the milestones, in the order of the enumerators.
inline constexpr std::array<std::string_view, 7> kMilestoneNames = {
    "store",       "elections",    "replication", "commit",
    "persistence", "exactly-once", "snapshots"};

/// Returns the milestone with this name, or nullopt if there is none.
std::optional<Milestone> milestoneNamed(std::string_view name);
/// Returns the milestone's name as `--until` spells it.
std::string_view nameOf(Milestone milestone);

/// The optional features of the protocol.
struct Features {
  bool persistence = false;
  bool exactlyOnce = false;
  bool snapshots = false;
  bool reset = false;

  bool operator==(const Features&) const = default;
};

/// The user's choices.
struct Options {
  /// Without a milestone, the features that the node declares are tested.
  std::optional<Milestone> until = {};
  /// The size of every cluster: 1, 3 or 5. With 0, the milestone and the seed decide.
  int nodes = 0;
  /// Tests the milestone's features even if the node does not declare them. The tutorial
  /// uses this to show why a feature is needed.
  bool assumesFeatures = false;
  /// Starts a new process for every run and restart, even if the node declares `reset`.
  /// A saved schedule has neither this option nor the next one.
  bool ignoresReset = false;
  /// Records state reports, but neither checks them nor chooses faults by them.
  bool ignoresState = false;

  bool operator==(const Options&) const = default;
};

/// Everything besides the seed that a run depends on. `prepare` computes it.
struct Plan {
  Options options = {};
  Features declared = {};
  Features tested = {};
  bool hasReports = false;  ///< Whether the node sent a state report while measured.
  Millis timeout = 5000;    ///< The election timeout, as the protocol measures it.
  /// The unit of all delays. It differs from `timeout` for a node whose first message
  /// does not wait for an election timeout.
  Millis pace = 5000;
  /// The types of message that only a leader sends; empty if the types do not tell. This
  /// field and the next two guide the schedules, and no rule depends on them.
  std::vector<std::string> leaderTypes = {};
  bool hasPreVote = false;
  int compactionEntries = 20;  ///< The requests after which a new cluster compacts.

  /// Returns whether the rules and faults of `milestone` are part of the test.
  bool reaches(Milestone milestone) const {
    return !options.until || *options.until >= milestone;
  }
};

/// Returns one sentence for each thing that the plan leaves untested.
std::vector<std::string> untested(const Plan& plan);

}  // namespace raftcheck
