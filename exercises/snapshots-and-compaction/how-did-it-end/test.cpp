// Resume replication after a snapshot: the leader receives a response or a report.
#include <gtest/gtest.h>

#include <optional>

#include "raft/replication_test.hpp"

namespace {

using namespace raft;
using namespace raft::test;
using enum raftpb::MessageType;

// A leader whose log begins at index 4. Follower 2 has entry 1, and the leader has sent
// it a snapshot at index 4.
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
TEST(AfterASnapshot, AnAcknowledgementEndsTheWait) {
  Sent sent;
  const auto entries = appends(sent.leader.acked(4));
  EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
      << "the follower has acknowledged the snapshot, so it must leave StateSnapshot";
  EXPECT_EQ(entries, "5-5") << "the entry after the snapshot must be sent at once";
}

TEST(AfterASnapshot, AnOlderSnapshotCanAlsoEndTheWait) {
  Sent sent;
  sent.leader.acked(2);
  EXPECT_EQ(sent.state(), tracker::StateType::StateSnapshot)
      << "the follower needs entry 3 next, which is compacted";
  EXPECT_EQ(appends(sent.leader.acked(3)), "4-5")
      << "the log continues after index 3, so the snapshot at 4 is no longer needed";
}

TEST(AfterASnapshot, ASuccessIsFollowedByAProbe) {
  Sent sent;
  sent.reported(false);
  EXPECT_EQ(appends(sent.leader.propose()), "")
      << "nothing is sent before a heartbeat response, not even a new entry";
  EXPECT_EQ(appends(sent.leader.heard()), "5-6")
      << "after a heartbeat response, the leader should probe after index 4";
}

TEST(AfterASnapshot, AFailureIsFollowedByAnotherSnapshot) {
  Sent sent;
  sent.reported(true);
  EXPECT_TRUE(pick(sent.leader.propose(), MsgSnap, 2).empty())
      << "a snapshot is expensive: send nothing before a heartbeat response";
  EXPECT_EQ(pick(sent.leader.heard(), MsgSnap, 2).size(), 1u)
      << "the first snapshot was not delivered, so send another";
}

TEST(AfterASnapshot, ALateReportChangesNothing) {
  for (const bool failed : {true, false}) {
    Sent sent;
    sent.leader.acked(5);
    sent.reported(failed);
    EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
        << "a report that arrives after the follower's acknowledgement must be ignored";
    EXPECT_EQ(appends(sent.leader.propose()), "6-6");
  }
}

TEST(AfterASnapshot, AReportDuringAProbeChangesNothing) {
  Sent sent;
  sent.reported(false);
  const Index next = sent.leader.of(2).next();
  sent.reported(true);
  EXPECT_EQ(sent.leader.of(2).next(), next)
      << "no snapshot is in flight, so the second report must be ignored";
}

}  // namespace
