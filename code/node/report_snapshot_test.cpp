// Tests the transport's snapshot reports to a Node, and the snapshots of a storage that
// two threads share.
#include <gtest/gtest.h>

#include <optional>

#include "csp/select.hpp"
#include "node/doors_test.hpp"
#include "node/locked_storage.hpp"
#include "node/start.hpp"

namespace node::test {
namespace {

using raft::SnapshotStatus;
using raftpb::Message;

class ReportSnapshot : public testing::Test, protected AtTheDoors {
 protected:
  Answer report(SnapshotStatus status) {
    return call([status](Node& n) {
      n.reportSnapshot(2, status);
      return base::Error();
    });
  }
};

TEST_F(ReportSnapshot, PassesThePeerAndTheStatusToTheLoop) {
  for (const auto status :
       {SnapshotStatus::SnapshotFinish, SnapshotStatus::SnapshotFailure}) {
    const Answer answer = report(status);
    const Message m = *doors.recvc.recv();
    EXPECT_EQ(m.type, raftpb::MessageType::MsgSnapStatus);
    EXPECT_EQ(m.from, 2u);
    EXPECT_EQ(m.reject, status == SnapshotStatus::SnapshotFailure);
    EXPECT_TRUE(returned(answer));
  }
}

TEST_F(ReportSnapshot, UnreachablePeerIsReportedInTheSameWay) {
  const Answer answer = call([](Node& n) {
    n.reportUnreachable(2);
    return base::Error();
  });
  EXPECT_EQ(doors.recvc.recv(),
            (Message{.type = raftpb::MessageType::MsgUnreachable, .from = 2}));
  EXPECT_TRUE(returned(answer));
}

TEST_F(ReportSnapshot, IsReleasedByTheStop) {
  const Answer answer = report(SnapshotStatus::SnapshotFailure);
  doors.done.close();
  EXPECT_TRUE(returned(answer));
}

raftpb::Snapshot stateAt(raft::Index index) {
  raftpb::Snapshot snapshot;
  snapshot.data = "the state";
  snapshot.metadata = {.confState = {.voters = {1, 2}}, .index = index, .term = 1};
  return snapshot;
}

TEST(LockedStorage, WritesTheSnapshotOfAReadyBeforeItsEntries) {
  const auto storage = memoryOf({1, 2});
  storage->save({.hardState = raft::HardState{.term = 1, .commit = 12},
                 .entries = {{.term = 1, .index = 13}},
                 .snapshot = std::make_shared<raftpb::Snapshot>(stateAt(12))});
  EXPECT_EQ(*storage->snapshot(), stateAt(12));
  EXPECT_EQ(storage->firstIndex(), 13u);
  EXPECT_EQ(storage->lastIndex(), 13u);
}

TEST(LockedStorage, MakesASnapshotOfWhatWillBeCompacted) {
  const auto storage = memoryOf({1, 2});
  storage->save({.entries = {{.term = 1, .index = 1}, {.term = 1, .index = 2}}});
  EXPECT_TRUE(storage->createSnapshot(1, std::nullopt, "the state"));
  EXPECT_EQ(storage->compact(1), base::Error());
  EXPECT_EQ(*storage->snapshot(), stateAt(1));
}

// etcd: TestNodeRestartFromSnapshot.
TEST(StartNode, AgainBeginsAfterItsSnapshot) {
  const auto storage = memoryOf({});
  storage->save({.hardState = raft::HardState{.term = 1, .commit = 3},
                 .entries = {{.term = 1, .index = 3, .data = "foo"}},
                 .snapshot = std::make_shared<raftpb::Snapshot>(stateAt(2))});
  const auto node = restartNode({.id = 1, .storage = storage});
  const raft::ReadyPtr rd = *node->ready().recv();
  ASSERT_EQ(rd->committedEntries.size(), 1u);
  EXPECT_EQ(rd->committedEntries[0].data, "foo");
  EXPECT_EQ(rd->snapshot, nullptr) << "the snapshot is already in the storage";
  node->advance();
  node->stop();
}

}  // namespace
}  // namespace node::test
