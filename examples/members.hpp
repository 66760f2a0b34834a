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
  if (entry.data == "paid") return "paid";
  if (!decoded) return entry.data.empty() ? "empty" : "write";
  if (decoded->changes.size() != 1) return decoded->changes.empty() ? "leave" : "enter";
  const auto [type, id] = decoded->changes.front();
  if (type == ConfChangeAddLearnerNode) return text("+L", id);
  return text(type == ConfChangeAddNode ? "+V" : "−V", id);
}

/// A node that can be slowed down to one Ready for each message that it receives.
struct Member : Node {
  using Node::Node;
  std::vector<Message> write() {
    return isSlow && raw.hasReady() ? process().messages : Node::write();
  }
  bool isSlow = false;
};

struct Members : Cluster<Member> {
  /// Starts a node from a snapshot, or with an empty disk.
  void join(NodeId id, const std::optional<raftpb::Snapshot>& snapshot = {}) {
    const auto disk = std::make_shared<raft::MemoryStorage>();
    if (snapshot) {
      EXPECT_FALSE(disk->applySnapshot(*snapshot));
    }
    Node& node = nodes.try_emplace(id, raft::Config{.id = id}, disk).first->second;
    node.apply = [&node](const Ready& rd) {
      for (const auto& entry : rd.committedEntries) {
        if (const auto change = raft::confchange::changeIn(entry)) {
          node.raw.applyConfChange(*change);
        }
      }
    };
  }

  /// Starts as the scenes do: node 1 leads three voters, and every log ends at index 11.
  void start(const std::vector<NodeId>& learners, Index snapshotIndex = 10) {
    nodes.clear();
    network.clear();
    const raftpb::ConfState members{.voters = {1, 2, 3}, .learners = learners};
    const raftpb::Snapshot snapshot{.metadata = {members, snapshotIndex, 1}};
    for (const NodeId id : members.voters) join(id, snapshot);
    for (const NodeId id : learners) join(id, snapshot);
    for (Index i = snapshotIndex + 1; i <= 10; ++i) {
      for (auto& [id, node] : nodes) {
        node.storage->append(raftpb::Entries{{.term = 1, .index = i, .data = "x"}});
        node.restart();
      }
    }
    local(1, MsgHup);
    settle();
  }

  void submit(NodeId id, const raftpb::Entries& entries) {
    deliver({.type = MsgProp, .to = id, .from = id, .entries = entries});
  }

  /// Delivers the messages among the `reachable` nodes, and loses all others.
  void settleAmong(const std::set<NodeId>& reachable) {
    std::set<NodeId> isolated = {1, 2, 3, 4, 5};
    for (const NodeId id : reachable) isolated.erase(id);
    settle(isolated);
  }

  void campaign(NodeId id, const std::set<NodeId>& reachable) {
    const raft::Term before = (*this)[id].term();
    local(id, MsgHup);
    settleAmong(reachable);
    const std::string outcome =
        (*this)[id].term() == before
            ? "does not campaign"
            : text(leads(id) ? "wins" : "does not win", " term ", (*this)[id].term());
    say("node ", id, ", voters ", voters(id), ": ", outcome);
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
  std::string voters(NodeId id) { return toString(config(id).voters); }
  bool leads(NodeId id) { return roleOf((*this)[id]) == "leader"; }
  Index lastIndex(NodeId id) { return (*this)[id].raftLog().lastIndex(); }
  std::string content(NodeId id, Index index) {
    return member(id, index).cells.at(0).text;
  }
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
    return result.with({fact("voters", voters(id))});
  }

  /// Returns the leader's row, with the two indexes that it compares.
  Row leader(NodeId id, Index first) {
    Row result = member(id, first);
    result.above = {pointer("pendingConfIndex", pending(id))};
    return result.with({fact("applied", (*this)[id].raftLog().applied())});
  }
};

}  // namespace story
