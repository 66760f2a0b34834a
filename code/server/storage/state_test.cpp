// Tests the replicated state: its format, its members, and the estimate of its size.
#include "server/storage/state.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "rafthttp/merge.hpp"
#include "server/examples/notes.hpp"
#include "server/testing/driver_test.hpp"

namespace server::test {
namespace {

using rafthttp::markOf;

// Returns a snapshot's data: one member, followed by `rest`.
std::string stateWith(const std::string& rest) {
  return rafthttp::merge({R"({"members":[{"id":1,"peerURLs":[]}],"removed":[]})", rest});
}

TEST(ReplicatedState, KeepsTheNewestFormatThatItHasAppliedOrRestored) {
  Cluster cluster;
  CountedText app;
  State state(cluster, app);
  state.restore(stateWith("a"));
  EXPECT_EQ(state.save(), stateWith("a"));
  state.apply({.data = markOf(2) + "b"});
  state.apply({.data = "c"});
  EXPECT_EQ(state.save(), stateWith(markOf(2) + "abc"));
  Cluster otherCluster;
  Notes notes;
  State other(otherCluster, notes);
  other.restore(state.save());
  EXPECT_EQ(notes.save(), "abc");
  EXPECT_EQ(other.save(), state.save());
}

TEST(ReplicatedState, IsNotRestoredFromAFormatThatIsTooNew) {
  Cluster cluster;
  Notes notes;
  State(cluster, notes).restore(stateWith(markOf(rafthttp::kNewestFormat + 1) + "x"));
  EXPECT_TRUE(cluster.members().empty());
  EXPECT_EQ(notes.save(), "");
}

TEST(ReplicatedState, WithIncompleteMembersHasTheFirstFormat) {
  const std::string state = stateWith("");
  for (const std::size_t size : {std::size_t{3}, state.size() - 1, state.size()}) {
    EXPECT_EQ(formatOfState(state.substr(0, size)), 1U) << size;
  }
}

TEST(ReplicatedState, HidesARejectedChangeFromRaftAndFromTheCluster) {
  Cluster cluster;
  Notes notes;
  State state(cluster, notes);
  state.restore(stateWith(""));
  const auto add = raftpb::ConfChangeType::ConfChangeAddNode;
  const auto remove = raftpb::ConfChangeType::ConfChangeRemoveNode;
  const auto ofRaft = [](const raftpb::ConfChangeV2& change) {
    return raftpb::ConfState{{change.changes[0].nodeId, change.changes[1].nodeId}};
  };
  EXPECT_EQ(state.applyConfChange({.changes = {{remove, 1}, {add, 2}}}, ofRaft).voters,
            (std::vector<NodeId>{raft::kNone, 2}));
  EXPECT_EQ(cluster.members().size(), 2U);
}

TEST(ReplicatedState, FormatOfAReopenedMemberComesFromItsSnapshotToo) {
  fs::MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 1, notes, {.segmentSize = 1024});
  const raftpb::Snapshot snapshot{stateWith(markOf(2)), {.index = 5, .term = 1}};
  ASSERT_FALSE(member.write({.hardState = raft::HardState{1, 0, 5},
                             .snapshot = std::make_shared<raftpb::Snapshot>(snapshot)}));
  Formats without(0);
  EXPECT_FALSE(without.open(member));
  EXPECT_TRUE(without.take({.entries = {{.data = markOf(9)}}}, member) == Result(false));
  EXPECT_EQ(member.format(), 1U);
  Formats formats(2);
  EXPECT_FALSE(formats.open(member));
  EXPECT_EQ(member.format(), 2U);
  disk.afterEachChange([] { ADD_FAILURE() << "the log has that format already"; });
  EXPECT_FALSE(Formats(2).open(member));
  disk.afterEachChange([] {});
  disk.failNextSync();
  Formats newer(3);
  EXPECT_EQ(newer.take({.entries = {{.data = markOf(3)}}}, member).error(),
            std::errc::io_error);
  EXPECT_EQ(newer.now(), 1U);
}

// Reports no size, and puts the rows for etcd into its file.
struct Unmeasured final : Application {
  void apply(const raftpb::Entry&) override {}
  std::string save() const override { return "saved"; }
  void restore(std::string_view) override {}
  raft::Index snapshotCount() const override { return 77; }
  snap::WriteState saveFileWith(const Buckets& given) const override {
    rows = given;
    return nullptr;
  }
  mutable Buckets rows;
};

TEST(StateEstimate, IsTheSizeOfTheNewestSnapshotIfTheApplicationReportsNone) {
  Cluster cluster;
  Unmeasured app;
  State state(cluster, app);
  Applier applier(state, {"12345", {.index = 3}}, [] {});
  const auto progress = [&] {
    const ApplyProgress now = applier.progress();
    return base::text(now.applied, " ", now.size.bytes, " ", now.size.snapshotBytes, " ",
                      now.size.minSnapshotEntries);
  };
  EXPECT_EQ(progress(), "3 5 5 77");
  const Buckets rows = {{"members", {{"1", "one"}}}};
  std::string duringCapture;
  applier.enqueueCapture(
      "{}", [&](const CapturedState&) { duringCapture = progress(); }, {}, rows);
  ASSERT_TRUE(*applier.runNext());
  EXPECT_EQ(duringCapture, "3 15 15 77");
  EXPECT_TRUE(app.rows == rows);
  const raftpb::Snapshot leaders{stateWith("x"), {.index = 9}};
  applier.enqueueRestore(std::make_shared<raftpb::Snapshot>(leaders), nullptr);
  ASSERT_TRUE(*applier.runNext());
  EXPECT_EQ(progress(), "9 58 58 77");
}

#if STAGE >= PERFORMANCE
TEST(StateEstimate, PostponesTheCountRuleByTheQueuedEntries) {
  Cluster cluster;
  Unmeasured app;
  State state(cluster, app);
  Applier applier(state, {"12345", {.index = 3}}, [] {});
  applier.enqueueEntries({{.index = 4}, {.index = 5}});
  applier.enqueueEntries({{.index = 6}});
  applier.enqueueCapture("{}", [](const CapturedState&) {});
  for (const raft::Index queued : {3U, 1U, 0U}) {
    EXPECT_EQ(applier.progress().size.minSnapshotEntries, 77 + queued);
    ASSERT_TRUE(*applier.runNext());
  }
}

#endif
TEST(StateEstimate, FollowsEachBatchUntilARestoreFails) {
  Cluster cluster;
  CountedText app;
  app.text = "a";
  State state(cluster, app);
  Applier applier(state, {}, [] {});
  EXPECT_EQ(applier.progress().hash.value_or(0), 1U);
  applier.enqueueEntries({{.term = 1, .index = 1, .data = "bc"}});
  ASSERT_TRUE(*applier.runNext());
  EXPECT_EQ(applier.progress().size.bytes, 3U);
  app.restoreError = std::make_error_code(std::errc::io_error);
  fs::MemoryDisk disk;
  const raftpb::Snapshot leaders{stateWith(""), {.index = 9}};
  applier.enqueueRestore(std::make_shared<raftpb::Snapshot>(leaders), *disk.create("db"));
  applier.enqueueMeasure();
  for (int call = 0; call < 2; ++call) {
    EXPECT_EQ(applier.runNext().error(), app.restoreError);
  }
  EXPECT_EQ(applier.progress().applied, 1U);
}

}  // namespace
}  // namespace server::test
