// Classify a membership change: the configuration that each change produces.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <vector>

#include "raft/joint_members_test.hpp"

namespace raft::test {
namespace {

using raftpb::ConfChangeV2;

// Applies the changes in order to the voters (1 2 3), and returns the configuration.
std::string after(const std::vector<ConfChangeV2>& changes) {
  Application app({.id = 1}, disk({1, 2, 3}));
  for (const ConfChangeV2& change : changes) {
    std::ignore = app.node->applyConfChange(change);
  }
  return members(app);
}

// Calls Raft::changed directly, because applyConfChange aborts on an error. The method is
// private, but an explicit instantiation of a template may name a private member.
base::Result<confchange::Members> changeThreeVoters(const ConfChangeV2& change);

template <auto changed>
struct DirectCall {
  friend base::Result<confchange::Members> changeThreeVoters(const ConfChangeV2& change) {
    confchange::Members three;
    const tracker::Inflights window(1);
    for (const NodeId id : {1U, 2U, 3U}) {
      three = *confchange::Changer{three, 1, window}.simple({voter(id)});
    }
    return changed({three, 1, window}, change);
  }
};
template struct DirectCall<&Raft::changed>;

TEST(Change, WithOneOperationIsMadeDirectly) {
  EXPECT_EQ(after({{.changes = {voter(4)}}}), "voters=(1 2 3 4)")
      << "node 4 must become a voter at once";
  EXPECT_EQ(after({{.changes = {gone(3)}}}), "voters=(1 2)");
}

// INV-JOINT-1
TEST(Change, WithSeveralOperationsEntersAJointConfiguration) {
  EXPECT_EQ(after({{.changes = {voter(4), gone(3)}}}),
            "voters=(1 2 4)&&(1 2 3) autoleave")
      << "a direct change is unsafe: the majorities (2 3) and (1 4) do not overlap";
  EXPECT_EQ(after({{.changes = {learner(4), learner(5)}}}),
            "voters=(1 2 3)&&(1 2 3) learners=(4 5) autoleave")
      << "etcd enters a joint configuration for any two operations, even for learners";
}

TEST(Change, FollowsTheRequestedTransition) {
  EXPECT_EQ(after({{.transition = kImplicit, .changes = {voter(4)}}}),
            "voters=(1 2 3 4)&&(1 2 3) autoleave")
      << "an implicit transition enters a joint configuration even for one operation";
  EXPECT_EQ(after({{.transition = kExplicit, .changes = {voter(4), gone(3)}}}),
            "voters=(1 2 4)&&(1 2 3)")
      << "with an explicit transition, the application decides when to leave";
}

TEST(Change, WithoutOperationsLeavesTheJointConfiguration) {
  const ConfChangeV2 in{.changes = {voter(4), gone(3)}};
  EXPECT_EQ(after({in, {}}), "voters=(1 2 4)")
      << "an empty change must leave the joint configuration";
  EXPECT_EQ(after({in, {.context = "done"}}), "voters=(1 2 4)")
      << "the context belongs to the application and must not affect the result";
}

TEST(Change, WithoutOperationsStillFollowsTheRequestedTransition) {
  const auto result = changeThreeVoters({.transition = kExplicit});
  EXPECT_TRUE(result && result->config.voters.isJoint())
      << "an explicit transition enters a joint configuration even without operations";
}

TEST(Change, WithAnUnknownTransitionIsAnError) {
  const auto unknown = static_cast<ConfChangeTransition>(7);
  const auto result = changeThreeVoters({.transition = unknown, .changes = {voter(4)}});
  EXPECT_TRUE(!result && result.error() == base::Errc::UnexpectedConfType)
      << "an unknown transition must return UnexpectedConfType";
}

}  // namespace
}  // namespace raft::test
