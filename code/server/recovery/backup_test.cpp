// Tests restoring a new cluster from the state of a lost one.
#include "server/recovery/backup.hpp"

#include "server/testing/recovery_test.hpp"
#include "server/testing/servers_test.hpp"

namespace server {
namespace {

using raft::NodeId;
using test::Lines;
using test::Servers;

class Backup : public Servers {
 protected:
  raftpb::Snapshot take(NodeId by) {
    const auto [ctx, cancel] = csp::withTimeout({}, test::kLong);
    const auto state = server(by).backup(ctx);
    cancel();
    EXPECT_TRUE(state);
    return *state;
  }
  // Restores a single-member cluster from `state`, adds one line, and returns all lines.
  std::string beginOne(const raftpb::Snapshot& state) {
    const auto members = *membersFor(state, "new=http://127.0.0.1:1", "t");
    const Identity identity = *identityOf("new", members);
    fs::MemoryDisk disk;
    Lines before;
    EXPECT_FALSE(beginWith(state, members, identity, disk, before));
    EXPECT_EQ(*loadIdentity(disk), identity);
    Lines lines;
    Options options{.peer = {.id = identity.id,
                             .clusterId = identity.clusterId,
                             .urls = members[0].peerUrls},
                    .heartbeatInterval = std::chrono::milliseconds(5),
                    .electionTimeout = std::chrono::milliseconds(50)};
    const auto alone = *Server::start(disk, std::move(options), lines);
    const auto [ctx, cancel] = csp::withTimeout({}, test::kLong);
    EXPECT_FALSE(alone->propose(ctx, "new"));
    EXPECT_FALSE(alone->linearizableReadNotify(ctx));
    cancel();
    EXPECT_EQ(alone->members().size(), 1U);
    for (const MemberInfo& founder : founders_) EXPECT_NE(identity.id, founder.id);
    alone->stop();
    return lines.save();
  }
};

TEST_F(Backup, RestoresAcknowledgedWritesIntoANewCluster) {
  add(follower(), "tea");
  const auto state = readBackup(backupOf(take(follower())));
  ASSERT_TRUE(state);
  EXPECT_EQ(beginOne(*state), "tea new ");
}

TEST_F(Backup, CanBeReadFromAStoppedMembersDirectory) {
  for (int i = 0; i < 30; ++i) add(leader(), std::to_string(i));  // with a snapshot
  const NodeId last = follower();
  const std::string before = lines(leader());
  ASSERT_TRUE(test::eventually([&] { return lines(last) == before; }));
  ASSERT_FALSE(saveIdentity(disks_[last], {.id = last, .clusterId = 7}));
  for (const NodeId id : {1U, 2U, 3U}) kill(id);
  Lines lines;
  const auto state = readMember(disks_[last], lines);
  ASSERT_TRUE(state) << state.error().message();
  EXPECT_EQ(beginOne(*state), before + "new ");
}

// The leader may have acknowledged them to a client and failed before telling a follower.
TEST(ReadMember, KeepsEntriesThatItDoesNotKnowToBeCommitted) {
  fs::MemoryDisk disk;
  ASSERT_FALSE(saveIdentity(disk, {.id = 1, .clusterId = 7}));
  {
    Lines lines;
    auto member = *Member::open(disk, 1, lines);
    ASSERT_FALSE(member.write(
        {.hardState = raft::HardState{.term = 2, .commit = 0},
         .entries = {{.term = 2, .index = 1}, {.term = 2, .index = 2, .data = "tea"}}}));
  }
  Lines lines;
  const auto state = readMember(disk, lines);
  ASSERT_TRUE(state);
  EXPECT_EQ(lines.save(), "tea ");
  EXPECT_EQ(state->metadata.index, 2U);
}

// The last sector of the log is a torn tail, and the second is a hole.
TEST(ReadMember, DoesNotChangeTheDirectoryThatItReads) {
  for (const bool isTorn : {true, false}) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(saveIdentity(disk, {.id = 1, .clusterId = 7}));
    {
      auto storage = *snap::DiskStorage::create(disk, "member 1", 8192);
      for (raft::Index i = 1; i <= 4; ++i) {
        const raftpb::Entry entry{.term = 1, .index = i, .data = std::string(1000, 'x')};
        ASSERT_FALSE(storage.save({.term = 1, .commit = i - 1}, {entry}));
      }
    }
    const std::string zeros(fs::kSector, '\0');
    ASSERT_FALSE((*disk.open(disk.names()->front()))->write(isTorn ? 4096 : 512, zeros));
    const auto before = recovery_test::filesOf(disk);
    Lines lines;
    EXPECT_EQ(static_cast<bool>(readMember(disk, lines)), isTorn);
    EXPECT_TRUE(recovery_test::filesOf(disk) == before);
  }
}

TEST(ReadBackup, NoticesAnyDamage) {
  const raftpb::Snapshot state{.data = "tea", .metadata = {.index = 7, .term = 2}};
  const std::string good = backupOf(state);
  ASSERT_EQ(readBackup(good), base::Result<raftpb::Snapshot>(state));
  for (std::size_t i = 0; i < good.size(); ++i) {
    std::string bad = good;
    bad[i] = static_cast<char>(bad[i] ^ 1);
    EXPECT_FALSE(readBackup(bad)) << i;
    EXPECT_FALSE(readBackup(good.substr(0, i))) << i;
  }
  EXPECT_FALSE(readBackup(good + "x"));
  EXPECT_EQ(readBackup("PK").error(), std::errc::invalid_argument);
}

}  // namespace
}  // namespace server
