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

// Tests added in release 1.5.0.
namespace {

using namespace raft;
using namespace raft::test;
using confchange::Changer;
using confchange::Changes;
using Outcome = base::Result<confchange::Members>;

// Calls Raft::changed for any configuration, in the same way as changeThreeVoters.
Outcome outcomeOf(const Changer& changer, const raftpb::ConfChangeV2& change);

template <auto changed>
struct CallWithChanger {
  friend Outcome outcomeOf(const Changer& changer, const raftpb::ConfChangeV2& change) {
    return changed(changer, change);
  }
};
template struct CallWithChanger<&Raft::changed>;

std::string inWords(const Outcome& outcome) {
  return outcome ? toString(outcome->config) : std::string(outcome.error().message());
}

// Returns a changer for the voters 1 to `count`.
Changer withVoters(NodeId count) {
  Changer changer{{}, 1, tracker::Inflights(1)};
  for (NodeId id = 1; id <= count; ++id) changer.members = *changer.simple({voter(id)});
  return changer;
}

Changer inJointConfiguration(bool autoLeave) {
  Changer changer = withVoters(3);
  changer.members = *changer.enterJoint(autoLeave, {gone(3)});
  return changer;
}

TEST(Change, DoesNotDependOnTheEffectOfItsOperations) {
  const struct {
    NodeId voters;
    ConfChangeTransition transition;
    Changes changes;
    const char* expected;
  } cases[] = {
      {1, kAuto, {voter(2)}, "(1 2)"},
      {2, kAuto, {gone(1)}, "(2)"},
      {2, kAuto, {voter(2)}, "(1 2)"},
      {2, kAuto, {voter(kNone)}, "(1 2)"},
      {2, kAuto, {learner(3)}, "(1 2) learners=(3)"},
      {4, kAuto, {learner(4)}, "(1 2 3) learners=(4)"},
      {2, kAuto, {voter(3), voter(3)}, "(1 2 3)&&(1 2) autoleave"},
      {2, kAuto, {voter(3), gone(3)}, "(1 2)&&(1 2) autoleave"},
      {2, kAuto, {voter(3), voter(kNone)}, "(1 2 3)&&(1 2) autoleave"},
      {2, kAuto, {voter(3), learner(4)}, "(1 2 3)&&(1 2) learners=(4) autoleave"},
      {1, kAuto, {voter(2), voter(3), voter(4)}, "(1 2 3 4)&&(1) autoleave"},
      {2, kImplicit, {}, "(1 2)&&(1 2) autoleave"},
      {2, kImplicit, {learner(3)}, "(1 2)&&(1 2) learners=(3) autoleave"},
      {2, kImplicit, {voter(3), gone(1)}, "(2 3)&&(1 2) autoleave"},
      {2, kExplicit, {}, "(1 2)&&(1 2)"},
      {2, kExplicit, {voter(3)}, "(1 2 3)&&(1 2)"},
  };
  for (const auto& c : cases) {
    ASSERT_EQ(inWords(outcomeOf(withVoters(c.voters), {c.transition, c.changes})),
              base::text("voters=", c.expected))
        << "wrong step for " << name(c.transition) << " with " << c.changes.size()
        << " operation(s)";
  }
}

TEST(Change, ReturnsTheErrorOfAnImpossibleStep) {
  const Changer one = withVoters(1);
  ASSERT_EQ(inWords(outcomeOf(one, {})), inWords(one.leaveJoint()))
      << "there is no joint configuration to leave: return the changer's error";
  for (const auto transition : {kAuto, kImplicit, kExplicit}) {
    ASSERT_EQ(inWords(outcomeOf(one, {transition, {gone(1)}})),
              inWords(one.simple({gone(1)})))
        << "the last voter cannot be removed: return the changer's error";
  }
}

TEST(Change, InAJointConfigurationCanOnlyLeaveIt) {
  for (const bool autoLeave : {false, true}) {
    const Changer joint = inJointConfiguration(autoLeave);
    ASSERT_EQ(inWords(outcomeOf(joint, {})), "voters=(1 2)")
        << "an empty change must leave a joint configuration, with or without autoLeave";
    ASSERT_EQ(inWords(outcomeOf(joint, {kAuto, {voter(4)}})),
              inWords(joint.simple({voter(4)})))
        << "the configuration is already joint: return the changer's error";
    for (const raftpb::ConfChangeV2& change : {raftpb::ConfChangeV2{kImplicit},
                                               {kExplicit},
                                               {kExplicit, {voter(4)}},
                                               {kAuto, {voter(4), voter(5)}}}) {
      ASSERT_EQ(inWords(outcomeOf(joint, change)), inWords(joint.enterJoint(true, {})))
          << "the configuration is already joint: return the changer's error for "
          << name(change.transition);
    }
  }
}

TEST(Change, WithAnyUnknownTransitionIsAnError) {
  for (const Changer& changer : {withVoters(3), inJointConfiguration(true)}) {
    for (const int unknown : {-1, 3, 256}) {
      for (const Changes& changes : {Changes(), {voter(4)}, {voter(4), voter(5)}}) {
        const auto result =
            outcomeOf(changer, {static_cast<ConfChangeTransition>(unknown), changes});
        ASSERT_TRUE(!result && result.error() == base::Errc::UnexpectedConfType)
            << "transition " << unknown << " with " << changes.size()
            << " operation(s) must return UnexpectedConfType, not " << inWords(result);
      }
    }
  }
}

}  // namespace
