// Tests of the latency histogram, the model of group commit and its load generators.
#include "rafttest/load_model.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "base/random.hpp"
#include "rafttest/latency_histogram.hpp"

namespace rafttest::load_model_test {
namespace {

using Times = std::vector<Micros>;

constexpr Micros kSecond = 1'000'000;
constexpr LogModel kStalling{.stallFrom = kSecond / 2, .stallUntil = kSecond * 6 / 10};

// Returns the time at which each put is acknowledged.
Times acknowledgements(const LogModel& model, const Times& arrivals) {
  GroupCommitLog log(model);
  for (const Micros arrival : arrivals) log.submit(arrival);
  Times ends;
  while (log.hasPuts()) {
    const SyncedBatch batch = log.syncNext();
    ends.insert(ends.end(), batch.arrivals.size(), batch.end);
  }
  return ends;
}

// INV-PERFORMANCE-1
TEST(GroupCommit, APutThatArrivesDuringAnFsyncWaitsForTheNext) {
  EXPECT_EQ(acknowledgements({}, {0, 1}), (Times{1010, 2020}))
      << "an fsync cannot cover a put that arrives after the fsync began";
}

// INV-PERFORMANCE-2
TEST(GroupCommit, AllWaitingPutsShareOneFsync) {
  EXPECT_EQ(acknowledgements({}, {0, 200, 700, 1010}), (Times{1010, 2040, 2040, 2040}));
}

// INV-PERFORMANCE-2
TEST(GroupCommit, AnIdleLogDoesNotWaitForMorePuts) {
  EXPECT_EQ(acknowledgements({}, {300, 5000}), (Times{1310, 6010}));
}

TEST(GroupCommit, ABatchEndsAtItsLimit) {
  EXPECT_EQ(acknowledgements({.maxBatch = 2}, {0, 0, 0}), (Times{1020, 1020, 2030}));
}

TEST(GroupCommit, AStallPostponesOnlyBatchesThatHaveNotStarted) {
  EXPECT_EQ(acknowledgements({.stallFrom = 500, .stallUntil = 9000}, {0, 600, 8000}),
            (Times{1010, 10020, 10020}));
}

// INV-PERFORMANCE-3
TEST(Percentiles, AreAtMostOnePercentAboveTheSortedLatencies) {
  base::Random random(1);
  for (int round = 0; round < 20; ++round) {
    LatencyHistogram histogram;
    Times sorted(1 + random.below(300));
    for (Micros& latency : sorted) {
      latency = random.below(2U << random.below(30));
      histogram.record(latency);
    }
    std::ranges::sort(sorted);
    for (const std::int64_t perMille : {1, 500, 900, 990, 999, 1000}) {
      std::size_t rank = 1;
      while (rank * 1000 < sorted.size() * static_cast<std::size_t>(perMille)) ++rank;
      const Micros exact = sorted[rank - 1];
      EXPECT_GE(histogram.percentile(perMille), exact);
      EXPECT_LE(histogram.percentile(perMille), exact + exact / 100)
          << "a percentile must be at most 1 % above the exact value";
    }
  }
}

TEST(Percentiles, OfMergedHistogramsAreNotTheMeanOfTheirPercentiles) {
  LatencyHistogram busy;
  LatencyHistogram slow;
  for (int i = 0; i < 995; ++i) busy.record(1000);
  for (int i = 0; i < 5; ++i) slow.record(101'000);
  EXPECT_EQ(slow.percentile(990), 101'000);
  busy.merge(slow);
  EXPECT_EQ(busy.count(), 1000);
  EXPECT_EQ(busy.percentile(990), 1000);
  EXPECT_EQ(busy.percentile(999), 101'000);
}

TEST(Percentiles, OfAnEmptyHistogramAreZero) {
  EXPECT_EQ(LatencyHistogram().percentile(500), 0);
}

TEST(ClosedLoop, ThroughputIsClientsDividedByLatency) {
  const LoadReport report = runClosedLoop({}, 100, 0, kSecond);
  EXPECT_EQ(report.latencies.percentile(1), 2000);
  EXPECT_EQ(report.latencies.percentile(1000), 2000);
  EXPECT_EQ(report.putsPerSecond(), 100 * kSecond / 2000);
}

TEST(ClosedLoop, OmitsThePutsThatAStallWouldHaveDelayed) {
  const LoadReport report = runClosedLoop(kStalling, 1, 990, kSecond);
  EXPECT_EQ(report.latencies.count(), 450);
  EXPECT_EQ(report.latencies.percentile(990), 1010);
  EXPECT_GT(report.latencies.percentile(1000), 100'000);
}

// INV-PERFORMANCE-4
TEST(OpenLoop, KeepsSendingDuringAStall) {
  const LoadReport report = runOpenLoop(kStalling, 2000, kSecond);
  EXPECT_EQ(report.latencies.count(), 500);
  EXPECT_EQ(report.latencies.percentile(500), 1010);
  EXPECT_GT(report.latencies.percentile(990), 90'000);
}

// INV-PERFORMANCE-4
TEST(OpenLoop, LatencyIncludesTheWaitInTheQueue) {
  const LoadReport report = runOpenLoop({.putTime = 0, .maxBatch = 1}, 500, 2000);
  EXPECT_EQ(report.latencies.percentile(1), 1000);
  EXPECT_EQ(report.latencies.percentile(1000), 2500);
}

}  // namespace
}  // namespace rafttest::load_model_test
