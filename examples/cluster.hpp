// A cluster in which a story delivers or loses each message, and the rows that draw it.
// This header compiles at every stage from ELECTION on.
#pragma once

#include <gtest/gtest.h>

#include <stdexcept>

#include "raft/cluster_test.hpp"
#include "story.hpp"

namespace story {

using raft::NodeId;
using raftpb::Message;
using enum raftpb::MessageType;

/// Returns the word for a node's role, which also names the badge of its row.
inline std::string roleOf(const raft::Raft& raft) {
  const char* const roles[] = {"follower", "candidate", "leader", "pre-candidate"};
  return roles[static_cast<int>(raft.state())];
}

/// Returns a node's log. Entries that the node has not begun to write are hatched.
inline Row nodeRow(raft::Raft& raft) {
  const auto& log = raft.raftLog();
  Row row = entriesRow(text("node ", raft.id()), log.allEntries());
  for (const auto& entry : log.nextUnstableEnts()) {
    row.cells[entry.index - row.from].look = "waiting";
  }
  if (log.committed() >= row.from) row.commit = log.committed();
  row.state = roleOf(raft);
  return row.with({fact("", row.state), fact("term", raft.term())});
}

/// Returns a message's entries. The preceding entry of a MsgApp is a dashed cell.
inline Row messageRow(const Message& m) {
  Row row = entriesRow(text(m.from, "→", m.to, " ", name(m.type)), m.entries);
  if (m.type == MsgApp && m.index > 0) {
    row.from = m.index;
    row.cells.insert(row.cells.begin(), {.text = text(m.logTerm, "?"), .look = "absent"});
  }
  row.isEvent = true;
  return row;
}

/// `Node` has the constructor, the field `raft` and the function `write` of a Machine.
template <typename Node = raft::test::Machine>
struct Cluster {
  void add(const raft::Config& config, const std::vector<NodeId>& voters,
           const std::vector<raft::Term>& log = {}, raft::HardState state = {}) {
    nodes.try_emplace(config.id, config,
                      raft::test::disk(voters, raft::test::logOf(log), state));
  }
  raft::Raft& operator[](NodeId id) { return nodes.at(id).raft; }
  Row row(NodeId id) { return nodeRow((*this)[id]); }

  /// Steps a message. Nothing is saved or sent until `write`.
  void step(const Message& m) { EXPECT_FALSE((*this)[m.to].step(m)); }
  void propose(NodeId id, const std::string& data = "x") {
    step({.type = MsgProp, .to = id, .from = id, .entries = {{.data = data}}});
  }
  /// Saves a node's state, and puts its messages into the network.
  void write(NodeId id) {
    for (const Message& m : nodes.at(id).write()) network.push_back(m);
  }
  /// Steps a local message, such as MsgHup, and writes.
  void local(NodeId id, raftpb::MessageType type) {
    deliver({.type = type, .to = id, .from = id});
  }

  /// Removes the oldest message of a link, which is lost unless the story delivers it.
  Message take(NodeId from, NodeId to) {
    for (auto at = network.begin(); at != network.end(); ++at) {
      if (at->from != from || at->to != to) continue;
      const Message m = *at;
      network.erase(at);
      return m;
    }
    throw std::logic_error(
        text("Node ", from, " must have sent a message to node ", to, " by now."));
  }
  Message deliver(const Message& m) {
    step(m);
    write(m.to);
    return m;
  }
  Message deliver(NodeId from, NodeId to) { return deliver(take(from, to)); }
  /// Delivers a request and its response, and returns the response.
  Message roundTrip(NodeId from, NodeId to) {
    deliver(from, to);
    return deliver(to, from);
  }
  /// Delivers messages until none is left, and loses those of the `isolated` nodes.
  void settle(const std::set<NodeId>& isolated = {}) {
    for (base::LoopLimit limit(raft::test::kMessagesEnd); !network.empty(); ++limit) {
      const Message m = take(network.front().from, network.front().to);
      if (!isolated.contains(m.from) && !isolated.contains(m.to)) deliver(m);
    }
  }

  std::map<NodeId, Node> nodes;
  std::vector<Message> network;
};

}  // namespace story
