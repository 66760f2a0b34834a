// Process a Ready in a crash-safe order: what is on the disk when a message is sent?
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
  // Delivers entry 3 from the leader. Returns the fewest entries that a power cut can
  // leave at the moment when the member sends its acknowledgement, or 99 if the member
  // sends none.
  raft::Index durableEntriesAtAcknowledgement() {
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
  EXPECT_EQ(Follower().durableEntriesAtAcknowledgement(), 3U)
      << "entry 3 must be durable before its acknowledgement (99: none was sent)";
}

TEST(CarryOut, SendsNothingWhenTheDiskHasFailed) {
  Follower follower;
  ASSERT_FALSE(follower.node.campaign());
  follower.disk.failNextSync();
  int sent = 0;
  EXPECT_EQ(carryOut(follower.node, follower.member, [&](const Message&) { ++sent; }),
            std::errc::io_error)
      << "carryOut must write the Ready and return the disk's error";
  EXPECT_EQ(sent, 0) << "no message may be sent after a failed write";
}

TEST(CarryOut, AppliesWhatIsCommitted) {
  fs::MemoryDisk disk;
  server::Notes notes;
  Member member = *Member::open(disk, 1, notes, kSmall);
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  const auto work = [&] {
    EXPECT_FALSE(carryOut(node, member, [](const Message&) {}))
        << "carryOut must succeed on a working disk";
  };
  work();
  ASSERT_FALSE(node.campaign());
  work();
  ASSERT_FALSE(node.propose("tea")) << "the only member must have elected itself";
  work();
  EXPECT_EQ(notes.save(), "tea\n")
      << "the entry must be applied before carryOut returns, which takes several Readies";
}

// An application whose disk fails while Member::apply saves a snapshot.
struct FailingSnapshots final : server::Application {
  void apply(const raftpb::Entry&) override {}
  std::string save() const override {
    disk.failNextSync();
    return "state";
  }
  void restore(std::string_view) override {}

  mutable fs::MemoryDisk disk;
};

TEST(CarryOut, ReturnsTheErrorOfApply) {
  FailingSnapshots application;
  Member member = *Member::open(application.disk, 1, application,
                                {.snapshotCount = 1, .segmentSize = 4096});
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  EXPECT_EQ(carryOut(node, member, [](const Message&) {}), std::errc::io_error)
      << "carryOut must return the error if Member::apply cannot save a snapshot";
}

}  // namespace
