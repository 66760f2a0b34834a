// Tests which faults the simulator injects into the files of stopped members, and which
// faults it accepts as undetectable.
#include "sim/damage.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "sim/cluster.hpp"
#include "sim/disk.hpp"
#include "snap/disk_storage.hpp"
#include "wal/files.hpp"

namespace sim {
namespace {

using server::oracle::DiskFault;

// One segment with 20 writes, each of one entry and the commit index of the entry before.
class RecordedLog : public testing::Test {
 protected:
  RecordedLog() {
    disk_.keepHistory();
    auto storage = *snap::DiskStorage::create(disk_, "member 1", 8192);
    for (Index i = 1; i <= 20; ++i) {
      const raftpb::Entry entry = {.term = 1, .index = i, .data = std::string(200, 'x')};
      EXPECT_FALSE(storage.save({.term = 1, .commit = i - 1}, {entry}));
    }
  }

  bool isUndetectable(DiskFault::Kind kind, std::size_t offset) {
    return disk_.history().isUndetectable(server::oracle::filesOf(disk_),
                                          {kind, wal::nameOf({}), offset}, {});
  }

  Disk disk_;
};

TEST_F(RecordedLog, LostEndIsUndetectable) {
  EXPECT_TRUE(isUndetectable(DiskFault::Kind::Truncate, 1024));
}

TEST_F(RecordedLog, DamageBeforeLaterWritesMustBeDetected) {
  EXPECT_FALSE(isUndetectable(DiskFault::Kind::ZeroSector, 1024));
  EXPECT_FALSE(isUndetectable(DiskFault::Kind::FlipBit, 1024));
}

TEST_F(RecordedLog, AllFiveKindsOfFaultAreChosen) {
  const server::oracle::Files files = server::oracle::filesOf(disk_);
  base::Random random(1);
  std::set<DiskFault::Kind> kinds;
  for (int i = 0; i < 50; ++i) {
    if (const auto fault = disk_.history().chooseFault(files, random)) {
      kinds.insert(fault->kind);
    }
  }
  EXPECT_EQ(kinds.size(), 5U);
}

TEST(DamagedMembers, ReachEveryOutcomeAndKeepAllWrites) {
  const server::Limits limits = {.snapshotCount = 9, .segmentSize = 2048};
  Cluster cluster({.members = limits, .damagesDisks = true});
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(cluster.recover());
  EXPECT_FALSE(cluster.carryOut({What::Damage, 1, 1})) << "the member is running";
  for (NodeId id = 1; id <= cluster.size(); ++id) {
    cluster.carryOut({What::Crash, id});
    for (std::uint64_t n = 0; n < 100; ++n)
      cluster.carryOut({What::Damage, id, 100 * id + n});
  }
  EXPECT_TRUE(cluster.recover());
  EXPECT_EQ(cluster.judge().complaint(), "");
  using enum Sight;
  for (const Sight sight : {DamageRefused, DamageRepaired, DamageUndetectable}) {
    const auto place = static_cast<std::size_t>(sight);
    EXPECT_GT(cluster.sights().count(place), 0U) << kNames[place];
  }
}

}  // namespace
}  // namespace sim
