// A schedule: the events of one run, in a form that can be shrunk, saved and replayed.
//
// Any subsequence of a schedule is also a schedule, because a replay skips events that
// have become impossible. Tested by check_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftcheck/core/plan.hpp"

namespace raftcheck {

/// A client's request.
struct Request {
  enum class Type { Read, Write, Cas };

  Type type = Type::Read;
  std::int64_t key = 0;
  std::int64_t value = 0;  ///< The value of a write, or `to` of a compare-and-swap.
  std::int64_t from = 0;

  bool operator==(const Request&) const = default;
};

/// One thing that the tester does to one node.
struct Event {
  enum class Kind {
    Tick,     ///< Sends the tick that the node asked for.
    Timeout,  ///< Sends ticks until the node sends a message.
    Deliver,  ///< Delivers a message from another node.
    Request,  ///< Delivers a client's request, or another copy of it.
    Restart,  ///< Crashes the node if it is running, and starts it again.
  };

  Kind kind = Kind::Tick;
  int id = 0;  ///< A name that stays the same while other events are deleted.
  Millis time = 0;
  int node = 0;
  /// For a delivery, the event in which the message was sent. For a request, a number
  /// that all its copies share. For a restart, a number that selects the node's seed.
  int origin = 0;
  int sender = 0;         ///< The node that sent the message.
  int ordinal = 0;        ///< Counts the messages of event `origin` to `node`, from 0.
  std::string type = {};  ///< The message's type.
  Request request = {};
  /// If it is not negative, the node crashes after this many messages and syncs.
  int crashAfter = -1;
  bool losesReplies = false;  ///< Whether the step's replies to clients are lost.

  bool operator==(const Event&) const = default;
};

/// What follows a schedule's events. It is generated again in every replay, because a
/// rule on progress holds only if the tester delivers every message.
enum class Ending {
  None,
  Calm,     ///< Faults stop for a majority, which must make progress.
  LongLog,  ///< Clients write until the nodes must have compacted their logs.
};

/// One run.
struct Schedule {
  Options options = {};
  std::uint64_t seed = 0;
  int nodes = 3;
  bool hasCopies = false;  ///< Whether requests and messages may arrive repeatedly.
  std::vector<Event> events = {};
  Ending ending = Ending::None;
  unsigned minority = 0;  ///< One bit for each node that stays cut off in the ending.

  bool operator==(const Schedule&) const = default;
};

/// Returns the schedule as JSON, with one event on each line.
std::string saveSchedule(const Schedule& schedule);

/// Parses the result of `saveSchedule`. For any other text, it returns nullopt and sets
/// `error` to one line that says what is wrong.
std::optional<Schedule> loadSchedule(std::string_view text, std::string& error);

}  // namespace raftcheck
