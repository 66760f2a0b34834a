// A single-member cluster, with every possible power cut after each disk operation.
#include "server/storage/member.hpp"

#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "raft/confchange/entry.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"

namespace server {
namespace {

using fs::MemoryDisk;
using raft::Index;

constexpr Limits kSmall = {.snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 2048};

// A started single-member cluster whose notes the test can inspect.
struct Running {
  explicit Running(MemoryDisk& disk) : alone(*Member::open(disk, 1, notes, kSmall)) {
    EXPECT_FALSE(alone.start());
  }
  void add(const std::string& note) { EXPECT_FALSE(alone.add(note)); }

  Notes notes;
  Alone alone;
};

// Returns a note that spans one or several disk sectors.
std::string note(Index i) {
  return std::to_string(i) + std::string(i % 3 * 300, '.');
}

std::string notesTo(Index last) {
  std::string lines;
  for (Index i = 1; i <= last; ++i) lines += note(i) + "\n";
  return lines;
}

// INV-RESTART-1
TEST(Member, HasEachNoteOnceHoweverOftenItStarts) {
  MemoryDisk disk;
  for (Index i = 1; i <= 40; ++i) {
    Running member(disk);
    EXPECT_EQ(member.notes.save(), notesTo(i - 1));
    member.add(note(i));
  }
  EXPECT_LT(disk.names()->size(), 10U) << "old files must be removed";
}

// INV-RESTART-1
TEST(PowerCut, LosesNoAppliedNote) {
  MemoryDisk disk;
  std::string applied;
  std::size_t cuts = 0;
  disk.afterEachChange([&] {
    if (testing::Test::HasFailure()) return;
    cuts += disk.powerCuts([&](MemoryDisk& after) {
      Running again(after);
      const std::string found = again.notes.save();
      EXPECT_TRUE(found.starts_with(applied)) << "an applied note was lost";
      EXPECT_TRUE(notesTo(11).starts_with(found))
          << "the state has a note that was never added";
      again.add("and on");
      EXPECT_EQ(again.notes.save(), found + "and on\n");
    });
  });
  Running member(disk);
  for (Index i = 1; i <= 11; ++i) {
    member.add(note(i));
    applied = member.notes.save();
  }
  EXPECT_EQ(applied, notesTo(11));
  EXPECT_GT(cuts, 400U);
}

// The address length shifts the hard state's offset. When the hard state starts in its
// own sector, a power cut can keep the entry without it.
TEST(PowerCut, DuringTheFirstStartAllowsANewBootstrap) {
  for (std::size_t address = 0; address < 512; address += 8) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 1, notes, kSmall);
    raft::RawNode node(member.config());
    node.bootstrap({{.id = 1, .context = std::string(address, 'a')}});
    disk.afterEachChange([&] {
      disk.powerCuts([](MemoryDisk& after) {
        Running again(after);
        again.add("a");
        EXPECT_EQ(again.notes.save(), "a\n");
      });
    });
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  }
}

// Returns the entry at index `id`, which adds member `id`.
raftpb::Entry adding(raft::NodeId id, std::size_t address = 0) {
  raftpb::Entry entry = raft::confchange::entryOf(
      raftpb::ConfChange{.nodeId = id, .context = std::string(address, 'a')});
  entry.term = 1;
  entry.index = id;
  return entry;
}

// Two membership changes arrive with a commit index that covers the first. A member that
// kept both but lost the commit index could be elected by the outdated voters.
TEST(PowerCut, LeavesAllButTheLastConfChangeCommitted) {
  std::size_t both = 0;
  for (std::size_t address = 0; address < 256; address += 4) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 3, notes, kSmall);
    ASSERT_FALSE(member.write(
        {.hardState = raftpb::HardState{.term = 1, .commit = 3},
         .entries = {adding(1, address), adding(2, address), adding(3, address)}}));
    disk.afterEachChange([&] {
      disk.powerCuts([&](MemoryDisk& after) {
        Notes again;
        const Member found = *Member::open(after, 3, again, kSmall);
        const auto log = found.config().storage;
        if (log->lastIndex() < 5) return;
        EXPECT_GE(log->initialState().hardState.commit, 4U);
        ++both;
      });
    });
    ASSERT_FALSE(member.write({.hardState = raftpb::HardState{.term = 1, .commit = 4},
                               .entries = {adding(4, address), adding(5, address)}}));
  }
  EXPECT_GT(both, 0U);
}

// After the same torn write, the member applies the entries and takes snapshots. The
// snapshots are valid only if the commit index on disk covers them.
TEST(PowerCut, KeepsSnapshotsTakenAfterATornWrite) {
  constexpr Limits kEachEntry = {.snapshotCount = 1, .segmentSize = 512};
  MemoryDisk disk;
  {
    auto torn = *snap::DiskStorage::create(disk, "member 3", kEachEntry.segmentSize);
    ASSERT_FALSE(torn.save({.term = 1, .commit = 1}, {adding(1)}));
    for (Index i = 2; i <= 40; ++i) ASSERT_FALSE(torn.save({}, {adding(i)}));
  }
  Notes notes;
  {
    Member member = *Member::open(disk, 3, notes, kEachEntry);
    raft::Config config = member.config();
    config.maxSizePerMsg = 0;  // one entry per Ready, and a snapshot after each
    raft::RawNode node(config);
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  }
  const auto again = Member::open(disk, 3, notes, kEachEntry);
  ASSERT_TRUE(again) << again.error().message();
  EXPECT_EQ(again->config().storage->snapshot()->metadata.index, 39U);
}

// INV-RESTART-3
TEST(Member, RefusesTheDirectoryOfAnother) {
  MemoryDisk disk;
  Notes notes;
  ASSERT_TRUE(Member::open(disk, 1, notes));
  EXPECT_EQ(Member::open(disk, 2, notes).error(), wal::Errc::MetadataConflict);
}

// The member receives its removal and a later change together, and must stay removed.
TEST(Member, StaysRemovedWhenTheOthersChangeAgain) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 3, notes);
  raft::Ready rd{.hardState = raftpb::HardState{.term = 1, .commit = 4}};
  for (const raft::NodeId id : {1U, 2U, 3U, 4U}) rd.entries.push_back(adding(id));
  rd.committedEntries = rd.entries;
  std::vector<raftpb::ConfState> later = {
      {.voters = {1}}, {.voters = {1, 3}}, {.voters = {1}}, {.voters = {1, 4}}};
  ASSERT_FALSE(member.write(rd));
  ASSERT_FALSE(
      member.apply(rd, [next = later.begin()](const auto&) mutable { return *next++; }));
  EXPECT_TRUE(member.isRemoved());
}

// Otherwise a removed learner would wait for its promotion forever.
TEST(Member, DetectsItsRemovalAsALearner) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 3, notes);
  for (const bool learns : {true, false}) {
    const raft::Ready rd{.committedEntries = {adding(learns ? 1 : 2)}};
    ASSERT_FALSE(member.apply(rd, [&](const auto&) -> raftpb::ConfState {
      if (learns) return {.voters = {1}, .learners = {3}};
      return {.voters = {1}};
    }));
    EXPECT_EQ(member.isRemoved(), !learns);
  }
}

// The power failed after the entry was written, but before its hard state was.
TEST(Member, HasNoVoteInATermInferredFromAnEntry) {
  MemoryDisk disk;
  {
    auto torn = *snap::DiskStorage::create(disk, "member 3");
    ASSERT_FALSE(torn.save({.term = 1, .vote = 1, .commit = 1}, {adding(1)}));
    raftpb::Entry next = adding(2);
    next.term = 2;
    ASSERT_FALSE(torn.save({}, {next}));
  }
  Notes notes;
  const Member member = *Member::open(disk, 3, notes);
  EXPECT_EQ(member.config().storage->initialState().hardState,
            (raftpb::HardState{.term = 2, .commit = 1}));
}

// A joint change has two steps, and the outgoing member votes until the second.
TEST(Member, IsRemovedWhenAJointChangeIsOver) {
  const raftpb::ConfState leaving = {.voters = {1, 2}, .votersOutgoing = {1, 2, 3}};
  for (const raftpb::ConfState& before :
       {raftpb::ConfState{.voters = {1, 2, 3}},
        raftpb::ConfState{.voters = {1, 2}, .learners = {3}}}) {
    MemoryDisk disk;
    Notes notes;
    Member member = *Member::open(disk, 3, notes);
    const auto apply = [&](Index index, const raftpb::ConfState& members) {
      const raft::Ready rd{.committedEntries = {adding(index)}};
      EXPECT_FALSE(member.apply(rd, [&](const auto&) { return members; }));
      return member.isRemoved();
    };
    EXPECT_FALSE(apply(1, before));
    EXPECT_FALSE(apply(2, leaving));
    EXPECT_TRUE(apply(3, {.voters = {1, 2}}));
  }
}

TEST(Member, KeepsAFewEntriesInMemory) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 1, notes, kSmall);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  const auto work = [&] {
    ASSERT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  };
  work();
  ASSERT_FALSE(node.campaign());
  for (int i = 0; i < 40; ++i) {
    work();
    ASSERT_FALSE(node.propose("a"));
  }
  work();
  const auto log = member.config().storage;
  EXPECT_LE(log->lastIndex() - log->firstIndex(),
            kSmall.snapshotCount + kSmall.catchUpEntries);
}

TEST(Member, StopsWhenItsDiskFails) {
  MemoryDisk disk;
  Notes notes;
  Member member = *Member::open(disk, 1, notes);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  disk.failNextSync();
  EXPECT_EQ(carryOut(node, member, [](const raftpb::Message&) {}), std::errc::io_error);
  EXPECT_EQ(member.write({}), std::errc::io_error)
      << "every write after a disk failure must fail";
}

}  // namespace
}  // namespace server
