// In this order: a follower's promises, looked at when they leave.
#include <gtest/gtest.h>

#include <string>
#include <system_error>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

using raftpb::Message;
using raftpb::MessageType;
using server::Member;

constexpr server::Limits kSmall = {.segmentSize = 4096};

// Member 2 of two; member 1 leads.
struct Follower {
  Follower() {
    node.bootstrap({{.id = 1}, {.id = 2}});
    EXPECT_FALSE(carryOut(node, member, [](const Message&) {}));
  }
  // A leader's entry 3. Answers what the member has on its disk when its answer leaves,
  // in the worst case.
  raft::Index writtenWhenItAnswers() {
    EXPECT_FALSE(node.step({.type = MessageType::MsgApp,
                            .to = 2,
                            .from = 1,
                            .term = 2,
                            .logTerm = 1,
                            .index = 2,
                            .entries = {{.term = 2, .index = 3, .data = "tea"}}}));
    raft::Index least = 99;
    EXPECT_FALSE(carryOut(node, member, [&](const Message& m) {
      if (m.type != MessageType::MsgAppResp) return;
      disk.powerCuts([&](fs::MemoryDisk& after) {
        snap::Found found;
        (void)snap::DiskStorage::open(after, found, kSmall.segmentSize);
        least = std::min<raft::Index>(least, found.entries.size());
      });
    }));
    return least;
  }

  fs::MemoryDisk disk;
  server::Notes notes;
  Member member = *Member::open(disk, 2, notes, kSmall);
  raft::RawNode node{member.config()};
};

// INV-RESTART-1
TEST(CarryOut, WritesBeforeItSends) {
  EXPECT_EQ(Follower().writtenWhenItAnswers(), 3U)
      << "the member acknowledges entry 3 (99: it sends nothing, or no member leads)";
}

TEST(CarryOut, SendsNothingWhenTheDiskHasFailed) {
  Follower follower;
  ASSERT_FALSE(follower.node.campaign());
  follower.disk.failNextSync();
  int sent = 0;
  EXPECT_EQ(carryOut(follower.node, follower.member, [&](const Message&) { ++sent; }),
            std::errc::io_error)
      << "no member leads, or the disk's error is not returned";
  EXPECT_EQ(sent, 0) << "the disk has failed, and something was sent";
}

TEST(CarryOut, AppliesWhatIsCommitted) {
  fs::MemoryDisk disk;
  server::Notes notes;
  Member member = *Member::open(disk, 1, notes, kSmall);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  const auto work = [&] {
    EXPECT_FALSE(carryOut(node, member, [](const Message&) {}))
        << "nothing is wrong with the disk, and an error is returned";
  };
  work();
  ASSERT_FALSE(node.campaign());
  work();
  ASSERT_FALSE(node.propose("tea")) << "no member leads";
  work();
  EXPECT_EQ(notes.save(), "tea\n");
}

}  // namespace
