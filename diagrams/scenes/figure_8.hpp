// Figure 8 of the paper, on five real nodes.
//
// The scene delivers the messages one by one, so that every line shows the nodes as they
// are at that moment. Vote requests, rejections and heartbeats are delivered without a
// line of their own.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raft/cluster_test.hpp"
#include "raft_words.hpp"
#include "strips.hpp"

namespace scenes {

using base::text;
using raft::Index;
using raft::NodeId;
using raftpb::Message;
using enum raftpb::MessageType;

/// Five nodes: the first has led term 2, the fifth term 3. Both have been cut off in the
/// middle of their work.
class Figure8 {
 public:
  explicit Figure8(Strips& strips) : strips_(strips) {
    for (NodeId id = 1; id <= 5; ++id) {
      cluster_.machine(id).storage->setHardState({.term = 3});
      cluster_.crashAndRestart(id);
      strips_.watch(lane(id), [this, id] { return cardOf(id); });
    }
    drawLogs({1, 2, 3, 4, 5});
    crash(5);
  }

  /// S1 is elected in term 4, and brings the old entry to S3. Its own does not get out.
  void theOldEntryOnThreeOfFive() {
    requestVotes(1);
    deliverAll(MsgVoteResp);
    drawRole(1);
    draw(take(1, 3));
    step(take(3, 1));  // a rejection
    draw(take(1, 3));
    draw(take(3, 1));
    draw({.type = MsgAppResp, .to = 1, .from = 2, .term = 4, .index = 2});
    inFlight_.clear();
    drawLogs({1, 3});
    drawCount();
  }

  /// S1's no-op entry reaches S2 and S3, which then learn that it is committed.
  void theNewEntryOnThreeOfFive() {
    step({.type = MsgBeat, .to = 1, .from = 1});
    deliverAll(MsgHeartbeat);
    deliverAll(MsgHeartbeatResp);
    deliverAll(MsgApp, /*onlyEmpty=*/true);  // the probes that reveal the lost messages
    deliverAll(MsgAppResp);
    for (const NodeId id : {2U, 3U}) draw(take(1, id));
    for (const NodeId id : {2U, 3U}) draw(take(id, 1));
    drawCount();
    drawLogs({1});
    for (const NodeId id : {2U, 3U}) {
      step(take(1, id));
      drawLogs({id});
    }
  }

  /// S1 crashes. S5 restarts, and handles the responses of term 5 in one batch.
  void theOldLeaderGoesAndS5Returns() {
    crash(1);
    down_.erase(5);
    strips_.restart("S5");
    requestVotes(5);  // term 4, in which the others have voted already
    deliverAll(MsgVoteResp);
    requestVotes(5);
    for (const Message& m : inFlight_) {
      strips_.send(lane(m.from), "S5", m.reject ? "no" : "vote");
    }
    deliverAll(MsgVoteResp);
    drawRole(5);
  }

  /// S5 replicates its own entry 2, and then commits it with its no-op entry.
  void theOldEntryIsOverwritten() {
    deliverAll(MsgApp);
    deliverAll(MsgAppResp);  // rejections
    for (const NodeId id : {2U, 3U, 4U}) draw(take(5, id));
    while (!inFlight_.empty()) deliverAll(inFlight_.front().type);
    drawLogs({2, 3, 4, 5});
  }

  static std::string lane(NodeId id) { return text("S", id); }

 private:
  std::string cardOf(NodeId id) {
    auto& [storage, node] = cluster_.machine(id);
    if (down_.contains(id)) return crashedCard(storage);
    return card(roleName(node.state()), node.term(), node.raftLog(), *storage);
  }

  void step(const Message& m) {
    std::ignore = cluster_[m.to].step(m);
    for (Message& sent : cluster_.machine(m.to).write()) {
      if (!down_.contains(sent.to)) inFlight_.push_back(std::move(sent));
    }
  }

  // Removes the oldest message on a link from the network.
  Message take(NodeId from, NodeId to) {
    const auto found = std::ranges::find_if(
        inFlight_, [&](const Message& m) { return m.from == from && m.to == to; });
    Message m = inFlight_.at(static_cast<std::size_t>(found - inFlight_.begin()));
    inFlight_.erase(found);
    return m;
  }

  void deliverAll(raftpb::MessageType type, bool onlyEmpty = false) {
    for (const Message& m : std::exchange(inFlight_, {})) {
      if (m.type == type && (!onlyEmpty || m.entries.empty())) {
        step(m);
      } else {
        inFlight_.push_back(m);
      }
    }
  }

  void requestVotes(NodeId id) {
    step({.type = MsgHup, .to = id, .from = id});
    deliverAll(MsgVote);
  }

  void crash(NodeId id) {
    down_.insert(id);
    inFlight_.clear();
    strips_.crash(lane(id));
  }

  // Delivers and draws a MsgApp with one entry, or its acknowledgement.
  void draw(const Message& m) {
    const std::string label =
        m.entries.empty()
            ? text(name(m.type), " ", m.index)
            : text("MsgApp [", place(m.entries[0].index, m.entries[0].term), "]");
    strips_.send(lane(m.from), lane(m.to), label, [&] { step(m); });
  }

  void drawRole(NodeId id) {
    const raft::Raft& node = cluster_[id];
    if (node.state() == raft::StateType::StateCandidate) {
      strips_.note(lane(id), "has no majority");
    } else {
      strips_.state(lane(id), std::string(roleName(node.state())), node.term());
    }
  }

  // Compares S1's commit index with that of a rule that only counts replicas.
  void drawCount() {
    const auto& tracker = cluster_[1].tracker();
    const Index onAMajority = tracker.config.voters.committedIndex(
        [&](NodeId id) { return tracker.progress.at(id).match(); });
    strips_.note("S1", text("on a majority: ", onAMajority,
                            ", committed: ", cluster_[1].raftLog().committed()));
  }

  void drawLogs(const std::vector<NodeId>& ids) {
    for (const NodeId id : ids) strips_.log(lane(id), cluster_[id].raftLog());
  }

  Strips& strips_;
  raft::test::Cluster cluster_{{.maxSizePerMsg = 0}, {{1, 2}, {1, 2}, {1}, {1}, {1, 3}}};
  std::vector<Message> inFlight_;
  std::set<NodeId> down_;
};

/// The five columns.
inline std::vector<Strip> fiveServers() {
  std::vector<Strip> lanes;
  for (NodeId id = 1; id <= 5; ++id) {
    lanes.push_back({Figure8::lane(id), Figure8::lane(id), "follower"});
  }
  return lanes;
}

}  // namespace scenes
