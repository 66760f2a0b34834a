// The rules that a node can break, and the record of a broken rule.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raftcheck/core/schedule.hpp"

namespace raftcheck {

/// A rule of the protocol or of a milestone.
enum class Rule {
  Protocol,     ///< Invalid output or a hang.
  Determinism,  ///< The same inputs gave different outputs.
  Declaration,  ///< A milestone needs a feature or state reports that the node lacks.
  Linearizability,
  Progress,
  ElectionSafety,
  StateMachineSafety,
  CommitWithinLog,
  LeaderCompleteness,
  StableLeader,
  LogMatching,
  EntriesKept,
  LogsConverge,
  BoundedStorage,
  Answers,
  Crash,  ///< The process ended by itself. Scripts know this rule as "protocol" too.
  // Only --go-lab reports the next two rules, which scripts also know as "protocol".
  Misuse,       ///< The Raft hangs, or breaks the lab's interface.
  Unsupported,  ///< The Raft may be correct, but has a design that cannot be tested.
};

/// The fixed texts of a rule.
struct RuleText {
  std::string_view id;         ///< A stable name for scripts, such as "election-safety".
  std::string_view title;      ///< The failure in a few words.
  std::string_view statement;  ///< One sentence that says what must hold.
  std::string_view chapter;    ///< The page to read, such as "chapters/elections".
  std::string_view chapterTitle;
  std::string_view advice;  ///< The usual causes.
};

/// Returns the texts of a rule.
const RuleText& textOf(Rule rule);

/// Returns whether breaking the rule is a protocol error (exit status 2) rather than a
/// violation (exit status 1).
inline bool isProtocolError(Rule rule) {
  return rule == Rule::Protocol || rule == Rule::Determinism || rule == Rule::Crash ||
         rule == Rule::Misuse || rule == Rule::Unsupported;
}

/// A broken rule, and the run that broke it.
struct Failure {
  Rule rule = Rule::Protocol;
  std::string message = {};     ///< One line without control characters: what happened.
  int node = -1;                ///< The node whose step showed the failure, or -1.
  std::uint64_t step = 0;       ///< The number of steps before that step.
  unsigned nodes = 0;           ///< One bit for each other node concerned.
  std::vector<int> calls = {};  ///< The requests concerned; see `Recording::calls`.
  /// Whether `Node::read` reported an accident that is not repeatable. Such a run is not
  /// shrunk, because every replay of a hang would wait again.
  bool isAccident = false;
  std::string printed = {};  ///< After a protocol error, what the node last printed.
  Schedule schedule = {};
  bool isEndlessExchange = false;  ///< Whether `message` quotes messages that repeat.
};

}  // namespace raftcheck
