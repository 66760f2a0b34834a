// Three nodes with PreVote and CheckQuorum, for stories that show the election timer.
// This header compiles at every stage from PREVOTE on.
#pragma once

#include "cluster.hpp"

namespace story {

// The timer is private, but an explicit instantiation may name a private member.
std::int64_t elapsedOf(const raft::Raft& raft);

template <auto elapsed>
struct ElectionTimer {
  friend std::int64_t elapsedOf(const raft::Raft& raft) { return raft.*elapsed; }
};
template struct ElectionTimer<&raft::Raft::electionElapsed_>;

inline Fact nodeFact(const std::string& name, NodeId id) {
  return fact(name, id == raft::kNone ? "none" : text(id));
}

struct LeasedCluster : Cluster<> {
  static constexpr Index kFirstShown = 10;

  static raft::Config configOf(NodeId id, bool preVote = true) {
    return {.id = id, .checkQuorum = true, .preVote = preVote};
  }

  /// Starts again as the scenes do: node 1 leads term 1, and every log ends at index 11.
  void elect(bool preVote = true) {
    nodes.clear();
    network.clear();
    for (const NodeId id : {1, 2, 3}) {
      add(configOf(id, preVote), {1, 2, 3}, std::vector<raft::Term>(10, 1));
    }
    local(1, MsgHup);
    settle();
  }

  void tick(NodeId id, int ticks = 1) {
    for (int i = 0; i < ticks; ++i) {
      (*this)[id].tick();
      write(id);
    }
  }

  /// Ticks every node, and settles the network after each tick.
  void pass(int ticks, const std::set<NodeId>& isolated = {}) {
    for (int i = 0; i < ticks; ++i) {
      for (const NodeId id : {1, 2, 3}) tick(id);
      settle(isolated);
    }
  }

  /// Returns a node's row from the index `kFirstShown` on.
  Row tail(NodeId id) {
    Row result = row(id);
    result.cells.erase(result.cells.begin(), result.cells.begin() + kFirstShown - 1);
    result.from = kFirstShown;
    return result;
  }

  /// Returns a text such as "leader in term 1".
  std::string standing(NodeId id) {
    return text(roleOf((*this)[id]), " in term ", (*this)[id].term());
  }
};

}  // namespace story
