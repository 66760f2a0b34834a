// Recognizes an endless exchange of messages in an ending.
//
// An *exchange* is a series of messages of which each answers the previous one, and a
// message's *depth* is its position in that series. A correct exchange needs at most one
// round trip for each entry to back up, and one to send it. The total number of messages
// proves nothing, because every heartbeat may start another exchange. Tested by
// detection_test.cpp.
#pragma once

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "raftcheck/core/dice.hpp"
#include "raftcheck/core/world.hpp"

namespace raftcheck::core {

/// The longest time that a message takes in an ending.
inline constexpr Millis kMaxCalmLatency = 5;

/// Follows the exchanges of one ending.
class Exchanges {
 public:
  /// The limits grow with `timeouts`, the election timeouts that the ending may wait.
  Exchanges(const World& world, int timeouts);

  /// Adapts the limit on depth to the entries that the logs may hold by now.
  void beginWait();
  /// Notes the event that the world has just executed.
  void observe(Event::Kind kind, int node);
  /// Notes a message of that event, and returns whether to deliver it. After very many
  /// deep messages, only the two longest exchanges between two nodes may continue.
  bool admit(int message);
  /// Returns whether the event's exchange is longer than repairing a log can explain.
  bool isTooLong() const { return depth_ > maxDepth_; }
  /// Returns whether that exchange has also gone on for many election timeouts, given
  /// that its messages have taken kMaxCalmLatency since it became too long.
  bool isEndless() const;
  /// Returns the failure for an endless exchange, with the messages that repeat.
  Failure failure() const;

 private:
  struct Sighting {
    int message = 0;
    int depth = 0;
    Millis time = 0;
  };
  struct Link {
    std::vector<Sighting> deepInFlight;
    // The last body of each sender and type in an exchange that is too long.
    std::map<std::pair<int, std::string>, std::string> repeated;
  };

  NodeSet endsOf(int message) const;

  const World& world_;
  const int timeouts_;
  const Millis patience_;
  Millis waitStart_ = 0;
  int maxDepth_ = 0;
  int depth_ = 0;  // Of the messages that the last event sent.
  int cause_ = 0;  // The message that those messages answer.
  int deepMessages_ = 0;
  std::vector<int> depths_;
  std::array<Sighting, kMaxNodes> unanswered_;  // The deepest one at each node.
  std::array<Link, only(kMaxNodes)> links_;
};

}  // namespace raftcheck::core
