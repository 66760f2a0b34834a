// A cluster that applies membership changes, for the two stories about them.
// This header compiles at every stage from MEMBERSHIP on.
#pragma once

#include "raft/confchange/entry.hpp"
#include "raw_node.hpp"

namespace story {

using enum raftpb::ConfChangeType;

inline raftpb::Entry change(const std::vector<raftpb::ConfChangeSingle>& operations) {
  return raft::confchange::entryOf(raftpb::ConfChangeV2{.changes = operations});
}

/// Returns the text of an entry's cell.
inline std::string contentOf(const raftpb::Entry& entry) {
  const auto decoded = raft::confchange::changeIn(entry);
  if (!decoded) return entry.data.empty() ? "empty" : "write";
  if (decoded->changes.size() != 1) return decoded->changes.empty() ? "leave" : "enter";
  const auto [type, id] = decoded->changes.front();
  if (type == ConfChangeAddLearnerNode) return text("+L", id);
  return text(type == ConfChangeAddNode ? "+V" : "−V", id);
}

struct Members : Cluster<Node> {
  /// Starts a node from a snapshot, or with an empty disk.
  void join(NodeId id, const std::optional<raftpb::Snapshot>& snapshot = {}) {
    const auto disk = std::make_shared<raft::MemoryStorage>();
    if (snapshot) {
      EXPECT_FALSE(disk->applySnapshot(*snapshot));
    }
    Node& node = nodes.try_emplace(id, raft::Config{.id = id}, disk).first->second;
    node.apply = [&node](const Ready& rd) {
      for (const auto& entry : rd.committedEntries) {
        const auto decoded = raft::confchange::changeIn(entry);
        if (decoded) node.raw.applyConfChange(*decoded);
      }
    };
  }

  /// Starts as the scenes do: node 1 leads three voters, and every log ends at index 11.
  void start(const std::vector<NodeId>& learners) {
    nodes.clear();
    network.clear();
    const raftpb::ConfState members{.voters = {1, 2, 3}, .learners = learners};
    const raftpb::Snapshot snapshot{.metadata = {members, 10, 1}};
    for (const NodeId id : members.voters) join(id, snapshot);
    for (const NodeId id : learners) join(id, snapshot);
    local(1, MsgHup);
    settle();
  }

  void submit(NodeId id, const raftpb::Entries& entries) {
    deliver({.type = MsgProp, .to = id, .from = id, .entries = entries});
  }

  /// Delivers the leader's messages until the follower stores `last`. The leader steps
  /// the responses, but processes no Ready.
  void copy(NodeId leader, NodeId follower, Index last) {
    while ((*this)[follower].raftLog().lastIndex() < last) {
      deliver(leader, follower);
      step(take(follower, leader));
    }
  }

  const raft::tracker::Config& config(NodeId id) { return (*this)[id].tracker().config; }
  Index committed(NodeId id) { return (*this)[id].raftLog().committed(); }
  Index pending(NodeId id) {
    return std::get<raft::Leader>((*this)[id].role()).pendingConfIndex;
  }

  /// Returns a node's log from index `first` on, and its voters. Applied entries are
  /// grey.
  Row member(NodeId id, Index first) {
    const auto& log = (*this)[id].raftLog();
    Row result{.label = text("node ", id),
               .state = roleOf((*this)[id]),
               .from = std::max(first, log.firstIndex())};
    for (const auto& entry : log.allEntries()) {
      if (entry.index < first) continue;
      result.cells.push_back({.text = contentOf(entry),
                              .look = entry.index <= log.applied() ? "filled" : ""});
    }
    if (log.committed() >= result.from) result.commit = log.committed();
    return result.with({fact("voters", toString(config(id).voters))});
  }

  /// Returns the leader's row, with the two indexes that it compares.
  Row leader(NodeId id, Index first) {
    Row result = member(id, first);
    result.above = {pointer("pendingConfIndex", pending(id))};
    return result.with({fact("applied", (*this)[id].raftLog().applied())});
  }
};

}  // namespace story
