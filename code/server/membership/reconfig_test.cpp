// Tests the check that a membership change leaves a quorum of active voters.
#include "server/membership/reconfig.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace server {
namespace {

using raft::NodeId;
using raftpb::ConfChangeType;

struct Change {
  const char* what;
  std::vector<NodeId> voters;
  std::vector<NodeId> learners;
  std::vector<NodeId> active;
  ConfChangeType type;
  NodeId changed;
  bool isKept;
};

// etcd#10499. INV-SERVER-4
TEST(Reconfig, RequiresAQuorumOfActiveVoters) {
  using enum ConfChangeType;
  const std::vector<Change> changes = {
      {"a second one, or nobody could grow", {1}, {}, {1}, ConfChangeAddNode, 2, true},
      {"a third, before the second runs", {1, 2}, {}, {1}, ConfChangeAddNode, 3, false},
      {"a third", {1, 2}, {}, {1, 2}, ConfChangeAddNode, 3, true},
      {"a fourth while one is down", {1, 2, 3}, {}, {1, 2}, ConfChangeAddNode, 4, false},
      {"a fourth", {1, 2, 3}, {}, {1, 2, 3}, ConfChangeAddNode, 4, true},
      {"a learner while one is down",
       {1, 2, 3},
       {},
       {1, 2},
       ConfChangeAddLearnerNode,
       4,
       true},
      {"promote who is there", {1, 2, 3}, {4}, {1, 2, 4}, ConfChangeAddNode, 4, true},
      {"promote who has gone", {1, 2, 3}, {4}, {1, 2}, ConfChangeAddNode, 4, false},
      {"promote who has gone, besides one", {1}, {2}, {1}, ConfChangeAddNode, 2, false},
      {"remove who is down", {1, 2, 3}, {}, {1, 2}, ConfChangeRemoveNode, 3, true},
      {"remove who is there instead",
       {1, 2, 3},
       {},
       {1, 2},
       ConfChangeRemoveNode,
       2,
       false},
      {"remove one of two", {1, 2}, {}, {1, 2}, ConfChangeRemoveNode, 2, true},
      {"remove a learner", {1, 2, 3}, {4}, {1}, ConfChangeRemoveNode, 4, true},
  };
  for (const Change& each : changes) {
    std::vector<MemberInfo> members;
    for (const NodeId id : each.voters) members.push_back({.id = id});
    for (const NodeId id : each.learners)
      members.push_back({.id = id, .isLearner = true});
    const auto isActive = [&](NodeId id) {
      return std::ranges::count(each.active, id) != 0;
    };
    EXPECT_EQ(keepsQuorum(members, each.type, {.id = each.changed}, isActive),
              each.isKept)
        << each.what;
  }
}

}  // namespace
}  // namespace server
