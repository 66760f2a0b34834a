// A generator in which only the chosen things happen: no timer fires and no message
// arrives until the script says so. Tested by detection_test.cpp.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "raftcheck/core/injector.hpp"

namespace raftcheck::core {

/// The key of chain.hpp. Random requests use the keys below it.
inline constexpr std::int64_t kChainKey = 8;

/// The moves of which directed situations consist. A new message is *pending*. A message
/// that a move leaves out is *held*, and may still be released later.
class Script : public Injector {
 public:
  static constexpr int kMaxDeliveries = 80;

  using Injector::Injector;

  /// Delivers pending messages within `group`, and the messages that they cause, until
  /// none is left, `limit` have arrived, or `isDone` returns true after a delivery.
  void exchange(NodeSet group, int limit = kMaxDeliveries,
                const std::function<bool()>& isDone = {});
  /// Delivers the messages now pending from `from` to `to`; their replies stay pending.
  void pass(NodeSet from, NodeSet to);
  /// Delivers one pending message at random. Returns its receiver, or -1 if there is
  /// none.
  int deliverAny();
  /// Holds all pending messages.
  void hold();
  /// Loses the pending and held messages from `from` to `to`.
  void lose(NodeSet from, NodeSet to);
  /// Delivers each recent held message from `from` to `to` with the given probability.
  void release(NodeSet from, NodeSet to, int percent = 100);

  /// Makes the node ask for votes, after a PreVote among `voters` if it uses one.
  void campaign(int node, NodeSet voters);
  /// Tries to make `voters` elect the node. The new leader's first messages stay pending.
  bool elect(int node, NodeSet voters);
  /// Elects a node, and lets all nodes learn of it and of a few writes.
  bool establish(int node);
  /// Elects a node without the help of `absent`, and looks for lost writes through it.
  void takeOver(int node, NodeSet absent);
  /// Makes a leader send its entries, unless some of its messages are pending already.
  void flush(int node);
  /// Lets `group` work until the call has a result, for a few heartbeats at most.
  bool finish(int call, int node, NodeSet group);
  /// Sends a request and lets `group` work on it. Returns whether it got a result.
  bool serve(int node, const Request& request, NodeSet group);
  /// Reads the keys that clients have written, through `node`.
  void readKeys(int node, NodeSet group);
  /// Restarts the nodes, if the run may crash them.
  void restartAll(NodeSet nodes);

  /// Returns all nodes but these.
  NodeSet others(NodeSet nodes) const { return everyone() & ~nodes; }
  /// Returns a write to one of the run's keys.
  Request anyWrite() { return newWrite(anyKey()); }
  /// Returns what the node sent when it last asked for votes.
  Effects campaignOf(int node) const {
    return campaigns_[static_cast<std::size_t>(node)];
  }
  /// Returns a smallest majority that holds `wanted`, and avoids `unwanted` if it can.
  NodeSet quorum(NodeSet wanted, NodeSet unwanted = 0);
  /// Sets the share of messages that `exchange` delivers out of order, holds or copies.
  void setDisorder(int percent) { disorderPercent_ = percent; }
  /// Makes `exchange` hold what these nodes send, although they still receive messages.
  void mute(NodeSet nodes) { muted_ = nodes; }
  /// Calls `action` after each `exchange` and `pass`, which `action` itself must not use.
  void afterEachMove(std::function<void()> action) { afterMove_ = std::move(action); }

 private:
  void afterEvent(Event::Kind kind, int node) override;
  void wakeEagerNodes();

  std::deque<int> pending_;
  std::vector<int> held_;
  int disorderPercent_ = 0;
  NodeSet muted_ = 0;
  std::function<void()> afterMove_ = [] {};
  // The request for a vote that the newest leader sent to each node.
  std::array<std::optional<int>, kMaxNodes> voteRequests_;
  std::array<Effects, kMaxNodes> campaigns_;
  std::array<std::optional<Millis>, kMaxNodes> wakes_;
  NodeSet eager_ = 0;  // The nodes that have just asked for an immediate tick.
};

}  // namespace raftcheck::core
