// Tests when reads may bypass the Ready thread, who confirms them, and at which index.
#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

using raftpb::ConfChangeType;

class FastReads : public Drivers {
 protected:
  FastReads() { limits_.readsAside = true; }

  // Returns null if the confirmer is closed.
  Seen fastRead(NodeId id) {
    const Seen seen = std::make_shared<Seen::element_type>();
    if (!driver(id).tryFastRead(readerOf(id, seen))) return nullptr;
    while (!network_.empty()) {  // no member gets a Ready, except to respond
      const raftpb::Message m = network_.front();
      network_.pop_front();
      if (!isLost_ || !isLost_(m)) deliver(m);
      if (m.to != id) step(m.to);
    }
    return seen;
  }
  bool isConfirmed(NodeId id) {
    const Seen seen = fastRead(id);
    return seen && seen->has_value();
  }
};

TEST_F(FastReads, AreOnlyForALeaderThatHasThemEnabled) {
  start();
  EXPECT_TRUE(isConfirmed(1));
  EXPECT_EQ(fastRead(2), nullptr);
  elect(2);
  EXPECT_EQ(fastRead(1), nullptr);
  EXPECT_TRUE(isConfirmed(2));
  limits_.readsAside = false;
  restart(3);
  elect(3);
  EXPECT_EQ(fastRead(3), nullptr);
}

// INV-API-2
TEST_F(FastReads, AreNotConfirmedByLearners) {
  start(3, 2);
  partition({1, 4, 5});
  EXPECT_FALSE(isConfirmed(1));
  partition({1, 2});
  EXPECT_TRUE(isConfirmed(1));
}

#if STAGE >= JOIN_ETCD
TEST_F(FastReads, DoNotCountALearnerThatIsListedAsAVoter) {
  start(3, 2);
  for (const NodeId id : {4U, 5U}) at(2).cluster.clearLearnerFlag(id);
  elect(2);
  partition({2, 4, 5});
  EXPECT_FALSE(isConfirmed(2));
  partition({1, 2});
  EXPECT_TRUE(isConfirmed(2));
}

#endif
TEST_F(FastReads, DoNotWaitForALearner) {
  start(1, 1);
  partition({1});
  EXPECT_TRUE(isConfirmed(1));
}

// INV-API-2
TEST_F(FastReads, FollowEachMembershipChange) {
  start(1, 1);
  change(ConfChangeType::ConfChangeUpdateNode, 2);
  const std::string promotion =
      at(1).cluster.contextOf(ConfChangeType::ConfChangeAddNode, {.id = 2});
  ASSERT_FALSE(at(1).node->proposeConfChange(raftpb::ConfChange{
      .type = ConfChangeType::ConfChangeAddNode, .nodeId = 2, .context = promotion}));
  settle();
  EXPECT_TRUE(isConfirmed(1));
  partition({1});
  EXPECT_FALSE(isConfirmed(1));
  isLost_ = nullptr;
  change(ConfChangeType::ConfChangeRemoveNode, 1);
  EXPECT_EQ(fastRead(1), nullptr);
}

// INV-API-2
TEST_F(FastReads, WaitUntilANewLeaderHasCommittedAnEntryOfItsTerm) {
  start();
  for (const auto& [before, after] : {std::pair<NodeId, NodeId>(1, 2), {2, 1}}) {
    const raft::Index index = log(before).lastIndex() + 1;
    isLost_ = [index](auto& m) { return m.commit >= index; };
    put("a", before);
    ASSERT_NE(at(after).app.text, at(before).app.text);
    isLost_ = [](auto& m) { return m.type == MessageType::MsgAppResp; };
    elect(after);
    ASSERT_EQ(driver(after).lead(), after);
    EXPECT_EQ(fastRead(after), nullptr);
    isLost_ = nullptr;
    heartbeat(after);
    EXPECT_EQ(*fastRead(after), at(before).app.text);
  }
}

// INV-API-2
TEST_F(FastReads, GiveAFollowerTheNewestCommitIndex) {
  start();
  for (const char* expected : {"a", "aa"}) {
    isLost_ = [](auto& m) { return m.to == 3 && m.type == MessageType::MsgApp; };
    put("a");
    const Seen seen = read(3);
    EXPECT_EQ(*seen, std::nullopt);
    isLost_ = nullptr;
    heartbeat();
    EXPECT_EQ(*seen, expected);
  }
}

// INV-API-2
TEST_F(FastReads, WaitForTheLeadersApplication) {
  start();
  at(1).isApplying = false;
  put("a");
  ASSERT_EQ(at(2).app.text, "a");
  const Seen seen = fastRead(1);
  EXPECT_EQ(*seen, std::nullopt);
  while (applyNext(1)) {
  }
  EXPECT_EQ(*seen, "a");
}

// INV-API-2
TEST_F(FastReads, SeeDuringAnFsyncWhatTheSameReadyHasCommitted) {
  start(1);
  ASSERT_FALSE(at(1).node->propose("a"));
  step(1);
  ASSERT_FALSE(at(1).node->propose("b"));
  const raft::Ready rd = at(1).node->ready();
  Seen seen;
  disks_[1].afterEachChange([&] {
    if (seen) return;
    seen = fastRead(1);
    EXPECT_EQ(*seen, std::nullopt);
    applyNext(1);
    EXPECT_EQ(*seen, "a");
  });
  EXPECT_FALSE(driver(1).process(rd));
  disks_[1].afterEachChange([] {});
  EXPECT_TRUE(seen);
}

// INV-API-2
TEST_F(FastReads, AreClosedWhileCommittedEntriesMayHideAMembershipChange) {
  maxCommittedBytes_ = 1;
  start(1);
  for (const char* data : {"a", "b", "c"}) ASSERT_FALSE(at(1).node->propose(data));
  step(1);
  for (int page = 0; page < 2; ++page) {
    step(1);
    EXPECT_EQ(fastRead(1), nullptr);
  }
  settle();
  EXPECT_EQ(*fastRead(1), "abc");
}

TEST_F(FastReads, EndWhenTheDiskFails) {
  start();
  disks_[1].failNextSync();
  put("a");
  ASSERT_TRUE(at(1).error);
  EXPECT_EQ(fastRead(1), nullptr);
}

TEST_F(FastReads, EndWhenTheReadyThreadEnds) {
  start();
  ASSERT_NE(fastRead(1), nullptr);
  driver(1).stop();
  EXPECT_EQ(fastRead(1), nullptr);
}

}  // namespace
}  // namespace server::test
