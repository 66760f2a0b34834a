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
  if (isLeader && checksLogs_) leaders_[state.term].state = state;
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
  for (auto at = committed_.upper_bound(state.compacted); at != committed_.end(); ++at) {
    const auto& [index, entry] = *at;
    if (entry.nodeTerm >= state.term || !state.lacks(index, entry.term)) continue;
    return conflict(
        Rule::LeaderCompleteness, entry.node,
        text("n", node, " leads term ", state.term, " with the log ", describeLog(state),
             ", which lacks entry ", index, " of term ", entry.term, "; n", entry.node,
             " committed that entry in term ", entry.nodeTerm, "."));
  }
  return std::nullopt;
}

std::optional<Failure> Reports::checkLog(int node, const State& state,
                                         const Latest& before) {
  const State& old = before.state;
  std::int64_t changed = old.compacted + 1;
  while (changed <= old.lastIndex() && !state.lacks(changed, *old.termAt(changed)))
    ++changed;
  // After a gap in the reports, an earlier leader may have removed the entry.
  const auto leader = leaders_.find(state.term);
  if (before.isCurrent && changed <= old.lastIndex() && leader != leaders_.end()) {
    if (leader->second.state.termAt(changed) == old.termAt(changed)) {
      return conflict(
          Rule::EntriesKept, leader->second.node,
          text("n", node, " changed its log from ", describeLog(old), " to ",
               describeLog(state), ", although n", leader->second.node,
               ", the leader of term ", state.term, ", holds entry ", changed, "."));
    }
  }
  // If every entry always follows the same term, then logs match by induction.
  for (std::int64_t i = std::max(changed, state.compacted + 2); i <= state.lastIndex();
       ++i) {
    const Predecessor mine = {*state.termAt(i - 1), node};
    const Predecessor known =
        predecessors_.try_emplace({i, *state.termAt(i)}, mine).first->second;
    if (known.term == mine.term) continue;
    return conflict(
        Rule::LogMatching, known.node,
        text("Entry ", i, " of term ", *state.termAt(i), " follows an entry of term ",
             mine.term, " on n", node, ", but followed one of term ", known.term, " on n",
             known.node, "."));
  }
  return std::nullopt;
}

std::optional<Failure> Reports::checkCommit(int node, const State& state) {
  if (state.commit > state.lastIndex()) {
    return Failure{Rule::CommitWithinLog,
                   text("n", node, " has commit index ", state.commit,
                        ", but its log ends at index ", state.lastIndex(), ".")};
  }
  auto at = committed_.upper_bound(state.compacted);
  for (std::int64_t i = state.compacted + 1; i <= state.commit; ++i, ++at) {
    const Committed mine = {*state.termAt(i), node, state.term};
    if (at == committed_.end() || at->first != i) at = committed_.emplace(i, mine).first;
    Committed& known = at->second;
    if (known.term != mine.term) {
      return conflict(Rule::StateMachineSafety, known.node,
                      text("At index ", i, ", n", known.node,
                           " committed an entry of term ", known.term, ", and now n",
                           node, " has committed an entry of term ", mine.term, "."));
    }
    if (mine.nodeTerm < known.nodeTerm) known = mine;
  }
  return std::nullopt;
}

std::string describeLog(const State& state) {
  const std::vector<std::int64_t>& log = state.log;
  constexpr std::size_t kMaxShownEntries = 16;
  const std::size_t hidden = log.size() > kMaxShownEntries ? log.size() - 12 : 0;
  std::string out;
  if (state.compacted > 0) out += text(" (snapshot to index ", state.compacted, ")");
  if (hidden > 0) out += text(" (", hidden, " entries)");
  for (std::size_t i = hidden; i < log.size(); ++i) out += text(" ", log[i]);
  return "[" + out.erase(0, 1) + "]";
}

}  // namespace raftcheck::core
