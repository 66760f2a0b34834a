// Five wrong quorum checks: add your tests at the end of this file.
#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "server/membership/reconfig.hpp"

namespace {

using raftpb::ConfChangeType;

// The members of a cluster, as the member that handles the request sees them.
struct Cluster {
  static constexpr raft::NodeId kNewMember = 99;

  // Returns whether the cluster may add a voter that is not running yet.
  bool mayAdd() const { return allows(ConfChangeType::ConfChangeAddNode, kNewMember); }

  bool mayPromote(raft::NodeId learner) const {
    return allows(ConfChangeType::ConfChangeAddNode, learner);
  }

  bool mayRemove(raft::NodeId member) const {
    return allows(ConfChangeType::ConfChangeRemoveNode, member);
  }

  bool allows(ConfChangeType type, raft::NodeId changed) const {
    std::vector<server::MemberInfo> all;
    for (const raft::NodeId id : voters) all.push_back({.id = id});
    for (const raft::NodeId id : learners) all.push_back({.id = id, .isLearner = true});
    return server::keepsQuorum(all, type, {.id = changed}, [this](raft::NodeId id) {
      return id != kNewMember && !down.contains(id);
    });
  }

  std::set<raft::NodeId> voters = {};
  std::set<raft::NodeId> learners = {};
  std::set<raft::NodeId> down = {};
};
