// Shrinks a failed run: deletes events, and simplifies those that remain, for as long as
// the same rule fails. Tested by detection_test.cpp.
#include "sim/shrink.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "raftcheck/core/check.hpp"
#include "raftcheck/core/generators.hpp"

namespace raftcheck {
namespace {

using Events = std::vector<Event>;

// The budget is counted in steps, not in seconds, so the result is the same everywhere.
constexpr std::uint64_t kMaxShrinkSteps = 200'000;
constexpr std::uint64_t kStepsPerProcessStart = 50;
// A run with a long log has slow steps, and would use up any budget, because it cannot
// become shorter than one compaction.
constexpr std::size_t kMinLongRunEvents = 3'000;
constexpr std::uint64_t kMaxLongRunShrinkSteps = 40'000;
// A stuck leader sends all its unacknowledged entries again and again.
constexpr std::uint64_t kCostOfStuckStep = 10;
// A stuck cluster takes long to fail, so the search waits less than the rule allows.
constexpr int kShrinkTimeouts = 25;

class Shrinker {
 public:
  Shrinker(Cluster& cluster, const Plan& plan, Failure failure,
           const ShrinkProgress& progress)
      : cluster_(cluster),
        plan_(plan),
        progress_(progress),
        isEndlessExchange_(failure.isEndlessExchange),
        best_(std::move(failure)) {}

  Failure run() {
    const Failure original = best_;
    if (events().size() >= kMinLongRunEvents)
      spent_ = kMaxShrinkSteps - kMaxLongRunShrinkSteps;
    if (!attempt(events())) return original;
    if (best_.schedule.ending != Ending::None) attempt({});
    mergeTicks(core::allOf(kMaxNodes));
    for (std::size_t before = events().size() + 1; events().size() < before;) {
      before = events().size();
      deleteChunks();
      for (int node = 0; node < best_.schedule.nodes; ++node) {
        mergeTicks(core::only(node));
        deleteWhere([&](const Event& event) { return event.node == node; });
      }
      removeFaults();
      useThreeNodes();
      if (events().size() == before) deletePairs();
    }
    renumberValues();
    if (best_.schedule.ending == Ending::None) return best_;
    std::optional<Failure> verified = play(events(), core::kMaxTimeouts);
    return verified && verified->rule == original.rule ? *verified : original;
  }

 private:
  const Events& events() const { return best_.schedule.events; }

  std::optional<Failure> play(const Events& candidate, int timeouts) {
    core::World world(cluster_, plan_, best_.schedule);
    played_.clear();
    for (const Event& event : candidate) {
      if (world.execute(event)) played_[event.id] = world.effects();
    }
    core::runEnding(world, best_.schedule.ending, best_.schedule.minority, timeouts);
    Outcome outcome = world.finish();
    const std::uint64_t starts =
        outcome.statistics.crashes + static_cast<std::uint64_t>(world.size());
    const bool isStuck = outcome.failure && outcome.failure->rule == Rule::Progress;
    // The messages that repeat already explain an endless exchange, so a shorter story
    // is not worth a long search.
    const bool isCostly = isStuck || isEndlessExchange_;
    spent_ += outcome.statistics.steps * (isCostly ? kCostOfStuckStep : 1) +
              (plan_.declared.reset ? 0 : starts * kStepsPerProcessStart);
    return std::move(outcome.failure);
  }

  bool isOver() const { return spent_ > kMaxShrinkSteps; }

  // Keeps the events of `candidate` that happen, if they break the same rule.
  bool attempt(const Events& candidate) {
    if (progress_ && !isOver() && !progress_(events().size())) spent_ += kMaxShrinkSteps;
    if (isOver()) return false;
    std::optional<Failure> failure = play(candidate, kShrinkTimeouts);
    if (failure && failure->isAccident) spent_ += kMaxShrinkSteps;
    if (!failure || failure->rule != best_.rule || failure->isAccident) return false;
    best_ = std::move(*failure);
    effects_ = played_;
    return true;
  }

  void deleteChunks() {
    sim::deleteChunks(events(), [this](const Events& candidate) {
      if (isOver()) return false;
      // Deleting only events that no longer happen needs no replay.
      Events live;
      for (const Event& event : candidate) {
        if (effects_.contains(event.id)) live.push_back(event);
      }
      return live.size() == events().size() || attempt(live);
    });
  }

  template <class Predicate>
  void deleteWhere(const Predicate& isDeleted) {
    Events rest = events();
    if (std::erase_if(rest, isDeleted) > 0) attempt(rest);
  }

  // Some events can go only together, such as the timeouts that keep two terms equal.
  void deletePairs() {
    constexpr std::size_t kMaxDistance = 6;
    for (std::size_t i = 0; i < events().size() && !isOver(); ++i) {
      for (std::size_t j = i + 1; j < events().size() && j <= i + kMaxDistance; ++j) {
        const std::pair ids(events()[i].id, events()[j].id);
        deleteWhere([&](const Event& event) {
          return event.id == ids.first || event.id == ids.second;
        });
      }
    }
  }

  // A node that counts ticks needs all of them, but one timeout can stand for many.
  void mergeTicks(core::NodeSet nodes) {
    Events merged;
    for (Event event : events()) {
      if (event.kind == Event::Kind::Tick && core::contains(nodes, event.node)) {
        if (effects_[event.id].messages() == 0 && !effects_[event.id].gaveResult)
          continue;
        event.kind = Event::Kind::Timeout;
      }
      merged.push_back(std::move(event));
    }
    if (merged.size() < events().size()) attempt(merged);
  }

  // A majority of three needs fewer messages than a majority of five.
  void useThreeNodes() {
    if (best_.schedule.ending != Ending::None || plan_.options.nodes != 0) return;
    for (core::NodeSet kept = 0;
         kept < core::only(kMaxNodes) && best_.schedule.nodes == kMaxNodes; ++kept) {
      if (std::popcount(kept) != 3) continue;
      Events rest;
      for (Event event : events()) {
        const bool isDelivery = event.kind == Event::Kind::Deliver;
        if (!core::contains(kept, event.node)) continue;
        if (isDelivery && !core::contains(kept, event.sender)) continue;
        event.node = std::popcount(kept & core::allOf(event.node));
        event.sender = std::popcount(kept & core::allOf(event.sender));
        rest.push_back(std::move(event));
      }
      best_.schedule.nodes = 3;
      if (!attempt(rest)) best_.schedule.nodes = kMaxNodes;
    }
  }

  // Removes lost replies and crashes inside steps where the failure does not need them.
  void removeFaults() {
    for (std::size_t i = 0; i < events().size() && !isOver(); ++i) {
      Events simpler = events();
      if (std::exchange(simpler[i].losesReplies, false)) attempt(simpler);
      if (i >= events().size()) break;
      simpler = events();
      if (std::exchange(simpler[i].crashAfter, -1) >= 0) attempt(simpler);
    }
  }

  void renumberValues() {
    std::map<std::int64_t, std::int64_t> numbers;
    const auto renumber = [&](std::int64_t& value) {
      value = numbers.try_emplace(value, std::ssize(numbers) + 1).first->second;
    };
    Events simpler = events();
    for (Event& event : simpler) {
      if (event.request.type == Request::Type::Cas) renumber(event.request.from);
      if (event.request.type != Request::Type::Read) renumber(event.request.value);
    }
    if (simpler != events()) attempt(simpler);
  }

  Cluster& cluster_;
  const Plan& plan_;
  const ShrinkProgress& progress_;
  const bool isEndlessExchange_;
  Failure best_;
  std::map<int, core::Effects> effects_;  // Of the events of `best_`, by their ids.
  std::map<int, core::Effects> played_;   // The same for the last replay.
  std::uint64_t spent_ = 0;
};

}  // namespace

Failure shrink(Cluster& cluster, const Plan& plan, Failure failure,
               const ShrinkProgress& progress) {
  const bool isShrinkable =
      failure.rule != Rule::Determinism && failure.rule != Rule::Declaration;
  const bool isEmpty = failure.schedule.events.empty();
  if (failure.isAccident || !isShrinkable || isEmpty) return failure;
  return Shrinker(cluster, plan, std::move(failure), progress).run();
}

}  // namespace raftcheck
