#include "raftcheck/core/reports.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "raftcheck/core/dice.hpp"

namespace raftcheck::core {

using base::text;

namespace {

Failure conflict(Rule rule, int otherNode, std::string message) {
  return {.rule = rule, .message = std::move(message), .nodes = only(otherNode)};
}

}  // namespace

Reports::Reports(const Plan& plan)
    : checksLogs_(plan.options.until && plan.reaches(Milestone::Replication)),
      checksCommit_(plan.reaches(Milestone::Commit)) {}

std::optional<Failure> Reports::add(int node, const State& state) {
  Latest& latest = nodes_[static_cast<std::size_t>(node)];
  const bool isLeader = state.role == State::Role::Leader;
  if (latest.isCurrent && latest.state == state && !isLeader) return std::nullopt;
  std::optional<Failure> failure;
  if (isLeader) failure = checkLeader(node, state);
  if (!failure && checksLogs_) failure = checkLog(node, state, latest);
  if (!failure && checksCommit_) failure = checkCommit(node, state);
  if (isLeader && checksLogs_) leaders_[state.term].log = state.log;
  latest.state = state;
  latest.isCurrent = true;
  return failure;
}

std::optional<Failure> Reports::checkLeader(int node, const State& state) {
  const int first = leaders_.try_emplace(state.term, Leader{node}).first->second.node;
  if (first != node) {
    return conflict(Rule::ElectionSafety, first,
                    text("n", first, " and n", node, " both became leader of term ",
                         state.term, "."));
  }
  for (std::size_t i = 0; i < committed_.size(); ++i) {
    const Committed& entry = committed_[i];
    if (entry.nodeTerm >= state.term) continue;
    if (i < state.log.size() && state.log[i] == entry.term) continue;
    return conflict(Rule::LeaderCompleteness, entry.node,
                    text("n", node, " leads term ", state.term, " with the log ",
                         describeLog(state.log), ", which lacks entry ", i + 1,
                         " of term ", entry.term, "; n", entry.node,
                         " committed that entry in term ", entry.nodeTerm, "."));
  }
  return std::nullopt;
}

std::optional<Failure> Reports::checkLog(int node, const State& state,
                                         const Latest& before) {
  const std::vector<std::int64_t>& old = before.state.log;
  const auto kept =
      static_cast<std::size_t>(std::ranges::mismatch(old, state.log).in1 - old.begin());
  // After a gap in the reports, an earlier leader may have removed the entry.
  const auto leader = leaders_.find(state.term);
  if (before.isCurrent && kept < old.size() && leader != leaders_.end()) {
    const std::vector<std::int64_t>& wanted = leader->second.log;
    if (kept < wanted.size() && wanted[kept] == old[kept]) {
      return conflict(
          Rule::EntriesKept, leader->second.node,
          text("n", node, " changed its log from ", describeLog(old), " to ",
               describeLog(state.log), ", although n", leader->second.node,
               ", the leader of term ", state.term, ", holds entry ", kept + 1, "."));
    }
  }
  // If every entry always follows the same term, then logs match by induction.
  for (std::size_t i = std::max<std::size_t>(kept, 1); i < state.log.size(); ++i) {
    const Predecessor mine = {state.log[i - 1], node};
    const Predecessor known =
        predecessors_.try_emplace({i, state.log[i]}, mine).first->second;
    if (known.term == mine.term) continue;
    return conflict(
        Rule::LogMatching, known.node,
        text("Entry ", i + 1, " of term ", state.log[i], " follows an entry of term ",
             mine.term, " on n", node, ", but followed one of term ", known.term, " on n",
             known.node, "."));
  }
  return std::nullopt;
}

std::optional<Failure> Reports::checkCommit(int node, const State& state) {
  if (state.commit > std::ssize(state.log)) {
    return Failure{Rule::CommitWithinLog,
                   text("n", node, " has commit index ", state.commit,
                        ", but its log ends at index ", state.log.size(), ".")};
  }
  for (std::size_t i = 0; i < static_cast<std::size_t>(state.commit); ++i) {
    const Committed mine = {state.log[i], node, state.term};
    if (i == committed_.size()) committed_.push_back(mine);
    Committed& known = committed_[i];
    if (known.term != mine.term) {
      return conflict(Rule::StateMachineSafety, known.node,
                      text("At index ", i + 1, ", n", known.node,
                           " committed an entry of term ", known.term, ", and now n",
                           node, " has committed an entry of term ", mine.term, "."));
    }
    if (mine.nodeTerm < known.nodeTerm) known = mine;
  }
  return std::nullopt;
}

std::string describeLog(const std::vector<std::int64_t>& log) {
  constexpr std::size_t kMaxShownEntries = 16;
  const std::size_t hidden = log.size() > kMaxShownEntries ? log.size() - 12 : 0;
  std::string out = hidden == 0 ? "[" : text("[(", hidden, " entries)");
  for (std::size_t i = hidden; i < log.size(); ++i)
    out += text(i == 0 ? "" : " ", log[i]);
  return out + "]";
}

}  // namespace raftcheck::core
