// Random schedules. Each run enables its own subset of the strategies, because one kind
// of fault often hides the effect of another. Tested by detection_test.cpp.
#include <algorithm>
#include <utility>
#include <vector>

#include "raftcheck/core/generators.hpp"
#include "raftcheck/core/races.hpp"
#include "raftcheck/core/timeline.hpp"

namespace raftcheck::core {
namespace {

constexpr int kMaxRandomMessages = 700;
constexpr int kMaxRandomRequests = 70;
constexpr std::uint64_t kMaxRandomSteps = 4'000;

struct Strategies {
  bool loss = false;
  bool delay = false;  // Some types of message take several election timeouts.
  bool hold = false;   // Some messages arrive just after the next election.
  bool partitions = false;
  bool downtime = false;     // Nodes stop for a while, and restart if they may crash.
  bool bounce = false;       // Nodes crash inside a step and restart at once.
  bool isolation = false;    // Leaders are cut off just after they act.
  bool earlyTimers = false;  // The clock jumps to one node's timeout.
  bool bursts = false;
};

Strategies chooseStrategies(Dice& dice) {
  const int kind = dice.below(8);
  if (kind == 0) return {.isolation = true, .earlyTimers = dice.chance(50)};
  if (kind == 1) return {.bounce = true, .earlyTimers = true};
  const auto half = [&] { return dice.chance(50); };
  return {half(), half(), half(), half(), half(), half(), half(), half(), half()};
}

class RandomFaults : public Timeline {
 public:
  RandomFaults(World& world, std::uint64_t seed) : Timeline(world, seed) {}

  void run() {
    if (on_.bounce) allowCrashes(8);
    if (on_.bounce && !isBasicRun(world_) && dice_.chance(50)) crashInEveryKindOfStep();
    const auto maxCalls = std::ssize(world_.clients().calls()) + kMaxRandomRequests;
    if (on_.loss) loseReplies(lossPercent_);
    after(pace_, [this] { sendRequestsForever(); });
    after(pace_, [this] { injectFaultsForever(); });
    runFor(pace_ * dice_.pick({6, 8, 12, 15, 15, 25}), [&] {
      return world_.messageCount() > kMaxRandomMessages ||
             std::ssize(world_.clients().calls()) > maxCalls ||
             world_.statistics().steps > kMaxRandomSteps;
    });
  }

 private:
  void afterEvent(Event::Kind kind, int node) override {
    const bool isTick = kind == Event::Kind::Tick;
    hasSentOnTick_ = isTick && world_.effects().messages() > 0;
    Timeline::afterEvent(kind, node);
    if (!world_.isUp(node)) {
      after(dice_.chance(80) ? 0 : dice_.below(2 * pace_), [=, this] { resume(node); });
    }
    if (wasElection()) reactToElection(node);
    if (contains(side(), node)) return;
    const bool hasAppended = kind == Event::Kind::Request && wasBroadcast();
    if (on_.isolation && wasElection() && dice_.chance(isolateElectedPercent_)) {
      after(dice_.chance(33) ? 0 : dice_.below(6 * latency_),
            [=, this] { isolate(node); });
    } else if (on_.isolation &&
               dice_.chance(hasAppended                   ? isolateAppendingPercent_
                            : world_.effects().gaveResult ? isolateAnsweringPercent_
                                                          : 0)) {
      after(0, [=, this] { isolate(node); });
    }
    if (on_.earlyTimers && isTick && wasCampaign() && dice_.chance(rivalPercent_)) {
      after(0, [=, this] { hurry(everyone() & ~only(node)); });
    }
  }

  void route(int message) override {
    if (on_.loss && dice_.chance(lossPercent_)) return;
    const std::string& type = world_.message(message).type;
    const bool isCopied = world_.schedule().hasCopies && dice_.chance(15);
    for (int copy = 0; copy < (isCopied ? 2 : 1); ++copy) {
      if (on_.hold && chanceFor("hold " + type, {0, 10, 40})) {
        held_.push_back(message);
      } else if (on_.delay && chanceFor("delay " + type, {3, 20, 50})) {
        const Millis limit = pace_ * dice_.pick({1, 4, 12}) / 2;
        deliverAfter(dice_.below(limit), message);
      } else {
        deliverAfter(1 + dice_.below(latency_), message);
      }
    }
  }

  // Ticks may be late, so very frequent heartbeats need not use up the run's steps.
  Millis minTickDelay(int /*node*/) override { return hasSentOnTick_ ? pace_ / 5 : 1; }

  void reactToElection(int node) {
    if (dice_.chance(eagerPercent_)) {
      after(dice_.chance(50) ? 0 : dice_.below(3 * latency_),
            [=, this] { sendRequests(node); });
      after(0, [this] { sendRequests(formerLeader()); });
    }
    for (const int message : std::exchange(held_, {})) {
      if (dice_.chance(world_.message(message).to == node ? 80 : 30)) {
        after(dice_.below(4 * latency_), [=, this] { deliver(message); });
      } else {
        held_.push_back(message);
      }
    }
  }

  void isolate(int node) {
    const NodeSet cut =
        only(node) | (world_.size() > 3 ? dice_.someOf(everyone(), 1) : 0);
    partition(cut);
    after(2 * pace_ + dice_.below(4 * pace_), [=, this] {
      if (side() == cut) partition(0);
    });
    if (on_.earlyTimers) after(2 * latency_, [=, this] { hurry(everyone() & ~cut); });
  }

  void hurry(NodeSet nodes) {
    if ((nodes & ~paused()) != 0) timeout(dice_.oneOf(nodes & ~paused()));
  }

  void resume(int node) {
    restart(node);
    pause(paused() & ~only(node));
  }

  void sendRequests(int node) {
    if (contains(paused(), node)) return;
    const int count = on_.bursts && dice_.chance(20) ? dice_.between(2, 12) : 1;
    for (int i = 0; i < count; ++i) {
      const int call = request(node, newRequest());
      if (!world_.schedule().hasCopies || !dice_.chance(40)) continue;
      const Millis limit = pace_ * dice_.pick({1, 15}) / 5;
      after(dice_.below(limit), [=, this] { repeat(anyTarget(), call); });
    }
  }

  int anyTarget() { return dice_.chance(75) ? leader() : dice_.oneOf(everyone()); }

  void sendRequestsForever() {
    sendRequests(anyTarget());
    after(1 + dice_.below(2 * requestGap_), [this] { sendRequestsForever(); });
  }

  void injectFaultsForever() {
    const int kind = dice_.below(3);
    const int node = dice_.oneOf(everyone());
    if (kind == 0 && on_.partitions) {
      const int size = dice_.between(0, world_.size() / 2);
      partition(dice_.someOf(everyone(), size));
    } else if (kind == 1 && on_.earlyTimers) {
      hurry(only(node));
    } else if (kind == 2 && on_.downtime && !contains(paused(), node)) {
      pause(paused() | only(node));
      const Millis limit = pace_ * dice_.pick({1, 30}) / 10;
      after(dice_.below(limit), [=, this] { resume(node); });
    }
    after(1 + dice_.below(3 * pace_ / 2), [this] { injectFaultsForever(); });
  }

  const Millis pace_ = world_.plan().pace;
  const Strategies on_ = chooseStrategies(dice_);
  const Millis latency_ = pace_ * dice_.pick({2, 2, 10, 25}) / 100;
  const Millis requestGap_ = pace_ * dice_.pick({2, 5, 15, 40}) / 10;
  const int lossPercent_ = dice_.pick({5, 20});
  const int rivalPercent_ = dice_.pick({20, 70});
  const int eagerPercent_ = dice_.pick({0, 50, 50, 100});
  const int isolateElectedPercent_ = dice_.pick({0, 30, 80});
  const int isolateAppendingPercent_ = dice_.pick({10, 50, 90});
  const int isolateAnsweringPercent_ = dice_.pick({0, 20, 60});
  std::vector<int> held_;
  bool hasSentOnTick_ = false;
};

}  // namespace

int injectRandomFaults(World& world, std::uint64_t seed) {
  if (!isBasicRun(world)) {
    Script script(world, ~seed);
    approachCompaction(script);
  }
  RandomFaults faults(world, seed);
  faults.run();
  return faults.leader();
}

}  // namespace raftcheck::core
