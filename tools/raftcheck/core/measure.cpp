#include "raftcheck/core/measure.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "raftcheck/core/chain.hpp"
#include "raftcheck/core/script.hpp"
#include "raftcheck/core/timeline.hpp"

namespace raftcheck::core {
namespace {

constexpr Millis kMinTimeout = 50;
constexpr Millis kAssumedTimeout = 5'000;
constexpr Millis kMaxMeasuredTime = 12'000;
constexpr int kMaxMeasuredMessages = 3'000;
constexpr int kMaxMeasuredEntries = 300;
// The pace of the milestone `store`, whose node may have no timeout to measure.
constexpr Millis kStorePace = 200;

// Remembers which node last broadcast on a tick. In a stable cluster, that is the leader.
class Observer : public Timeline {
 public:
  using Timeline::Timeline;

  int sender = -1;
  std::set<std::string> types;  // What `sender` sent on its last tick, and on requests.

 private:
  void afterEvent(Event::Kind kind, int node) override {
    Timeline::afterEvent(kind, node);
    const Effects& effects = world_.effects();
    if (!wasBroadcast() || kind == Event::Kind::Deliver) return;
    if (kind == Event::Kind::Tick) types.clear();
    sender = node;
    for (int i = effects.firstMessage; i < effects.endMessage; ++i) {
      types.insert(world_.message(i).type);
    }
  }
};

Millis timeOfFirstMessage(World& world) {
  const auto hasMessage = [&] {
    for (int i = world.messageCount() - 1; i >= 0; --i) {
      if (world.message(i).from != world.message(i).to) return true;
    }
    return world.messageCount() > kMaxMeasuredMessages;
  };
  Timeline timeline(world, 0);
  return timeline.runFor(kMaxMeasuredTime, hasMessage) ? timeline.elapsed()
                                                       : kAssumedTimeout;
}

// Finds the leader's types of message, and how long its followers wait when it stops.
void observeLeader(World& world, bool isTimeoutAssumed, Plan& plan) {
  Observer observer(world, 0);
  const auto isLong = [&] { return world.messageCount() > kMaxMeasuredMessages; };
  observer.runFor(8 * plan.timeout, isLong);
  const int leader = observer.sender;
  if (leader < 0) return;
  observer.request(leader, observer.newWrite(0));
  const std::set<std::string> types = observer.types;
  observer.pause(only(leader));
  observer.partition(only(leader));
  const Millis start = observer.elapsed();
  observer.runFor(kMaxMeasuredTime, [&] {
    return observer.sender != leader || world.messageCount() > 2 * kMaxMeasuredMessages;
  });
  if (observer.sender == leader) return;
  const Millis failover = observer.elapsed() - start;
  if (isTimeoutAssumed || failover > 3 * plan.timeout)
    plan.pace = std::max(failover, kMinTimeout);
  const auto isShared = [&](const std::string& type) { return types.contains(type); };
  if (std::ranges::none_of(observer.types, isShared)) {
    plan.leaderTypes.assign(types.begin(), types.end());
  }
}

// With PreVote, a candidate's second broadcast is not yet that of a leader.
bool usesPreVote(World& world) {
  Script script(world, 0);
  script.timeout(0);
  const bool storedAtOnce = world.effects().stored;
  script.exchange(script.everyone(), Script::kMaxDeliveries,
                  [&] { return script.wasBroadcast(); });
  if (world.failure() || !script.wasBroadcast()) return false;
  if (!world.plan().leaderTypes.empty() || world.reports().isCurrent(0)) {
    return !script.leads(0);
  }
  return !storedAtOnce && world.effects().stored;
}

}  // namespace

Preparation measure(Cluster& cluster, const Options& options) {
  Preparation result = {.plan = {.options = options}};
  Plan& plan = result.plan;
  const bool isStore = options.until == Milestone::Store;
  const int nodes = isStore ? std::max(options.nodes, 1) : 3;
  const auto run = [&](std::uint64_t seed, const auto& experiment) {
    if (result.failure) return;
    World world(cluster, plan, {.seed = seed, .nodes = nodes}, {.isMeasuring = true});
    plan.declared = world.declared();
    experiment(world);
    plan.hasReports = plan.hasReports || world.hasReports();
    result.failure = world.finish().failure;
  };
  if (isStore) {
    plan.pace = kStorePace;
    run(1, [](World& /*world*/) {});
    return result;
  }
  std::vector<Millis> times;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    run(seed, [&](World& world) { times.push_back(timeOfFirstMessage(world)); });
  }
  if (result.failure) return result;
  std::ranges::sort(times);
  const Millis median = times[times.size() / 2];
  plan.timeout = plan.pace = median < kMinTimeout ? kAssumedTimeout : median;
  run(1, [&](World& world) { observeLeader(world, median < kMinTimeout, plan); });
  run(1, [&](World& world) { plan.hasPreVote = usesPreVote(world); });
  return result;
}

std::optional<Failure> measureCompaction(Cluster& cluster, Plan& plan) {
  World world(cluster, plan, {.seed = 1}, {.isMeasuring = true});
  Script script(world, 0);
  script.elect(0, script.everyone());
  const int entries = commitLinks(script, 0, script.everyone(), kMaxMeasuredEntries, 1);
  if (entries > 0) plan.compactionEntries = entries;
  const std::optional<Failure> failure = world.finish().failure;
  return failure && failure->isAccident ? failure : std::nullopt;
}

}  // namespace raftcheck::core
