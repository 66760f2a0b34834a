// Tests the order of the Applier's tasks, its wake-ups, and the callers that wait for it.
#include "server/driver/applier.hpp"

#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

class ApplyQueue : public testing::Test {
 protected:
  void enqueue(raft::Index index, const char* data) {
    applier_.enqueueEntries({{.term = 1, .index = index, .data = data}});
  }
  void enqueueRestore(raft::Index index, const char* text) {
    CountedText other;
    other.text = text;
    const raftpb::Snapshot snapshot{State(cluster_, other).save(), {.index = index}};
    applier_.enqueueRestore(std::make_shared<raftpb::Snapshot>(snapshot), nullptr);
  }
  int runAll() {
    int tasks = 0;
    while (*applier_.runNext()) ++tasks;
    return tasks;
  }

  Cluster cluster_;
  CountedText app_;
  State state_{cluster_, app_};
  int wakeUps_ = 0;
  Applier applier_{state_, {}, [this] { ++wakeUps_; }};
};

TEST_F(ApplyQueue, WakesItsThreadOnlyAfterTheThreadFoundItEmpty) {
  enqueue(1, "a");
  enqueue(2, "b");
  ASSERT_TRUE(*applier_.runNext());
  ASSERT_TRUE(*applier_.runNext());
  enqueue(3, "c");
  EXPECT_EQ(wakeUps_, 1);
  runAll();
  enqueue(4, "d");
  EXPECT_EQ(wakeUps_, 2);
}

TEST_F(ApplyQueue, DoesNotCallTheApplicationForRaftsOwnEntries) {
  enqueue(1, "a");
  runAll();
  const int calls = app_.calls;
  enqueue(2, "");
  applier_.enqueueEntries(
      {{.type = raftpb::EntryType::EntryConfChange, .term = 1, .index = 3, .data = "x"}});
  runAll();
  EXPECT_EQ(app_.calls, calls);
  EXPECT_EQ(applier_.progress().applied, 3U);
  EXPECT_EQ(applier_.progress().hash, 1U);
}

TEST_F(ApplyQueue, ReleasesEachWaiterAtItsOwnIndex) {
  std::vector<raft::Index> released;
  for (const raft::Index index : {2U, 0U, 1U, 7U}) {
    applier_.whenApplied(index, [&released, index] { released.push_back(index); });
  }
  enqueue(1, "a");
  runAll();
  EXPECT_EQ(released, (std::vector<raft::Index>{0, 1}));
  enqueueRestore(7, "restored");
  runAll();
  EXPECT_EQ(released, (std::vector<raft::Index>{0, 1, 2, 7}));
  EXPECT_EQ(applier_.progress().hash, 8U);
  EXPECT_EQ(applier_.progress().size.snapshotBytes, 8U);
}

TEST_F(ApplyQueue, DiscardsForARestoreOnlyTheTasksThatNoCaptureNeeds) {
  std::string captured;
  enqueue(1, "a");
  applier_.enqueueCapture("members",
                          [&](CapturedState state) { captured = state.data.view(); });
  enqueue(2, "b");
  enqueueRestore(5, "first");
  enqueueRestore(9, "second");
  enqueue(10, "c");
  EXPECT_EQ(runAll(), 4);
  EXPECT_TRUE(captured.ends_with("membersa"));
  EXPECT_EQ(app_.text, "secondc");
  EXPECT_EQ(applier_.queuedBytes(), 0U);
}

TEST_F(ApplyQueue, CollectsNoMeasurementsWhileItIsBlocked) {
  for (int i = 0; i < 5; ++i) applier_.enqueueMeasure();
  app_.text = "grown";
  EXPECT_EQ(runAll(), 1);
  EXPECT_EQ(applier_.progress().size.bytes, 5U);
  EXPECT_EQ(applier_.progress().size.snapshotBytes, 0U);
}

}  // namespace
}  // namespace server::test
