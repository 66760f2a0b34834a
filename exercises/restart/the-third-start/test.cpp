// The third start: a member is started three times on the same disk.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

using server::Member;

constexpr server::Limits kLimits = {.snapshotCount = 5, .segmentSize = 65'536};

// Starts the member, adds each character of `notes` as a note, and stops without a
// shutdown. Returns all notes of the application.
std::string runOnce(fs::MemoryDisk& disk, const std::string& notes) {
  server::Notes application;
  Member member = *Member::open(disk, 1, application, kLimits);
  raft::RawNode node(member.config());
  const auto work = [&] { return carryOut(node, member, [](const raftpb::Message&) {}); };
  if (member.isNew()) node.bootstrap({{.id = 1}});
  EXPECT_FALSE(work());
  EXPECT_FALSE(node.campaign());
  EXPECT_FALSE(work());
  EXPECT_EQ(node.lead(), 1U) << "the only member must have elected itself";
  for (const char note : notes) {
    (void)node.propose(std::string(1, note));
    EXPECT_FALSE(work());
  }
  return application.save();
}

// INV-RESTART-2
TEST(Member, RecoversAfterEveryRestart) {
  fs::MemoryDisk disk;
  EXPECT_EQ(runOnce(disk, "abcdef"), "a\nb\nc\nd\ne\nf\n");
  EXPECT_EQ(runOnce(disk, "ghijkl"), "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\n");
  EXPECT_EQ(runOnce(disk, "m"), "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\nm\n");
}

// A follower receives a snapshot and five entries, and then takes its own snapshot.
// INV-RESTART-2
TEST(Member, RecoversAfterALeadersSnapshot) {
  fs::MemoryDisk disk;
  server::Notes application;
  Member member = *Member::open(disk, 1, application, kLimits);
  const raftpb::Snapshot snapshot{
      .metadata = {.confState = {.voters = {1, 2}}, .index = 10, .term = 1}};
  raft::Ready rd{.hardState = {{.term = 1, .commit = 15}},
                 .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)};
  for (raft::Index i = 11; i <= 15; ++i) rd.entries.push_back({.term = 1, .index = i});
  rd.committedEntries = rd.entries;
  ASSERT_FALSE(member.write(rd));
  ASSERT_FALSE(member.apply(rd, {}));
  EXPECT_EQ(member.config().storage->initialState().confState.voters.size(), 2U)
      << "a follower that received a snapshot would not be electable after a restart";
}

}  // namespace
