// What all generators of schedules share: making events, choosing requests and crash
// points, and guessing which node leads.
//
// Messages between nodes are opaque, so a guess may be wrong. That only wastes a run,
// because no rule depends on a guess. Tested by detection_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "raftcheck/core/dice.hpp"
#include "raftcheck/core/world.hpp"

namespace raftcheck::core {

/// The base of the generators. Each action returns false, or -1, if it was impossible.
class Injector {
 public:
  Injector(World& world, std::uint64_t seed);
  virtual ~Injector() = default;

  /// Sends the tick that the node asked for, and moves the clock to it if necessary.
  bool tick(int node) { return inject({.kind = Event::Kind::Tick, .node = node}); }
  /// Sends ticks until the node sends a message.
  bool timeout(int node) { return inject({.kind = Event::Kind::Timeout, .node = node}); }
  /// Delivers a message, or another copy of it.
  bool deliver(int message);
  /// Crashes the node if it is running, and starts it again.
  bool restart(int node);
  /// Sends a new request, and returns its call.
  int request(int node, const Request& request);
  /// Sends another copy of an earlier request.
  bool repeat(int node, int call);

  /// Returns a write of a value that no earlier request used.
  Request newWrite(std::int64_t key);
  /// Returns a compare-and-swap that expects the key's latest value, or the value that
  /// was written `age` requests before it.
  Request newCas(std::int64_t key, std::size_t age = 0);
  /// Returns a write, read or compare-and-swap of a random key.
  Request newRequest();
  /// Returns one of the run's keys.
  std::int64_t anyKey() { return dice_.below(keys_); }

  /// Lets up to `count` more steps end in a crash.
  void allowCrashes(int count) { crashesLeft_ = count; }
  /// Gives each kind of step a few crashes of its own from now on, so that frequent steps
  /// do not use up the crashes before a rare one, such as a compaction, happens.
  void crashInEveryKindOfStep() { crashesEveryKind_ = true; }
  /// Sets the share of steps whose replies to clients are lost.
  void loseReplies(int percent) { replyLossPercent_ = percent; }

  World& world() { return world_; }
  Dice& dice() { return dice_; }
  /// Returns the set of all nodes.
  NodeSet everyone() const { return allOf(world_.size()); }
  /// Returns whether the call exists and has a result.
  bool hasResult(int call) const;
  /// Returns whether the call could not be sent, or all its copies were refused.
  bool wasRefused(int call) const;
  /// Returns the node that seems to have been elected last.
  int leader() const { return leader_; }
  /// Returns the node that seems to have been elected before `leader()`.
  int formerLeader() const { return formerLeader_; }
  /// Returns whether the node was elected, and has not campaigned or restarted since.
  bool leads(int node) const { return contains(leading_, node); }
  /// Returns whether the last event seems to have elected its node.
  bool wasElection() const { return wasElection_; }
  /// Returns whether the last event seems to have asked for votes.
  bool wasCampaign() const { return wasCampaign_; }
  /// Returns whether the last event sent a message to every peer.
  bool wasBroadcast() const { return wasBroadcast_; }

 protected:
  /// Is called after each event. `world().effects()` holds what the event did.
  virtual void afterEvent(Event::Kind kind, int node) = 0;
  /// Returns true with a probability that each run picks once for each label.
  bool chanceFor(const std::string& label, std::initializer_list<int> percents);

  World& world_;
  Dice dice_;

 private:
  bool inject(Event event);
  int chooseCrash(const Event& event, const std::vector<Output>& outputs);
  int chooseCrashByKind(const Event& event, const std::vector<Output>& outputs);
  void observe(Event::Kind kind, int node);

  int keys_;
  std::int64_t firstValue_;
  std::map<std::int64_t, std::vector<std::int64_t>> values_;  // Sent to each key.
  std::map<std::string, int> percents_;
  int crashesLeft_ = 0;
  bool crashesEveryKind_ = false;
  std::map<std::string, int> crashesByKind_;
  int replyLossPercent_ = 0;

  int leader_ = 0;
  int formerLeader_ = 0;
  NodeSet leading_ = 0;
  std::array<int, kMaxNodes> broadcasts_ = {};  // Since the node's last campaign began.
  bool wasElection_ = false;
  bool wasCampaign_ = false;
  bool wasBroadcast_ = false;
};

}  // namespace raftcheck::core
