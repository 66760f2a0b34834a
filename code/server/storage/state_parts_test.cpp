// The parts that hold, measure and receive the replicated state, at their limits.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "fs/flaky_disk_test.hpp"
#include "fs/replace.hpp"
#include "raft/memory_storage.hpp"
#include "rafthttp/merge.hpp"
#include "server/examples/notes.hpp"
#include "server/metrics/events.hpp"
#include "server/metrics/measured_directory.hpp"
#include "server/storage/state_files.hpp"
#include "server/testing/driver_test.hpp"

namespace server::test::state_parts {
namespace {

using rafthttp::markOf;
using Names = std::vector<std::string>;

const std::string kMembers = R"({"members":[{"id":1,"peerURLs":[]}],"removed":[]})";

std::string stateWith(const std::string& rest) {
  return rafthttp::merge({kMembers, rest});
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

TEST(StateEstimate, HasShrunkIfTheExcessIsMoreThanTwiceTheLimitAndTheState) {
  SnapshotPolicy policy({.snapshotBytes = 100});
  policy.onCommitted({{.data = std::string(52, 'x')}});  // 100 bytes of log
  EXPECT_FALSE(policy.hasShrunk({.bytes = 10, .snapshotBytes = 111}));
  EXPECT_TRUE(policy.hasShrunk({.bytes = 10, .snapshotBytes = 112}));
  EXPECT_FALSE(policy.hasShrunk({.bytes = 200, .snapshotBytes = 501}));
  EXPECT_TRUE(policy.hasShrunk({.bytes = 200, .snapshotBytes = 502}));
  EXPECT_FALSE(policy.hasShrunk({.bytes = 5000, .snapshotBytes = 10}));
  policy.onSnapshot({.snapshotBytes = 112});
  EXPECT_TRUE(policy.hasShrunk({.bytes = 10, .snapshotBytes = 10}));
}

class ReceivedFiles : public testing::Test {
 protected:
  static raftpb::Message messageAt(raft::Index index) {
    const raftpb::Snapshot snapshot{"members", {.index = index, .term = 1}};
    return {.term = 1, .snapshot = std::make_shared<raftpb::Snapshot>(snapshot)};
  }

  // Returns the first 64 bytes of a bbolt file with three pages of 100 bytes.
  static std::string header() {
    std::string bytes(64, '\0');
    bytes.replace(16, 4, "\xed\xda\x0c\xed");
    bytes[24] = 100;
    bytes[56] = 3;
    return bytes;
  }

  void store(StateFiles& files, raft::Index index) {
    const auto arriving = *files.receive(messageAt(index));
    EXPECT_FALSE(arriving->add("state") || arriving->finish());
  }

  const std::shared_ptr<raft::MemoryStorage> log_ =
      std::make_shared<raft::MemoryStorage>();
  fs::MemoryDisk disk_;
};

TEST_F(ReceivedFiles, DatabaseSizeNeedsExactly64Bytes) {
  EXPECT_EQ(databaseSize(header()).value_or(0), 300U);
}

TEST_F(ReceivedFiles, InterruptedTransferAndStatesBeforeTheSnapshotAreRemoved) {
  ASSERT_FALSE(fs::replaceFile(disk_, "arriving.db", "interrupted"));
  StateFiles files(disk_, log_, {});
  EXPECT_EQ(*disk_.names(), Names());
  store(files, 10);
  store(files, 20);
  ASSERT_FALSE(log_->applySnapshot(*messageAt(20).snapshot));
  store(files, 30);
  EXPECT_FALSE(*files.open(messageAt(10).snapshot->metadata));
  EXPECT_TRUE(*files.open(messageAt(20).snapshot->metadata));
}

TEST_F(ReceivedFiles, FinishedTransferReleasesItsFileAndLeavesTheNextTransferAlone) {
  StateFiles files(disk_, log_, {});
  auto first = *files.receive(messageAt(10));
  ASSERT_FALSE(first->finish());
  EXPECT_FALSE(files.open(messageAt(10).snapshot->metadata).error());
  const auto second = *files.receive(messageAt(20));
  first.reset();
  EXPECT_FALSE(second->finish());
}

TEST_F(ReceivedFiles, FailedCreateOrRenameIsReportedAndLeavesNoFile) {
  for (const std::size_t call : {0U, 3U}) {  // the calls between them are sync and names
    fs::FlakyDisk disk(call);
    StateFiles files(disk, log_, {});
    files.makesItsOwn();
    disk.arm();
    {
      const auto arriving = files.receive(messageAt(10));
      EXPECT_EQ(arriving ? (*arriving)->finish() : arriving.error(), std::errc::io_error);
    }
    EXPECT_EQ(*disk.names(), Names());
  }
}

TEST(MeasuredDisk, ForwardsEveryCallAndRecordsTheDurationOfEachFsync) {
  fs::MemoryDisk disk;
  Metrics metrics;
  MeasuredDirectory measured(disk, metrics);
  EXPECT_EQ(measured.open("log").error(), std::errc::no_such_file_or_directory);
  const fs::FilePtr file = *measured.create("1.snap");
  EXPECT_FALSE(file->write(0, "tea") || file->resize(2));
  EXPECT_EQ(*file->read(0, *file->size()), "te");
  disk.failNextSync();
  EXPECT_EQ(file->sync(), std::errc::io_error);
  EXPECT_TRUE(metrics.walSync.isEmpty());
  EXPECT_FALSE(metrics.snapshotSync.isEmpty());
  EXPECT_EQ(metrics.walBytes.load(), 0U);
  metrics.answered(RequestType::Put, true, std::chrono::milliseconds(1));
  EXPECT_TRUE(metrics.requests[1][0].isEmpty());
  EXPECT_FALSE(metrics.requests[1][1].isEmpty());
}

TEST(EventHistory, NamesTheIndexOfAppendsAndOfTheirResponsesOnly) {
  using std::chrono::microseconds;
  const auto now = [] {
    const auto time = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<microseconds>(time).count();
  };
  const auto before = now();
  Events events;
  events.received({.type = MessageType::MsgAppResp, .index = 6, .entries = {{}}});
  events.sent({.type = MessageType::MsgVote, .index = 6});
  const std::string all = events.since(0);
  EXPECT_NE(all.find(R"("text":"MsgAppResp 6","state":"StateFollower"},{"number":2,)"),
            std::string::npos);
  EXPECT_TRUE(all.ends_with(R"("text":"MsgVote","state":"StateFollower"}])"));
  const std::string start = R"([{"number":1,"at":)";
  ASSERT_TRUE(all.starts_with(start));
  const auto at = std::stoll(all.substr(start.size()));
  EXPECT_TRUE(before <= at && at <= now());
}

TEST(ConfirmerLimits, DropsTheOldestReadAbove4096AndIgnoresUnsentHeartbeats) {
  raftpb::Message last;
  ReadConfirmer confirmer(1, [&](const raftpb::Message& m) { last = m; });
  confirmer.open(5, 10, {1, 2});
  std::vector<int> confirmed;
  for (int read = 0; read <= 4096; ++read) {
    confirmer.ask([&confirmed, read](raft::Index) { confirmed.push_back(read); });
  }
  const auto respond = [&](const std::string& suffix) {
    return confirmer.take({.type = MessageType::MsgHeartbeatResp,
                           .from = 2,
                           .term = 5,
                           .context = base::text(last.context.view(), suffix)});
  };
  EXPECT_TRUE(respond("0"));  // ten times the last number
  EXPECT_TRUE(confirmed.empty());
  EXPECT_FALSE(confirmer.take(last)) << "a heartbeat is for the node";
  confirmer.close();
  confirmer.open(5, 11, {1, 2});  // the same term keeps its reads
  EXPECT_TRUE(respond(""));
  ASSERT_EQ(confirmed.size(), 4096U);
  EXPECT_EQ(confirmed.front(), 1);
}

}  // namespace
}  // namespace server::test::state_parts
