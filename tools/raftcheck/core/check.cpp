#include "raftcheck/core/check.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "raftcheck/core/generators.hpp"
#include "raftcheck/core/measure.hpp"

namespace raftcheck {
namespace {

using base::text;
using core::Mode;
using core::World;

// One run in this many is run twice, and one in this many writes a long log.
constexpr std::uint64_t kRepeatedRunPeriod = 100;
constexpr std::uint64_t kLongLogPeriod = 100;
constexpr std::string_view kResetAdvice = " With `reset`, `init` must clear all state.";

// Returns what the milestone needs and the node lacks, or an empty string.
std::string chooseFeatures(Plan& plan) {
  const Features& declared = plan.declared;
  const std::optional<Milestone> until = plan.options.until;
  const Features needed = {.persistence = until >= Milestone::Persistence,
                           .exactlyOnce = until == Milestone::ExactlyOnce,
                           .snapshots = until == Milestone::Snapshots};
  const auto isTested = [&](bool Features::*feature, Milestone milestone) {
    return needed.*feature || (declared.*feature && plan.reaches(milestone));
  };
  plan.tested = {.persistence = isTested(&Features::persistence, Milestone::Persistence),
                 .exactlyOnce = isTested(&Features::exactlyOnce, Milestone::ExactlyOnce),
                 .snapshots = isTested(&Features::snapshots, Milestone::Snapshots)};
  if ((until == Milestone::Elections || until == Milestone::Replication) &&
      !plan.hasReports) {
    return "a `state` in each `done`";
  }
  if (plan.options.assumesFeatures) return {};
  if (needed.persistence && !declared.persistence) {
    return "\"persistence\" among the `features` of `init_ok`";
  }
  if ((needed.exactlyOnce && !declared.exactlyOnce) ||
      (needed.snapshots && !declared.snapshots)) {
    return text("\"", nameOf(*until), "\" among the `features` of `init_ok`");
  }
  return {};
}

struct Run {
  Outcome outcome;
  Recording recording;
};

Run finishRun(World& world, Mode mode) {
  Run run = {world.finish(), {}};
  if (mode.isRecorded) run.recording = world.recording();
  return run;
}

// A majority can make progress although its leader has given up on one follower, and an
// election would repair that. Each follower is therefore needed once by the same leader.
void requireEveryFollower(World& world, core::Dice& dice, int leader) {
  const core::NodeSet followers = core::allOf(world.size()) & ~core::only(leader);
  const core::NodeSet half = dice.someOf(followers, world.size() / 2);
  core::runEnding(world, Ending::Calm, half);
  core::runEnding(world, Ending::Calm, followers & ~half);
}

Run generate(Cluster& cluster, const Plan& plan, std::uint64_t seed, Mode mode) {
  core::Dice dice(seed);
  const bool isStore = plan.options.until == Milestone::Store;
  const bool isLong = plan.tested.snapshots && seed % kLongLogPeriod == 10;
  const int usualSize = isStore ? 1 : dice.chance(35) && !isLong ? 5 : 3;
  const int nodes = plan.options.nodes != 0 ? plan.options.nodes : usualSize;
  World world(cluster, plan,
              {.seed = seed, .nodes = nodes, .hasCopies = dice.chance(50) || isLong},
              mode);
  const core::NodeSet minority = dice.someOf(core::allOf(nodes), nodes / 2);
  const int kind = dice.below(100);
  // Each generator draws from its own sequence.
  const std::uint64_t faultSeed = seed ^ 0x5555'5555'0000'0000U;
  int leader = -1;
  if (isStore || isLong || kind < 4) {
    // Nodes that start together without faults show timeouts that are not random.
  } else if (kind < 30 || nodes == 1) {
    leader = core::injectRandomFaults(world, faultSeed);
  } else {
    leader = core::playSituations(world, faultSeed);
  }
  const bool hasMinority = isLong || (!isStore && dice.chance(40));
  if (!hasMinority && leader >= 0 && !core::isBasicRun(world) && dice.chance(80)) {
    requireEveryFollower(world, dice, leader);
  } else {
    core::runEnding(world, isLong ? Ending::LongLog : Ending::Calm,
                    hasMinority ? minority : 0);
  }
  if (plan.reaches(Milestone::Commit)) core::readThroughEveryNode(world, faultSeed + 1);
  return finishRun(world, mode);
}

Recording record(Cluster& cluster, const Plan& plan, const Schedule& schedule,
                 Mode mode) {
  mode.isRecorded = true;
  World world(cluster, plan, schedule, mode);
  for (const Event& event : schedule.events) world.execute(event);
  core::runEnding(world, schedule.ending, schedule.minority);
  return finishRun(world, mode).recording;
}

// Two lines that differ only in the order of their keys mean the same.
bool isSameJson(const std::string& one, const std::string& other) {
  if (one == other) return true;
  core::JsonDocument first;
  core::JsonDocument second;
  return first.parse(one).empty() && second.parse(other).empty() &&
         first.root().sortedText() == second.root().sortedText();
}

// Returns the part of `line` around its first difference from `other`.
std::string aroundDifference(std::string_view line, std::string_view other) {
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(line, other).in1 - line.begin());
  if (same <= 120) return core::excerpt(line, 160);
  return "..." + core::excerpt(line.substr(same - 60), 100);
}

// Returns the first output in which two runs of the same events differ.
std::optional<Failure> firstDifference(const Recording& one, const Recording& other) {
  for (std::size_t i = 0; i < std::min(one.steps.size(), other.steps.size()); ++i) {
    const RecordedStep& step = one.steps[i];
    const std::vector<std::string>& again = other.steps[i].output;
    const auto [first, second] = std::ranges::mismatch(step.output, again, isSameJson);
    if (first == step.output.end() && second == again.end()) continue;
    const std::string before = first == step.output.end() ? "nothing more" : *first;
    const std::string after = second == again.end() ? "nothing more" : *second;
    Failure failure = {Rule::Determinism,
                       text("n", step.node, " got the same inputs twice, but after `",
                            core::excerpt(step.received.type, 40), "` at ", step.time,
                            " ms it first wrote ", aroundDifference(before, after),
                            " and then ", aroundDifference(after, before)),
                       step.node, i};
    failure.schedule = one.schedule;
    std::vector<Event>& events = failure.schedule.events;
    const std::size_t kept = std::cmp_less(i, one.schedule.nodes)
                                 ? 0
                                 : static_cast<std::size_t>(step.event) + 1;
    if (kept <= events.size()) {
      events.resize(kept);
      failure.schedule.ending = Ending::None;
    }
    return failure;
  }
  return std::nullopt;
}

bool endsInAccident(const Recording& recording) {
  return recording.failure && recording.failure->isAccident;
}

// Repeats a run in fresh processes. If it differs, a third run tells whether the cause is
// the node's `reset` or its nondeterminism.
std::optional<Failure> findNondeterminism(Cluster& cluster, const Plan& plan,
                                          const Recording& original) {
  // A run that passed has its ending among its events.
  Schedule schedule = original.schedule;
  if (!original.failure) schedule.ending = Ending::None;
  const Recording fresh = replay(cluster, plan, schedule);
  if (endsInAccident(fresh)) return fresh.failure;
  std::optional<Failure> failure = firstDifference(original, fresh);
  if (!failure || !plan.declared.reset) return failure;
  if (auto again = firstDifference(fresh, replay(cluster, plan, schedule))) return again;
  failure->message += text(" in a new process.", kResetAdvice);
  return failure;
}

}  // namespace

Statistics& Statistics::operator+=(const Statistics& other) {
  runs += other.runs;
  steps += other.steps;
  crashes += other.crashes;
  requests += other.requests;
  results += other.results;
  undecided += other.undecided;
  return *this;
}

Preparation prepare(Cluster& cluster, const Options& options) {
  Preparation result = core::measure(cluster, options);
  if (result.failure) return result;
  Plan& plan = result.plan;
  if (const std::string missing = chooseFeatures(plan); !missing.empty()) {
    result.failure = {Rule::Declaration, text("The milestone `", nameOf(*options.until),
                                              "` needs ", missing, ".")};
    result.failure->schedule.options = options;
    return result;
  }
  if (plan.tested.snapshots) result.failure = core::measureCompaction(cluster, plan);
  if (result.failure) return result;
  // A broken rule is left to the seeds, whose failures are shrunk.
  const Recording run = generate(cluster, plan, 0, {.isRecorded = true}).recording;
  result.failure =
      endsInAccident(run) ? run.failure : findNondeterminism(cluster, plan, run);
  return result;
}

Outcome runSeed(Cluster& cluster, const Plan& plan, std::uint64_t seed) {
  const bool isRepeated = seed % kRepeatedRunPeriod == 0;
  Run run = generate(cluster, plan, seed, {.isRecorded = isRepeated});
  if (isRepeated && !run.outcome.failure) {
    run.outcome.failure = findNondeterminism(cluster, plan, run.recording);
  }
  return std::move(run.outcome);
}

Recording replay(Cluster& cluster, const Plan& plan, const Schedule& schedule) {
  return record(cluster, plan, schedule, {.isFresh = true});
}

Recording confirm(Cluster& cluster, const Plan& plan, const Failure& failure) {
  const Schedule& schedule = failure.schedule;
  if (failure.rule == Rule::Declaration) {
    return {.plan = plan, .schedule = schedule, .failure = failure};
  }
  Recording recording =
      record(cluster, plan, schedule,
             {.isFresh = true, .accident = failure.isAccident ? &failure : nullptr});
  std::optional<Failure> found;
  if (failure.isAccident || failure.rule == Rule::Determinism) {
    found = failure;
  } else if (!endsInAccident(recording)) {
    found = firstDifference(recording, replay(cluster, plan, schedule));
  }
  if (!found && !recording.failure && isProtocolError(failure.rule)) found = failure;
  if (!found && !recording.failure) {
    found = firstDifference(record(cluster, plan, schedule, {}), recording);
    if (found) found->message += text(" in a new process.", kResetAdvice);
  }
  if (!found && !recording.failure) {
    found = {Rule::Determinism,
             text("This failure did not happen again with the same inputs: ",
                  failure.message, plan.declared.reset ? kResetAdvice : "")};
    found->schedule = schedule;
  }
  if (!found) return recording;
  recording.schedule = found->schedule;
  if (found->rule == Rule::Determinism && found->node >= 0 &&
      found->step < recording.steps.size()) {
    recording.steps.resize(static_cast<std::size_t>(found->step) + 1);
  }
  recording.failure = std::move(found);
  return recording;
}

Verdict check(Cluster& cluster, const Options& options, std::uint64_t runs,
              std::uint64_t firstSeed) {
  auto [plan, failure] = prepare(cluster, options);
  Verdict verdict = {.plan = plan};
  for (std::uint64_t i = 0; i < runs && !failure; ++i) {
    Outcome outcome = runSeed(cluster, plan, firstSeed + i);
    verdict.statistics += outcome.statistics;
    failure = std::move(outcome.failure);
  }
  if (failure) verdict.failed = confirm(cluster, plan, shrink(cluster, plan, *failure));
  return verdict;
}

}  // namespace raftcheck
