// Tests full server members in the simulator, their disks, and the checks of their runs.
#include "sim/process.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rounds_test.hpp"
#include "rafttest/datadriven.hpp"
#include "rafttest/interaction_env.hpp"
#include "sim/clients.hpp"
#include "sim/run.hpp"

namespace {

using sim::Change;
using sim::Cluster;
using sim::Disk;
using sim::Op;
using sim::What;

constexpr server::Limits kSmall = {
    .snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 512, .savesAside = true};

// Three members, of which member 1 is the leader.
class Members : public testing::Test {
 protected:
  Members() {
    cluster_.carryOut({What::Campaign, 1});
    work();
  }

  // Runs the members until they are idle, but does not write background snapshots.
  void work() {
    for (bool any = true; any;) {
      any = false;
      for (raft::NodeId id = 1; id <= cluster_.size(); ++id) {
        while (cluster_.carryOut({What::Deliver, id})) any = true;
        while (cluster_.carryOut({What::Ready, id})) any = true;
        while (cluster_.carryOut({What::ApplyQueued, id})) any = true;
      }
    }
  }

  void put(int count) {
    for (int i = 0; i < count; ++i) {
      cluster_.carryOut({What::Propose, 1});
      work();
    }
  }

  static std::uint64_t changeOf(raft::NodeId id, raftpb::ConfChangeType type) {
    return Change{.node = {static_cast<std::uint8_t>(id)},
                  .type = {static_cast<std::uint8_t>(type)}}
        .packed();
  }

  Cluster cluster_{{.nodes = 4, .voters = 3, .members = kSmall}};
};

#if STAGE >= WATCH
// An even number of voters selects etcd's store. Only the leader's clock ticks.
TEST(Etcds, RenewAndEndLeasesWhileAWatcherFollows) {
  Cluster cluster({.nodes = 2, .voters = 2, .members = kSmall});
  cluster.carryOut({What::Campaign, 1});
  for (int round = 0; round < 400; ++round) {
    for (const What what : {What::Deliver, What::Ready, What::ApplyQueued}) {
      while (cluster.carryOut({what, 1}) || cluster.carryOut({what, 2})) {
      }
    }
    if (cluster.leads(1) && round % 4 == 0) cluster.carryOut({What::Tick, 1});
  }
  EXPECT_EQ(cluster.judge().complaint(), "");
  using enum sim::Sight;
  for (const sim::Sight sight : {LeaseRenewed, LeaseRanOut, WatcherBehind}) {
    const auto place = static_cast<std::size_t>(sight);
    EXPECT_GT(cluster.sights().count(place), 0U) << sim::kNames[place];
  }
}

#endif
TEST_F(Members, ReplicateWritesAndServeLinearizableReads) {
  put(12);
  cluster_.carryOut({What::Read, 3});
  work();
  EXPECT_TRUE(cluster_.recover());
  cluster_.judgeClients();
  EXPECT_EQ(cluster_.judge().complaint(), "");
}

TEST_F(Members, WriteOneBackgroundSnapshotWhenScheduled) {
  put(12);
  EXPECT_TRUE(cluster_.carryOut({What::ApplyWork, 2}));
  EXPECT_FALSE(cluster_.carryOut({What::ApplyWork, 2}))
      << "no further snapshot is pending";
}

// Node 4 starts with an empty disk, so the leader must send it the whole state.
TEST_F(Members, AddALearnerWithAnEmptyDisk) {
  put(12);
  cluster_.carryOut(
      {What::Change, 1, changeOf(4, raftpb::ConfChangeType::ConfChangeAddLearnerNode)});
  work();
  EXPECT_TRUE(cluster_.recover());
  EXPECT_TRUE(cluster_.raw(4).members().learners.contains(4));
  EXPECT_EQ(cluster_.judge().complaint(), "");
}

TEST_F(Members, StopWhenTheyAreRemoved) {
  cluster_.carryOut(
      {What::Change, 1, changeOf(3, raftpb::ConfChangeType::ConfChangeRemoveNode)});
  work();
  for (int i = 0; i < 12 && cluster_.isUp(3); ++i) cluster_.carryOut({What::Tick, 3});
  EXPECT_FALSE(cluster_.isUp(3));
  EXPECT_TRUE(cluster_.recover());
}

TEST_F(Members, StopWhenTheirDiskIsFullAndComeBack) {
  cluster_.carryOut({What::Fill, 2});
  put(1);
  EXPECT_FALSE(cluster_.isUp(2));
  EXPECT_TRUE(cluster_.recover());
  EXPECT_EQ(cluster_.judge().complaint(), "");
}

TEST(MembersWithAFile, AgreeThoughTheirPowerIsCut) {
  Cluster cluster({.nodes = 4, .voters = 4, .members = kSmall});
  cluster.carryOut({What::Campaign, 1});
  for (std::uint64_t chance = 1; chance < 60; ++chance) {
    const raft::NodeId id = 1 + chance % 4;
    for (raft::NodeId each = 1; each <= 4; ++each) {
      cluster.carryOut({What::Propose, each});
      cluster.carryOut({What::ApplyWork, each});
    }
    cluster.carryOut({What::Crash, id, chance << 8U | chance});
    cluster.carryOut({What::Restart, id, 2 + (chance << 8U)});
    EXPECT_TRUE(cluster.recover());
    ASSERT_EQ(cluster.judge().complaint(), "") << chance;
  }
}

TEST_F(Members, SurvivePowerCutsAnywhere) {
  for (std::uint64_t chance = 1; chance < 60; ++chance) {
    const raft::NodeId id = 1 + chance % 3;
    cluster_.carryOut({What::Propose, 1});
    work();
    cluster_.carryOut({What::Propose, 1});
    cluster_.carryOut({What::Crash, id, chance << 8U | chance});
    cluster_.carryOut({What::Restart, id, 2 + (chance << 8U)});
    EXPECT_TRUE(cluster_.recover());
    ASSERT_EQ(cluster_.judge().complaint(), "") << chance;
  }
}

// Compares only runs that a scenario file can express completely.
TEST(MembersInAConversation, ReplayedScenarioProducesTheSameLogs) {
  int compared = 0;
  for (std::uint64_t seed = 1; seed <= base::rounds(60u); ++seed) {
    const sim::Shape shape = sim::shapeOf(seed);
    if (!shape.members) continue;
    std::string text;
    sim::Scribe scribe(shape, [&](const std::string& part) { text += part; });
    Cluster cluster(shape, &scribe);
    for (const Op& op : sim::play(seed, 400).ops) {
      if (op.what == What::Crash || op.what == What::Fill) continue;
      cluster.carryOut(op);
    }
    if (text.find("# A conversation") != std::string::npos) continue;
    ++compared;

    rafttest::InteractionEnv env;
    const auto script = rafttest::parse("run.txt", text);
    const auto written =
        rafttest::rewrite(script, [&](rafttest::Directive& d) { return env.handle(d); });
    ASSERT_EQ(written.failure, "") << seed;
    for (raft::NodeId id = 1; id <= cluster.size(); ++id) {
      ASSERT_EQ(toString(env.nodes()[id - 1]->raw->raftLog()),
                toString(cluster.raw(id).raftLog()))
          << "seed " << seed << ", node " << id;
    }
  }
  EXPECT_GT(compared, 0);
}

TEST(PowerOfADisk, FailsAfterTheScheduledNumberOfChanges) {
  Disk disk;
  disk.cutPower(2, 7);
  ASSERT_TRUE(disk.create("a"));
  ASSERT_FALSE(disk.sync());
  EXPECT_FALSE(disk.isOff());
  ASSERT_TRUE(disk.create("b"));
  EXPECT_TRUE(disk.isOff());
  ASSERT_TRUE(disk.create("c"));
  disk.restart();
  EXPECT_FALSE(disk.isOff());
  EXPECT_TRUE(disk.open("a"));
  EXPECT_FALSE(disk.open("c")) << "the file was created after the power cut";
}

TEST(RoomOnADisk, FillFailsExactlyOneChange) {
  Disk disk;
  disk.fill();
  EXPECT_EQ(disk.create("a").error(), std::errc::no_space_on_device);
  EXPECT_TRUE(disk.create("a"));
}

TEST(OldCopy, RestoringItDiscardsLaterWrites) {
  Disk disk;
  EXPECT_FALSE(disk.restoreCopy());
  ASSERT_FALSE((*disk.create("a"))->write(0, "old"));
  disk.saveCopy();
  ASSERT_FALSE((*disk.open("a"))->write(0, "new"));
  ASSERT_TRUE(disk.restoreCopy());
  EXPECT_EQ(*(*disk.open("a"))->read(0, 9), "old");
}

TEST(ClientsOfMembers, DetectAStaleRead) {
  sim::Clients clients;
  const auto write = clients.ask({.isWrite = true, .key = "k", .value = "1", .call = 1});
  clients.tell(write, 2);
  EXPECT_EQ(clients.contradiction(), std::nullopt);
  clients.tell(clients.ask({.key = "k", .call = 3}), std::nullopt, 4);
  EXPECT_EQ(clients.contradiction(), "k");
}

}  // namespace
