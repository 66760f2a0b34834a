// Tests the metrics of a Server and of its disk.
#include "server/metrics/metrics.hpp"

#include "server/metrics/measured_directory.hpp"
#include "server/testing/servers_test.hpp"

namespace server {
namespace {

using namespace std::chrono_literals;

TEST(Histogram, BucketBoundsDouble) {
  Histogram times(1ms, 3);
  for (const auto took : {1us, 1000us, 1001us, 4000us, 4001us, 9'000'000us})
    times.add(took);
  EXPECT_EQ(
      times.text("t"),
      "t_bucket{le=\"0.001\"} 2\nt_bucket{le=\"0.002\"} 3\nt_bucket{le=\"0.004\"} 4\n"
      "t_bucket{le=\"+Inf\"} 6\nt_sum 9.010003\nt_count 6\n");
  EXPECT_EQ(Histogram(1ms, 0).text("t", "To=\"2\""),
            "t_bucket{To=\"2\",le=\"+Inf\"} 0\nt_sum{To=\"2\"} 0\nt_count{To=\"2\"} 0\n");
}

// The buckets match etcd's, because its alerts refer to some of them.
TEST(Histogram, ReachesUpToEightSeconds) {
  const std::string text = Histogram().text("t");
  EXPECT_NE(text.find("{le=\"0.512\"}"), std::string::npos) << text;
  EXPECT_NE(text.find("{le=\"8.192\"} 0\nt_bucket{le=\"+Inf\"}"), std::string::npos);
}

TEST(MeasuredDirectory, MeasuresLogAndSnapshotsSeparately) {
  fs::MemoryDisk disk;
  Metrics metrics;
  MeasuredDirectory directory(disk, metrics);
  const auto writeTo = [&](const char* name) {
    const auto file = *directory.create(name);
    EXPECT_FALSE(file->write(0, "tea"));
    EXPECT_FALSE(file->sync());
  };
  writeTo("0.tmp");
  writeTo("0000000000000001-0000000000000002.snap.tmp");
  EXPECT_EQ(metrics.walBytes, 3U);
  EXPECT_NE(metrics.walSync.text("t").find("t_count 1\n"), std::string::npos);
  EXPECT_NE(metrics.snapshotSync.text("t").find("t_count 1\n"), std::string::npos);
}

using raft::NodeId;
using test::Servers;

TEST_F(Servers, MeasureRoundTripTimesToPeers) {
  const auto tripsTo = [this](NodeId peer) {
    return server(1).metrics().with(peer, [](Metrics::OfPeer& its) {
      return its.roundTrip.text("t").find("t_count 0\n") == std::string::npos;
    });
  };
  EXPECT_TRUE(test::eventually([&] { return tripsTo(2) && tripsTo(3); }));
}

TEST_F(Servers, CountLeaderChangesAndSendFailures) {
  const NodeId lead = leader();
  const NodeId other = follower();
  const auto changes = [&] { return server(other).metrics().leaderChanges.load(); };
  const std::uint64_t before = changes();
  EXPECT_GE(before, 1U);
  kill(lead);
  elect();
  EXPECT_TRUE(test::eventually([&] { return changes() > before; }));
  EXPECT_TRUE(test::eventually([&] {
    return server(leader()).metrics().with(
        lead, [](Metrics::OfPeer& its) { return its.sendFailures > 0; });
  }));
}

#if STAGE >= PLANTED_BUGS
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
#endif

}  // namespace
}  // namespace server
