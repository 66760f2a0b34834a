// Helpers for tests of joint consensus.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "raft/members_test.hpp"

namespace raft::test {

using raftpb::ConfChangeSingle;
using raftpb::ConfChangeTransition;

inline constexpr auto kAuto = ConfChangeTransition::ConfChangeTransitionAuto;
inline constexpr auto kImplicit = ConfChangeTransition::ConfChangeTransitionJointImplicit;
inline constexpr auto kExplicit = ConfChangeTransition::ConfChangeTransitionJointExplicit;

inline ConfChangeSingle voter(NodeId id) {
  return {raftpb::ConfChangeType::ConfChangeAddNode, id};
}
inline ConfChangeSingle learner(NodeId id) {
  return {raftpb::ConfChangeType::ConfChangeAddLearnerNode, id};
}
inline ConfChangeSingle gone(NodeId id) {
  return {raftpb::ConfChangeType::ConfChangeRemoveNode, id};
}

inline void propose(Application& app, std::vector<ConfChangeSingle> changes,
                    ConfChangeTransition transition = kAuto) {
  const raftpb::ConfChangeV2 change{.transition = transition,
                                    .changes = std::move(changes)};
  EXPECT_EQ(app.node->proposeConfChange(change), Error());
}

inline void proposeWayOut(Application& app) {
  EXPECT_EQ(app.node->proposeConfChange(raftpb::ConfChangeV2{.context = "now"}), Error());
}

// Returns node 1 as the leader of the joint configuration voters=(1 4 5)&&(1 2 3), which
// it leaves only on an explicit proposal.
inline Application leaderInBetween(Config config = {}) {
  Application app = leaderOf({1, 2, 3}, {}, std::move(config));
  propose(app, {voter(4), voter(5), gone(2), gone(3)}, kExplicit);
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 4 5)&&(1 2 3)");
  return app;
}

inline bool isApplied(const Application& app, const std::string& data) {
  return std::ranges::any_of(app.applied, [&](const Entry& e) { return e.data == data; });
}

}  // namespace raft::test
