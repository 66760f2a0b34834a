// How did it end? A leader that has sent a snapshot, and what it receives next.
#include <gtest/gtest.h>

#include <optional>

#include "raft/replication_test.hpp"

namespace {

using namespace raft;
using namespace raft::test;
using enum raftpb::MessageType;

// A leader whose log begins at 4. Follower 2 has entry 1 and was sent the state at 4.
struct Sent {
  Sent() {
    std::ignore = leader.machine.storage->createSnapshot(4, std::nullopt, "the state");
    std::ignore = leader.machine.storage->compact(3);
    leader.refused(4, {.term = 1, .index = 1});
    EXPECT_EQ(state(), tracker::StateType::StateSnapshot);
  }
  tracker::StateType state() const { return leader.of(2).state(); }
  std::vector<Message> reported(bool failed) {
    return leader.step({.type = MsgSnapStatus, .from = 2, .reject = failed});
  }

  LeadingNode leader{{1, 1, 1, 1}, {.applied = 4}, 4};
};

// INV-SNAPSHOT-3
TEST(HowDidItEnd, AnAcknowledgementEndsTheWait) {
  Sent sent;
  const auto entries = appends(sent.leader.acked(4));
  EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
      << "the follower has acknowledged everything, and still waits for a snapshot";
  EXPECT_EQ(entries, "5-5") << "what stands behind the snapshot follows at once";
}

TEST(HowDidItEnd, AnySnapshotWillDo) {
  Sent sent;
  sent.leader.acked(2);
  EXPECT_EQ(sent.state(), tracker::StateType::StateSnapshot)
      << "entry 3, which would come next, is gone";
  EXPECT_EQ(appends(sent.leader.acked(3)), "4-5")
      << "the state at 3 is older than the one that was sent, and the log goes on from "
         "it";
}

TEST(HowDidItEnd, ASuccessIsFollowedByAQuestionAfterTheSnapshot) {
  Sent sent;
  sent.reported(false);
  EXPECT_EQ(appends(sent.leader.propose()), "")
      << "nothing is sent before a heartbeat response, not even a new entry";
  EXPECT_EQ(appends(sent.leader.heard()), "5-6")
      << "after a heartbeat response, the leader should probe after index 4";
}

TEST(HowDidItEnd, AFailureIsFollowedByAnotherSnapshot) {
  Sent sent;
  sent.reported(true);
  EXPECT_TRUE(pick(sent.leader.propose(), MsgSnap, 2).empty())
      << "a snapshot is expensive: send nothing before a heartbeat response";
  EXPECT_EQ(pick(sent.leader.heard(), MsgSnap, 2).size(), 1u)
      << "the first snapshot was not delivered, so send another";
}

TEST(HowDidItEnd, AReportThatComesLateChangesNothing) {
  for (const bool failed : {true, false}) {
    Sent sent;
    sent.leader.acked(5);
    sent.reported(failed);
    EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
        << "the follower had acknowledged the snapshot before the transport spoke";
    EXPECT_EQ(appends(sent.leader.propose()), "6-6");
  }
}

}  // namespace
