// Tests the thread that removes compacted records, and the pauses between its slices.
#include "etcdserver/services/compactor.hpp"

#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "etcdserver/rpc/pacer.hpp"
#include "grpc/served_test.hpp"

namespace etcdserver {
namespace {

// Overwrites one key often enough to need several slices, and compacts.
void churnAndCompact(backend::Backend& backend, raftpb::Index& index) {
  using apply::test::entryOf;
  for (int i = 0; i < 3500; ++i)
    backend.apply(entryOf(++index, apply::test::putOf("a", "")));
  const etcdserverpb::CompactionRequest all{.revision = backend.view().currentRev()};
  backend.apply(entryOf(++index, all));
}

TEST(Compactor, FinishesEveryCompactionWithNothingElseGoingOn) {
  backend::Backend backend;
  const Compactor compactor(backend);
  raftpb::Index index = 0;
  for (int round = 0; round < 2; ++round) {
    churnAndCompact(backend, index);
    EXPECT_TRUE(csp::eventually([&] { return backend.view().size() == 1; }));
  }
}

TEST(Compactor, CallsBackAfterTheRemovalAndAlsoWhenItIsIdle) {
  backend::Backend backend;
  csp::Atomic<std::size_t> records = 0;
  Compactor compactor(backend);
  raftpb::Index index = 0;
  churnAndCompact(backend, index);
  for (int round = 0; round < 3; ++round) {
    records = 0;
    compactor.whenFinished([&] { records = backend.view().size(); });
    ASSERT_TRUE(csp::eventually([&] { return records > 0; }));
    EXPECT_EQ(records, 1U);
  }
}

TEST(Compactor, ReleasesMemoryAfterTheStoreHasShrunk) {
  backend::Backend backend;
  csp::Atomic<std::size_t> recordsAtRelease = 0;
  const Compactor compactor(backend, [&] { recordsAtRelease = backend.view().size(); });
  raftpb::Index index = 0;
  churnAndCompact(backend, index);
  ASSERT_TRUE(csp::eventually([&] { return recordsAtRelease > 0; }));
  EXPECT_EQ(recordsAtRelease, 1U);
}

TEST(Compactor, LeavesCompactionsToTheBackendWhenItIsDestroyed) {
  backend::Backend backend;
  { const Compactor compactor(backend); }
  raftpb::Index index = 0;
  churnAndCompact(backend, index);
  EXPECT_EQ(backend.view().size(), 1U);
}

TEST(SliceSize, FollowsTheCostOfARecordInBothDirections) {
  using std::chrono::microseconds;
  std::size_t records = kMinRecordsPerSlice;
  const auto settle = [&](microseconds perRecord) {
    const auto elapsed = [&] { return perRecord * static_cast<int>(records); };
    for (int i = 0; i < 30; ++i) records = nextSliceRecords(records, elapsed());
    return elapsed();
  };
  for (const int cost : {2, 40, 5}) {
    const microseconds elapsed = settle(microseconds(cost));
    EXPECT_GE(elapsed.count(), 400) << cost;
    EXPECT_LE(elapsed.count(), 1250) << cost;
  }
  settle(microseconds(5000));
  EXPECT_EQ(records, kMinRecordsPerSlice);
  settle(microseconds(0));
  EXPECT_EQ(records, mvcc::kMaxRecordsPerSlice);
}

TEST(Pacer, SleepsAgainAfterEachIntervalOfWork) {
  Pacer pacer;
  for (int round = 0; round < 3; ++round) {
    const csp::TimePoint start = csp::Clock::now();
    pacer.betweenSlices();
    EXPECT_GE(csp::Clock::now() - start, Pacer::kInterval);
    std::ignore = csp::after(Pacer::kInterval).recv();
  }
}

}  // namespace
}  // namespace etcdserver
