// The story of the chapter "Crash recovery: restarting a member": member 3 is killed with
// 12,050 entries. Each note is its entry's index, so a lost or repeated note is visible.
#include <gtest/gtest.h>

#include <sstream>

#include "fs/memory_disk.hpp"
#include "raft/confchange/entry.hpp"
#include "raftpb/codec.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"
#include "story.hpp"

namespace story {
namespace {

using fs::MemoryDisk;
using raftpb::MessageType;
using server::Member;

constexpr server::Limits kLimits = {.segmentSize = 1'000'000};
constexpr raft::Term kTerm = 2;

raftpb::Entry note(Index index) {
  const std::string digits = text(index);
  return {.term = kTerm,
          .index = index,
          .data = std::string(5 - digits.size(), '0') + digits};
}

raftpb::Entry adding(raft::NodeId id, Index index) {
  raftpb::Entry entry = raft::confchange::entryOf(raftpb::ConfChange{.nodeId = id});
  entry.term = kTerm;
  entry.index = index;
  return entry;
}

// Lists the notes as ranges of consecutive numbers.
std::string ranges(const server::Notes& notes) {
  std::istringstream in(notes.save());
  std::string line = "notes ";
  Index previous = 0;
  for (Index next = 0; in >> next; previous = next) {
    if (previous == 0) {
      line += text(next);
    } else if (next != previous + 1) {
      line += text("..", previous, ", ", next);
    }
  }
  return text(line, "..", previous);
}

raft::Config withTenEntriesPerReady(raft::Config config) {
  config.maxCommittedSizePerReady = 10 * raftpb::encodedSize(note(10'000));
  return config;
}

struct Process {
  explicit Process(Member opened)
      : member(std::move(opened)), node(withTenEntriesPerReady(member.config())) {}

  void work() {
    EXPECT_FALSE(carryOut(node, member, [](const raftpb::Message&) {}));
  }

  // Receives the entries up to `last` from the leader. Entries 1 to 3 add the members.
  void receive(Index last, Index commit) {
    const Index previous = member.log_->lastIndex();
    raftpb::Message m = {.type = MessageType::MsgApp,
                         .to = 3,
                         .from = 1,
                         .term = kTerm,
                         .logTerm = previous == 0 ? 0 : kTerm,
                         .index = previous};
    for (Index i = previous + 1; i <= last; ++i) {
      m.entries.push_back(i <= 3 ? adding(i, i) : note(i));
    }
    m.commit = commit;
    EXPECT_FALSE(node.step(m));
    work();
  }

  Member member;
  raft::RawNode node;
};

// Runs member 3 until it is killed, and returns its notes. The first start does without
// Member::open, because the attempts at that function handle only a restart.
std::string runUntilKilled(MemoryDisk& disk, const raftpb::Entries& torn = {}) {
  server::Notes notes;
  Member member(3, notes, kLimits,
                *snap::DiskStorage::create(disk, "member 3", kLimits.segmentSize));
  member.log_ = std::make_shared<raft::MemoryStorage>();
  Process process(std::move(member));
  process.receive(9'990, 9'990);
  process.receive(10'010, 10'010);
  process.receive(12'050, 12'040);
  EXPECT_FALSE(process.member.disk_.save({}, torn));  // entries without their hard state
  return ranges(notes);
}

TEST(Pictures, Killed) {
  MemoryDisk disk;
  runUntilKilled(disk);
  snap::Found found;
  ASSERT_TRUE(snap::DiskStorage::open(disk, found, kLimits.segmentSize));
  EXPECT_EQ(found.snapshot.metadata.index, 10'000U);
  EXPECT_EQ(found.state.commit, 12'040U);
  EXPECT_EQ(found.entries.back().index, 12'050U);
}

TEST(Example, Killed) {
  MemoryDisk disk;
  const std::string before = runUntilKilled(disk);
  say("before the crash:    ", before);
  server::Notes notes;
  Process process(*Member::open(disk, 3, notes, kLimits));
  say("after open:          ", ranges(notes));
  process.work();
  say("after the Readies:   ", ranges(notes));
  EXPECT_EQ(ranges(notes), "notes 4..12040")
      << "each committed note must be present exactly once";
}

TEST(Example, TwoChanges) {
  MemoryDisk disk;
  runUntilKilled(disk, {adding(4, 12'051), adding(5, 12'052)});
  server::Notes notes;
  Process process(*Member::open(disk, 3, notes, kLimits));
  process.work();
  std::string voters;
  for (const raft::NodeId id : process.member.members_.voters) voters += text(" ", id);
  say("restart: last index ", process.member.log_->lastIndex(), ", commit index ",
      process.node.status().hardState.commit, ", members", voters);
  EXPECT_EQ(voters, " 1 2 3 4") << "only the first change is known to be committed";
  EXPECT_FALSE(process.node.campaign());
  process.work();
  EXPECT_FALSE(process.node.step(
      {.type = MessageType::MsgVoteResp, .to = 3, .from = 2, .term = kTerm + 1}));
  process.work();
  const bool isLeader = process.node.status().softState.lead == 3;
  say("members 2 and 3 vote for member 3: ", isLeader ? "it leads" : "no majority");
  EXPECT_FALSE(isLeader)
      << "members 1, 4 and 5 can elect another leader in the same term";
}

}  // namespace
}  // namespace story
