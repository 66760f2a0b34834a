// A generator in which time passes: ticks are punctual, and messages arrive within 5 ms
// unless a partition drops them. Subclasses add faults. Tested by check_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "raftcheck/core/injector.hpp"

namespace raftcheck::core {

/// Runs actions in the order of their times.
class Timeline : public Injector {
 public:
  Timeline(World& world, std::uint64_t seed);

  /// Runs `action` after `delay`.
  void after(Millis delay, std::function<void()> action);
  /// Lets `duration` pass. Returns true early if the run fails or `isDone` returns true.
  bool runFor(Millis duration, const std::function<bool()>& isDone = {});
  /// Drops the messages between `side` and the other nodes from now on.
  void partition(NodeSet side) { side_ = side; }
  /// Withholds all messages and ticks from these nodes, and resumes all others.
  void pause(NodeSet nodes);
  /// Delivers a message after `delay`, unless a partition then drops it.
  void deliverAfter(Millis delay, int message);

  /// Returns the time that has passed. It does not count jumps of the nodes' clock, so a
  /// jump makes every pending action late.
  Millis elapsed() const { return elapsed_; }
  /// Returns the number of actions that wait for their time.
  std::size_t pending() const { return queue_.size(); }

 protected:
  void afterEvent(Event::Kind kind, int node) override;
  /// Decides what happens to a message that was just sent.
  virtual void route(int message);
  /// Returns how long the node must wait for its next tick at least.
  virtual Millis minTickDelay(int /*node*/) { return 1; }
  NodeSet side() const { return side_; }
  NodeSet paused() const { return paused_; }

 private:
  void arm(int node);

  Millis elapsed_ = 0;
  std::multimap<Millis, std::function<void()>> queue_;
  std::array<std::optional<Millis>, kMaxNodes> armed_;
  NodeSet side_ = 0;
  NodeSet paused_ = 0;
  int maxLatency_;
};

}  // namespace raftcheck::core
