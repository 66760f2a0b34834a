// Everything that happened in one run, from which the story and the trace are written.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raftcheck/core/failure.hpp"

namespace raftcheck {

/// A node's report of its state.
struct State {
  enum class Role { Follower, Candidate, Leader };

  Role role = Role::Follower;
  std::int64_t term = 0;
  std::vector<std::int64_t> log = {};  ///< The term of each entry after the snapshot.
  std::int64_t commit = 0;
  std::int64_t compacted = 0;  ///< The number of entries that the snapshot replaces.

  /// Returns the index of the last entry, counting from 1.
  std::int64_t lastIndex() const { return compacted + std::ssize(log); }
  /// Returns the term of an entry, or nullopt if `log` does not hold that index.
  std::optional<std::int64_t> termAt(std::int64_t index) const {
    if (index <= compacted || index > lastIndex()) return std::nullopt;
    return log[static_cast<std::size_t>(index - compacted - 1)];
  }
  /// Returns whether the node neither holds this entry nor has compacted its index.
  bool lacks(std::int64_t index, std::int64_t entryTerm) const {
    return index > compacted && termAt(index) != entryTerm;
  }
  bool operator==(const State&) const = default;
};

/// A message as a recording shows it.
struct RecordedMessage {
  int id = -1;  ///< Identifies a message between nodes; -1 for all others.
  std::string from = {};
  std::string to = {};
  std::string type = {};
  std::string body = {};  ///< JSON.
  bool isLost = false;    ///< Whether this is a reply that its client never receives.
  int call = -1;          ///< For a request or reply, an index into `Recording::calls`.
};

/// One input to one node, and its effects.
struct RecordedStep {
  int event = 0;  ///< Counts events; all ticks of a timeout share one number.
  int node = 0;
  Millis time = 0;
  RecordedMessage received = {};
  std::string input = {};                  ///< The exact line.
  std::vector<std::string> output = {};    ///< The exact lines, even those after a crash.
  std::vector<RecordedMessage> sent = {};  ///< Only those before a crash.
  std::size_t countedLines = 0;            ///< The lines of `output` before a crash.
  std::vector<std::string> lost = {};      ///< The unsynced keys that a crash discarded.
  std::string printed = {};
  std::optional<State> state = {};
  std::optional<Millis> wake = {};
  bool isRestart = false;
  bool crashesBefore = false;  ///< The node was running until this restart.
  bool crashes = false;        ///< The node crashed before `done`.
};

/// A request and its result, as the client observed them.
struct Call {
  enum class Result { None, Ok, NoSuchKey, Mismatch };

  int client = 0;
  std::int64_t msgId = 0;
  Request request = {};
  Result result = Result::None;
  std::int64_t value = 0;   ///< The value that a read returned.
  int copies = 0;           ///< How often the request was delivered.
  int refusals = 0;         ///< How often error 11 was returned.
  std::uint64_t start = 0;  ///< The step that delivered the first copy, from 0.
  std::uint64_t end = 0;    ///< The step that gave the result.
  int origin = 0;           ///< The number that the copies share in the schedule.
};

/// A replayed run.
struct Recording {
  Plan plan = {};
  Schedule schedule = {};
  std::vector<RecordedStep> steps = {};
  /// The first step of the schedule's ending, if the run reached one.
  std::optional<std::size_t> endingStep = {};
  /// The steps that a long ending took after the last recorded one.
  std::uint64_t omittedSteps = 0;
  std::vector<Call> calls = {};
  std::optional<Failure> failure = {};
  /// Whether the user wrote only a Raft for --go-lab, and knows nothing of the protocol.
  bool isGoLab = false;
};

}  // namespace raftcheck
