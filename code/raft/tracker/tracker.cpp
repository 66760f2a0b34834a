// Members and votes. Tested by raft/tracker/tracker_test.cpp.
#include "raft/tracker/tracker.hpp"

#include <algorithm>

#include "raft/logger.hpp"

namespace raft::tracker {
namespace {

// "(1 2 a)", as majorities are written.
std::string list(const std::set<NodeId>& ids) {
  std::string out = "(";
  for (const NodeId id : ids) out += (out.size() > 1 ? " " : "") + hex(id);
  return out + ")";
}

std::vector<NodeId> sorted(const auto& ids) {
  return {ids.begin(), ids.end()};
}

}  // namespace

std::string toString(const Config& config) {
  std::string out = "voters=" + quorum::toString(config.voters);
  if (!config.learners.empty()) out += " learners=" + list(config.learners);
  if (!config.learnersNext.empty()) out += " learners_next=" + list(config.learnersNext);
  return out + (config.autoLeave ? " autoleave" : "");
}

bool isSound(const Config& config) {
  const auto& [incoming, outgoing] = config.voters;
  const auto votes = [&](NodeId id) { return config.voters.contains(id); };
  const auto leaves = [&](NodeId id) {
    return outgoing.contains(id) && !incoming.contains(id);
  };
  if (votes(kNone) || config.learners.contains(kNone)) return false;
  if (std::ranges::any_of(config.learners, votes)) return false;
  if (incoming.empty() && !(outgoing.empty() && config.learners.empty())) return false;
  if (outgoing.empty() && config.autoLeave) return false;
  return std::ranges::all_of(config.learnersNext, leaves);
}

Config configFrom(const raftpb::ConfState& state) {
  Config config;
  for (const NodeId id : state.voters) config.voters.incoming.insert(id);
  for (const NodeId id : state.votersOutgoing) config.voters.outgoing.insert(id);
  config.learners.insert_range(state.learners);
  config.learnersNext.insert_range(state.learnersNext);
  config.autoLeave = state.autoLeave;
  return config;
}

raftpb::ConfState confStateFrom(const Config& config) {
  return {.voters = sorted(config.voters.incoming),
          .learners = sorted(config.learners),
          .votersOutgoing = sorted(config.voters.outgoing),
          .learnersNext = sorted(config.learnersNext),
          .autoLeave = config.autoLeave};
}

#if STAGE >= REPLICATION
Progress* ProgressTracker::find(NodeId id) {
  const auto found = progress.find(id);
  return found == progress.end() ? nullptr : &found->second;
}

#endif
bool ProgressTracker::isLearner(NodeId id) const {
  return config.learners.contains(id);
}

bool ProgressTracker::isMember(NodeId id) const {
  return config.voters.incoming.contains(id) || config.voters.outgoing.contains(id) ||
         isLearner(id);
}

std::vector<NodeId> ProgressTracker::voterNodes() const {
  return config.voters.ids();
}

std::vector<NodeId> ProgressTracker::memberNodes() const {
  std::vector<NodeId> ids;
  std::ranges::set_union(voterNodes(), config.learners, std::back_inserter(ids));
  return ids;
}

// A voter may respond twice, because messages can be duplicated. The voter must still
// count only once, so its first response is kept and any later response is ignored.
void Votes::record(NodeId id, bool granted) {
  answers_.emplace(id, granted);
}

Tally ProgressTracker::tally(const Votes& votes) const {
  const std::map<NodeId, bool>& answers = votes.answers();
  Tally tally;
  for (const auto& [id, granted] : answers) {
    if (!isMember(id) || isLearner(id)) continue;
    if (granted) {
      ++tally.granted;
    } else {
      ++tally.rejected;
    }
  }
  tally.result = config.voters.voteResult([&](NodeId id) -> std::optional<bool> {
    const auto vote = answers.find(id);
    return vote == answers.end() ? std::nullopt : std::optional(vote->second);
  });
  return tally;
}
#if STAGE >= PREVOTE

// Whoever has answered lately would vote for its leader, if it were asked.
bool ProgressTracker::quorumActive() const {
  const auto active = [this](NodeId id) {
    return std::optional(progress.at(id).recentActive());
  };
  return config.voters.voteResult(active) == quorum::VoteResult::VoteWon;
}
#endif

}  // namespace raft::tracker
