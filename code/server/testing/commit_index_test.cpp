// Tests when a Server fsyncs a commit index that has arrived without entries.
#include <gtest/gtest.h>

#include "raft/confchange/entry.hpp"
#include "server/testing/scripted_server_test.hpp"

namespace server::test {
namespace {

// Member 1 follows member 3, and member 4 is a learner.
class LoneCommitIndex : public ScriptedServer {
 protected:
  static constexpr raft::Index kIndex = kSnapshotIndex + 1;

  ~LoneCommitIndex() override { stop(); }

  // Starts the member, lets it append `entry`, and then commits `entry` by a heartbeat.
  void startAndCommit(raftpb::Entry entry) {
    options_.limits.makesSnapshots = false;  // a snapshot would fsync the index too
    prepare({1, 2, 3}, {4});
    durableCommit_ = kSnapshotIndex;
    disk_.afterEachChange([this] {
      fs::MemoryDisk after = disk_.powerCut(random_);
      snap::Found found;
      if (snap::DiskStorage::open(after, found, 4096))
        durableCommit_ = found.state.commit;
    });
    start();
    entry.term = 1;
    entry.index = kIndex;
    receive({.type = MessageType::MsgApp,
             .from = 3,
             .term = 1,
             .logTerm = 1,
             .index = kSnapshotIndex,
             .entries = {entry}});
    ASSERT_TRUE(eventually([&] { return server_->log().lastIndex() == kIndex; }));
    receive({.type = MessageType::MsgHeartbeat, .from = 3, .term = 1, .commit = kIndex});
    ASSERT_TRUE(eventually([&] { return server_->status().applied == kIndex; }));
  }

  csp::Atomic<raft::Index> durableCommit_ = 0;  // what a power cut would leave
  base::Random random_{1};
};

TEST_F(LoneCommitIndex, OfAnOrdinaryEntryIsFsyncedOnlyAtACleanStop) {
  startAndCommit({.data = "tea"});
  EXPECT_EQ(durableCommit_.load(), kSnapshotIndex);
  stop();
  EXPECT_EQ(durableCommit_.load(), kIndex);
}

TEST_F(LoneCommitIndex, OfEveryMembershipChangeIsFsyncedAtOnce) {
  using enum ConfChangeType;
  for (const ConfChangeType type : {ConfChangeAddNode, ConfChangeRemoveNode,
                                    ConfChangeUpdateNode, ConfChangeAddLearnerNode}) {
    startAndCommit(raft::confchange::entryOf(
        raftpb::ConfChange{.type = type, .nodeId = 4, .context = toJson(member(4))}));
    EXPECT_TRUE(eventually([&] { return durableCommit_ == kIndex; }))
        << "type " << static_cast<int>(type);
  }
}

TEST_F(LoneCommitIndex, AFailedFsyncAtTheStopIsLogged) {
  startAndCommit({.data = "tea"});
  disk_.afterEachChange([this] { disk_.failNextSync(); });
  stop();
  EXPECT_TRUE(hasLogged("cannot save the commit index: "));
}

}  // namespace
}  // namespace server::test
