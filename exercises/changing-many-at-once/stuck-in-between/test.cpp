// Stuck in a joint configuration: which leader proposes the leave-joint entry, and how
// often.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <vector>

#include "raft/joint_members_test.hpp"

namespace raft::test {
namespace {

using Kinds = std::vector<std::string>;

TEST(LeaveJoint, IsProposedByTheLeaderThatEntered) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(4), gone(3)});
  agree(app, {2});
  EXPECT_EQ(kinds(app, first), (Kinds{"change", "change"}))
      << "the leader must propose the leave-joint entry after it applies the change";
  agree(app, {2});
  EXPECT_EQ(members(app), "voters=(1 2 4)");
}

// Node 1 loses its leadership just before it applies the change, and is then elected
// again.
void reelectDuringAChange(Application& app) {
  propose(app, {voter(4), gone(3)});
  app.settle();
  const Index last = app.storage->lastIndex();
  std::ignore = app.node->step(acknowledges(2, last));
  std::ignore = app.node->step(heartbeat(2, 1, 2));
  app.settle();
  ASSERT_EQ(members(app), "voters=(1 2 4)&&(1 2 3) autoleave");

  std::ignore = app.node->campaign();
  app.settle();
  std::ignore = app.node->step(voteAnswer(2, 1, 3, true));
}

// INV-JOINT-3
TEST(LeaveJoint, IsProposedByTheNextLeader) {
  Application app = leaderOf({1, 2, 3});
  reelectDuringAChange(app);
  const Index last = app.storage->lastIndex();
  agree(app, {2});
  EXPECT_EQ(kinds(app, last + 1), (Kinds{"empty", "change"}))
      << "a new leader must propose the leave-joint entry";
}

// INV-JOINT-3
TEST(LeaveJoint, IsProposedByABusyNextLeader) {
  Application app = leaderOf({1, 2, 3});
  reelectDuringAChange(app);
  const Index last = app.storage->lastIndex();
  std::ignore = app.node->propose("a");
  agree(app, {2});
  EXPECT_EQ(kinds(app, last + 1), (Kinds{"empty", "a", "change"}))
      << "a new leader must also leave if it applies several entries at once";
}

TEST(LeaveJoint, IsProposedOnce) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(4), gone(3)});
  std::ignore = app.node->propose("a");
  app.settle();
  for (const Index index : {first, first + 1}) {
    std::ignore = app.node->step(acknowledges(2, index));
    app.settle();
  }
  EXPECT_EQ(kinds(app, first), (Kinds{"change", "a", "change"}))
      << "the log must contain exactly one leave-joint entry";
}

TEST(LeaveJoint, IsNotProposedAfterAnExplicitTransition) {
  Application app = leaderOf({1, 2, 3});
  const Index first = app.storage->lastIndex() + 1;
  propose(app, {voter(4), gone(3)}, kExplicit);
  agree(app, {2});
  EXPECT_EQ(kinds(app, first), (Kinds{"change"}))
      << "after an explicit transition, only the application may propose to leave";
}

}  // namespace
}  // namespace raft::test
