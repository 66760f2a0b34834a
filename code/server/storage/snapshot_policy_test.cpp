// Tests the three reasons for a snapshot, and the entries that stay in memory.
#include "server/storage/snapshot_policy.hpp"

#include <gtest/gtest.h>

#include <string>

#include "raft/memory_storage.hpp"

namespace server {
namespace {

// Returns entries from index 1 on, for each of which bytesOf() returns 100.
raftpb::Entries entriesOf100Bytes(raft::Index count) {
  raftpb::Entries entries;
  for (raft::Index index = 1; index <= count; ++index) {
    entries.push_back({.term = 1, .index = index, .data = std::string(52, 'x')});
  }
  return entries;
}

// Commits entries until a snapshot is due, takes it, and returns their number.
int entriesUntilSnapshot(SnapshotPolicy& policy, const StateSize& size) {
  int count = 0;
  for (; !policy.isDue(size); ++count) policy.onCommitted(entriesOf100Bytes(1));
  policy.onSnapshot(size);
  return count;
}

TEST(SnapshotPolicy, FollowsTheCountThatTheCurrentStateAsksFor) {
  SnapshotPolicy policy({.snapshotCount = 5});
  EXPECT_EQ(entriesUntilSnapshot(policy, {}), 5);
  EXPECT_EQ(entriesUntilSnapshot(policy, {.minSnapshotEntries = 50}), 50);
  EXPECT_EQ(entriesUntilSnapshot(policy, {.minSnapshotEntries = 2}), 5);
}

TEST(SnapshotPolicy, WaitsUntilTheLogIsLargerThanTheLimitAndHalfTheState) {
  SnapshotPolicy policy({.snapshotBytes = 1000});
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(entriesUntilSnapshot(policy, {.bytes = 300, .snapshotBytes = 300}), 11);
  }
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(entriesUntilSnapshot(policy, {.bytes = 5000, .snapshotBytes = 5000}), 26);
  }
}

TEST(SnapshotPolicy, ReplacesBothSnapshotsOfAStateThatHasShrunk) {
  SnapshotPolicy policy({.snapshotBytes = 1000});
  EXPECT_FALSE(policy.hasShrunk({.bytes = 20'000, .snapshotBytes = 50'000}));
  EXPECT_EQ(entriesUntilSnapshot(policy, {.bytes = 10, .snapshotBytes = 50'000}), 1);
  EXPECT_EQ(entriesUntilSnapshot(policy, {.bytes = 10, .snapshotBytes = 10}), 1);
  EXPECT_EQ(entriesUntilSnapshot(policy, {.bytes = 10, .snapshotBytes = 10}), 11);
}

TEST(SnapshotPolicy, KeepsCatchUpEntriesWithinBothLimits) {
  raft::MemoryStorage log;
  log.append(entriesOf100Bytes(30));
  const auto compactIndex = [&](raft::Index entries, std::uint64_t bytes) {
    return SnapshotPolicy({.catchUpEntries = entries, .catchUpBytes = bytes})
        .compactIndex(log, 20);
  };
  EXPECT_EQ(compactIndex(5, 10'000), 15U);
  EXPECT_EQ(compactIndex(5, 300), 17U);
  EXPECT_EQ(compactIndex(5, 299), 18U);
  EXPECT_EQ(compactIndex(0, 10'000), 20U);
  EXPECT_EQ(compactIndex(100, 10'000), 0U);
}

#if STAGE >= PLANTED_BUGS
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
#endif

}  // namespace
}  // namespace server
