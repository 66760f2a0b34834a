// Tests that a leader whose fsync hangs is replaced while the other replicas read.
#include <gtest/gtest.h>

#include <future>
#include <memory>

#include "raftembed/replicas_test.hpp"
#include "raftembed/startup.hpp"
#include "server/testing/slow_disk_test.hpp"

namespace raftembed::test {
namespace {

using HungDisk = Replicas;

TEST_F(HungDisk, LeaderIsReplacedAlthoughTheOtherReplicasRead) {
  founders_ = 3;
  common_.electionTimeout = kStableElectionTimeout;
  common_.requestTimeout = milliseconds(500);
  Journal state;
  Adapter adapter(state, [](const Entry&, const std::string&) {});
  Running hung;
  hung.directory = std::make_unique<server::test::SlowDisk>();
  auto& disk = static_cast<server::test::SlowDisk&>(*hung.directory);
  auto one = std::async(std::launch::async, [this] { return open(1); });
  auto two = std::async(std::launch::async, [this] { return open(2); });
  ASSERT_EQ(start(options(0), adapter, {}, hung), "");
  ASSERT_EQ(one.get() + two.get(), "");
  ASSERT_TRUE(eventually([&] {
    for (const std::size_t i : {1U, 2U})
      std::ignore = replica(i).transferLeadership(url(0));
    return replica(1).submit("before").isApplied() &&
           replica(1).status().leader == url(0);
  }));

  disk.block("sync");
  EXPECT_TRUE(eventually([&] {
    std::ignore = replica(1).submit("hangs");
    return disk.isBlocking();
  }));
  EXPECT_TRUE(eventually([&] {
    std::ignore = replica(1).readBarrier();
    return replica(1).status().leader != url(0) && replica(2).submit("after").isApplied();
  }));
  disk.unblock();
}

}  // namespace
}  // namespace raftembed::test
