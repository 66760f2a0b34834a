// The checks of the individual invariants. Tested by sim/sim_test.cpp.
#include "sim/judge.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace sim {

using base::text;
using raft::StateType;
using raftpb::Entry;

namespace {

std::uint64_t mix(std::uint64_t hash, std::uint64_t value) {
  hash = (hash ^ value) * 0x9e3779b97f4a7c15U;
  return hash ^ (hash >> 29U);
}

std::uint64_t hashOf(const Entry& entry) {
  std::uint64_t hash =
      mix(mix(entry.term, entry.index), static_cast<std::uint64_t>(entry.type));
  for (const char byte : entry.data.view()) {
    hash = mix(hash, static_cast<unsigned char>(byte));
  }
  return hash;
}

std::uint64_t pair(std::uint64_t high, std::uint64_t low) {
  return high << 32U | low;
}

// Returns whether the entry is on the disk, in the log or covered by a snapshot.
bool has(const raft::Storage& disk, Index i, Term term) {
  if (i < disk.firstIndex()) return true;
  const auto found = disk.term(i);
  return found && *found == term;
}

// Counts the configuration changes up to index `to` that the node has not applied.
std::ptrdiff_t changesAhead(const Witness& node, Index to) {
  const raft::Storage& disk = *node.disk;
  const Index from = std::max(node.applied + 1, disk.firstIndex());
  const Index end = std::min(to, disk.lastIndex()) + 1;
  if (end <= from) return 0;
  const auto entries = disk.entries(from, end, raft::kNoLimit);
  return std::ranges::count_if(*entries, [](const Entry& entry) {
    return entry.type != raftpb::EntryType::EntryNormal;
  });
}

// A node must apply the configuration changes that it knows are committed before it
// campaigns.
bool waits(const Witness& node) {
  return changesAhead(node, node.disk->initialState().hardState.commit) > 0;
}

raft::EntryId last(const raft::Storage& disk) {
  const Index i = disk.lastIndex();
  const auto term = disk.term(i);
  return {.term = term ? *term : 0, .index = i};
}

}  // namespace

Judge::Judge(std::size_t nodes) : seen_(nodes + 1) {}

void Judge::complain(std::string what) {
  if (complaint_.empty()) complaint_ = std::move(what);
}

void Judge::sent(const raftpb::Message& m) {
  if (m.type == raftpb::MessageType::MsgVoteResp && !m.reject) vote(m.from, m.term, m.to);
}

void Judge::dismissed(NodeId id) {
  seen_[id] = {.isDismissed = true};
}

void Judge::vote(NodeId node, Term term, NodeId candidate) {
  if (seen_[node].isDismissed) return;
  if (term > seen_[node].vote.term) seen_[node].vote = {term, candidate};
  const auto [known, isNew] = votes_.emplace(pair(term, node), candidate);
  if (isNew || known->second == candidate) return;
  complain(text("VO: node ", node, " voted for ", known->second, " and for ", candidate,
                " in term ", term));
}

std::uint64_t Judge::prefixOf(const Seen& seen, Index i) const {
  return i < seen.prefix.size() ? seen.prefix[i] : 0;
}

void Judge::wrote(const Witness& node, Index from) {
  isWritten_ = true;
  Seen& seen = seen_[node.id];
  const Index first = node.disk->firstIndex();
  const Index end = node.disk->lastIndex() + 1;
  if (from <= first || seen.prefix.size() < first) {
    // The log starts after a snapshot, so look up the prefix's hash by index and term.
    const auto term = node.disk->term(first - 1);
    const auto known = prefixes_.find(pair(first - 1, term ? *term : 0));
    seen.prefix.assign(first, 0);
    seen.prefix[first - 1] = known == prefixes_.end() ? 0 : known->second;
    from = first;
  }
  seen.prefix.resize(from);
  if (from >= end) return;
  const auto entries = node.disk->entries(from, end, raft::kNoLimit);
  for (const Entry& entry : *entries) {
    const std::uint64_t prefix = mix(seen.prefix.back(), hashOf(entry));
    seen.prefix.push_back(prefix);
    const auto [known, isNew] = prefixes_.emplace(pair(entry.index, entry.term), prefix);
    if (isNew || known->second == prefix) continue;
    complain(text("LM: node ", node.id, " has another log up to entry ", entry.index,
                  " of term ", entry.term));
  }
}

void Judge::applied(const Witness& node, const Entry& entry) {
  const std::uint64_t hash = hashOf(entry) | 1U;  // 0 marks an index without an entry
  if (applied_.size() < entry.index) applied_.resize(entry.index);
  std::uint64_t& known = applied_[entry.index - 1];
  if (known == 0) known = hash;
  if (known != hash) {
    complain(text("SM: node ", node.id, " applied another entry ", entry.index));
  }
}

void Judge::joined(const Witness& node, Index i) {
  const auto members = toString(node.raw->members());
  const auto [known, isNew] = members_.emplace(i, members);
  if (isNew || known->second == members) return;
  complain(text("SM: after entry ", i, " node ", node.id, " has members ", members,
                ", and others ", known->second));
}

void Judge::restarted(const Witness& node) {
  Seen& seen = seen_[node.id];
  const raft::HardState state = node.disk->initialState().hardState;
  const auto& [term, candidate] = seen.vote;
  if (state.term < term || (state.term == term && state.vote != candidate)) {
    complain(text("VO: node ", node.id, " comes back without its vote for ", candidate,
                  " in term ", term));
  }
  seen.term = state.term;
  seen.commit = std::min(seen.commit, state.commit);
  seen.state = StateType::StateFollower;
}

void Judge::changed(const std::vector<Witness>& nodes, NodeId id) {
  const Witness& node = nodes[id - 1];
  if (node.raw == nullptr) return;
  const raft::Status status = node.raw->status();
  Seen& seen = seen_[id];
  const Term term = status.hardState.term;
  if (term < seen.term) complain(text("MO: the term of node ", id, " fell to ", term));
  const bool isNew = term != seen.term || status.softState.raftState != seen.state;
  seen.term = term;
  seen.state = status.softState.raftState;
  if (isNew && seen.state == StateType::StateLeader) lead(node, term);
  if (isNew && seen.state != StateType::StateFollower) campaign(node);
  if (status.hardState.commit < seen.commit) {
    complain(text("MO: node ", id, " takes back what it committed"));
  }
  seen.commit = status.hardState.commit;
  const Index known = committed_.size();
  if (seen.commit > known) {
    commit(nodes, node, seen.commit);
  } else if (isWritten_ && known > 0 && committed_[known - 1] != 0) {
    checkCouldWin(nodes, known);
  }
  isWritten_ = false;
}

void Judge::lead(const Witness& node, Term term) {
  const auto [known, isNew] = leaders_.emplace(term, node.id);
  if (!isNew && known->second != node.id) {
    complain(text("ES: nodes ", known->second, " and ", node.id, " lead in term ", term));
  }
  vote(node.id, term, node.id);
  // Late votes may elect a leader of an old term, which need not have later terms'
  // entries.
  const auto later = std::ranges::lower_bound(committedIn_, term);
  const auto i = static_cast<Index>(later - committedIn_.begin());
  if (i == 0 || committed_[i - 1] == 0 ||
      node.raw->raftLog().matchTerm({committed_[i - 1], i}))
    return;
  complain(
      text("LC: node ", node.id, " leads without entry ", i, ", which is committed"));
}

// Quorums of configurations that are two changes apart may have no node in common.
void Judge::campaign(const Witness& node) {
  if (changesAhead(node, node.disk->lastIndex()) < 2) return;
  complain(text("CM: node ", node.id, " campaigns among the members of two changes ago"));
}

void Judge::commit(const std::vector<Witness>& nodes, const Witness& node, Index to) {
  const Index before = committed_.size();
  committed_.resize(to);
  committedIn_.resize(to, seen_[node.id].term);
  for (Index i = before + 1; i <= to; ++i) {
    const auto term = node.raw->raftLog().term(i);
    committed_[i - 1] = term ? *term : 0;  // 0: in a snapshot
  }
  checkDurable(nodes, node, to);
  checkCouldWin(nodes, to);
}

// Checking the last entry is enough, because logs that share it are equal up to it.
void Judge::checkDurable(const std::vector<Witness>& nodes, const Witness& node,
                         Index i) {
  const Term term = committed_[i - 1];
  const auto written = [&](NodeId id) -> std::optional<bool> {
    return id <= nodes.size() && has(*nodes[id - 1].disk, i, term);
  };
  const auto& voters = node.raw->members().voters;
  if (voters.voteResult(written) == raft::quorum::VoteResult::VoteWon) return;
  complain(text("CD: entry ", i, " is committed, and not on the disks of a quorum"));
}

void Judge::checkCouldWin(const std::vector<Witness>& nodes, Index i) {
  const Term term = committed_[i - 1];
  for (const Witness& candidate : nodes) {
    if (seen_[candidate.id].isDismissed) continue;  // the other members ignore it
    if (!candidate.voters.contains(candidate.id) || has(*candidate.disk, i, term)) {
      continue;
    }
    const raft::EntryId its = last(*candidate.disk);
    const auto wouldVote = [&](NodeId id) -> std::optional<bool> {
      if (id > nodes.size()) return false;
      const raft::EntryId ours = last(*nodes[id - 1].disk);
      return std::pair(its.term, its.index) >= std::pair(ours.term, ours.index);
    };
    if (candidate.voters.voteResult(wouldVote) != raft::quorum::VoteResult::VoteWon ||
        waits(candidate)) {
      continue;
    }
    complain(text("CW: node ", candidate.id, " could win and lacks entry ", i,
                  ", which is committed"));
  }
}

void Judge::read(Index owed, Index told) {
  if (told < owed) {
    complain(text("RD: a read was told ", told, ", and ", owed, " had been applied"));
  }
}

}  // namespace sim
