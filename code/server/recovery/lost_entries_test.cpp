// Tests messages that prove a loss of committed entries, and similar messages that do
// not.
#include "server/recovery/lost_entries.hpp"

#include <gtest/gtest.h>

#include "server/testing/servers_test.hpp"

namespace server {
namespace {

using namespace test;
using raftpb::MessageType;

// The member starts in term 2 with the entries 1 to 3.
std::shared_ptr<raft::MemoryStorage> threeEntries() {
  auto log = std::make_shared<raft::MemoryStorage>();
  log->append(
      {{.term = 2, .index = 1}, {.term = 2, .index = 2}, {.term = 2, .index = 3}});
  log->setHardState({.term = 2});
  return log;
}

raftpb::Message heartbeat(raft::Term term, raft::Index commit) {
  return {.type = MessageType::MsgHeartbeat, .from = 9, .term = term, .commit = commit};
}

raftpb::Message acknowledgement(raft::Term term, raft::Index index) {
  return {.type = MessageType::MsgAppResp, .from = 9, .term = term, .index = index};
}

TEST(LossDetector, ACommitIndexBeyondTheLogProvesALossForGood) {
  LossDetector detector(threeEntries());
  EXPECT_FALSE(detector.check(heartbeat(2, 3)));
  EXPECT_EQ(detector.check(heartbeat(2, 4)),
            "this member acknowledged entry 4 to leader 9 in term 2, but its log ends at "
            "entry 3");
  EXPECT_TRUE(detector.check({.type = MessageType::MsgVote}));
}

TEST(LossDetector, InALaterTermTheCommitIndexMustHaveBeenAcknowledged) {
  LossDetector detector(threeEntries());
  EXPECT_FALSE(detector.check(heartbeat(3, 0)));
  detector.onSend(acknowledgement(3, 3));
  detector.onSend(acknowledgement(4, 2));
  detector.onSend(acknowledgement(4, 1));
  EXPECT_FALSE(detector.check(heartbeat(3, 3))) << "a delayed heartbeat";
  EXPECT_FALSE(detector.check(heartbeat(4, 2)));
  EXPECT_TRUE(detector.check(heartbeat(4, 3)));
}

TEST(LossDetector, OnlyALeaderOfThatTermMustHaveAllAcknowledgedEntries) {
  LossDetector detector(threeEntries());
  EXPECT_FALSE(detector.check(acknowledgement(2, 9))) << "sent, but lost in a crash";
  detector.onReady(3, {{.term = 3, .index = 4}});
  detector.onReady(3, {});
  EXPECT_FALSE(detector.check(acknowledgement(2, 9)));
  EXPECT_FALSE(detector.check(acknowledgement(3, 4))) << "not written here yet";
  EXPECT_TRUE(detector.check(acknowledgement(3, 5)));
}

using LostEntries = Servers;

TEST_F(LostEntries, TheServerEndsAndDoesNotStartAgain) {
  const NodeId id = follower();
  raftpb::Message m = heartbeat(server(id).status().hardState.term + 1, 1000);
  m.to = id;
  EXPECT_TRUE(server(id).process({}, m));
  EXPECT_EQ(server(id).ended().recv(), lostEntriesError());
  kill(id);
  EXPECT_NE(recordedLoss(disks_[id]).value_or("").find("entry 1000"), std::string::npos);
  Lines application;
  EXPECT_EQ(Server::start(disks_[id], {.peer = {.id = id}}, application).error(),
            lostEntriesError());
}

}  // namespace
}  // namespace server
