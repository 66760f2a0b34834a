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

// Tests added in release 1.5.0.
#include "raftpb/codec.hpp"

namespace {

void discard(const Message&) {}

// INV-RESTART-1
TEST(CarryOut, WritesAVoteBeforeItSendsTheResponse) {
  Follower follower;
  (void)follower.node.step({.type = MessageType::MsgVote,
                            .to = 2,
                            .from = 1,
                            .term = 2,
                            .logTerm = 1,
                            .index = 2});
  int sent = 0;
  (void)carryOut(follower.node, follower.member, [&](const Message&) {
    ++sent;
    follower.disk.powerCuts([](fs::MemoryDisk& after) {
      snap::Found found;
      (void)snap::DiskStorage::open(after, found, kSmall.segmentSize);
      EXPECT_EQ(found.state.vote, 1U) << "the vote must be durable before the response";
    });
  });
  EXPECT_EQ(sent, 1) << "the response must be sent exactly once";
}

TEST(CarryOut, ProcessesAReadyThatNeedsNoFsync) {
  Follower follower;
  ASSERT_EQ(follower.durableEntriesAtAcknowledgement(), 3U) << "entry 3 must be durable";
  for (const raft::Index commit : {2U, 3U}) {
    for (const char* context : {"a", "b", "c"}) {
      (void)follower.node.step({.type = MessageType::MsgHeartbeat,
                                .to = 2,
                                .from = 1,
                                .term = 2,
                                .commit = commit,
                                .context = context});
    }
    std::string sent;
    (void)carryOut(follower.node, follower.member,
                   [&](const Message& m) { sent += m.context.view(); });
    EXPECT_EQ(sent, "abc") << "each of the three responses must be sent once, in order";
    EXPECT_FALSE(follower.node.hasReady()) << "no Ready may be left";
  }
  EXPECT_EQ(follower.notes.save(), "tea\n") << "the committed entry must be applied once";
  EXPECT_EQ(follower.member.config().storage->initialState().hardState.commit, 3U)
      << "a Ready that changes only the commit index must be written too";
}

TEST(CarryOut, WritesAndAppliesALeadersSnapshot) {
  Follower follower;
  const raftpb::Snapshot snapshot{
      .data = "tea\n",
      .metadata = {.confState = {.voters = {1, 2}}, .index = 9, .term = 1}};
  (void)follower.node.step({.type = MessageType::MsgSnap,
                            .to = 2,
                            .from = 1,
                            .term = 1,
                            .snapshot = std::make_shared<raftpb::Snapshot>(snapshot)});
  (void)carryOut(follower.node, follower.member, discard);
  EXPECT_EQ(follower.member.config().storage->lastIndex(), 9U)
      << "a Ready with a snapshot but no entries must be written";
  EXPECT_EQ(follower.notes.save(), "tea\n")
      << "a Ready with a snapshot but no committed entries must be applied";
}

TEST(CarryOut, SendsNothingWhenALeadersDiskHasFailed) {
  Follower elected;
  (void)elected.node.campaign();
  (void)carryOut(elected.node, elected.member, discard);
  (void)elected.node.step(
      {.type = MessageType::MsgVoteResp, .to = 2, .from = 1, .term = 2});
  elected.disk.failNextSync();
  int sent = 0;
  EXPECT_TRUE(carryOut(elected.node, elected.member, [&](const Message&) { ++sent; }))
      << "the write of the new leader's first entry has failed";
  EXPECT_EQ(sent, 0) << "a leader must send nothing after a failed write either";
}

TEST(CarryOut, AdvancesOnlyAfterApplyHasSucceeded) {
  FailingSnapshots application;
  Member member = *Member::open(application.disk, 1, application,
                                {.snapshotCount = 1, .segmentSize = 4096});
  raft::RawNode node(member.config());
  node.bootstrap({{.id = 1}});
  (void)carryOut(node, member, discard);
  EXPECT_EQ(node.status().applied, 0U)
      << "advance must not report a Ready as done unless apply has succeeded";
}

// A committed entry arrives, with any subset of four more messages.
// INV-RESTART-1
TEST(CarryOut, DoesAllOrNothingForAnyMixOfMessages) {
  const raftpb::ConfChange change{.type = raftpb::ConfChangeType::ConfChangeRemoveNode,
                                  .nodeId = 2};
  const raftpb::Entry tea{.term = 2, .index = 3, .data = "tea"};
  const raftpb::Entry removal{.type = raftpb::EntryType::EntryConfChange,
                              .term = 2,
                              .index = 4,
                              .data = marshal(change)};
  const std::pair<const char*, Message> inputs[] = {
      {"an entry",
       {.type = MessageType::MsgApp,
        .logTerm = 1,
        .index = 2,
        .entries = {tea},
        .commit = 3}},
      {", a heartbeat", {.type = MessageType::MsgHeartbeat}},
      {", a gap", {.type = MessageType::MsgApp, .logTerm = 2, .index = 9}},
      {", a vote request", {.type = MessageType::MsgVote}},
      {", its removal",
       {.type = MessageType::MsgApp,
        .logTerm = 2,
        .index = 3,
        .entries = {removal},
        .commit = 4}}};
  for (unsigned bits = 1; bits < 64; bits += 2) {
    const bool isRemoved = bits & 16U, fails = bits & 32U;
    Follower follower;
    std::string words = fails ? "a member whose disk fails gets " : "a member gets ";
    int received = 0, sent = 0;
    for (unsigned i = 0; i < 5; ++i) {
      if (!(bits >> i & 1U)) continue;
      Message m = inputs[i].second;
      m.from = 1;
      m.to = 2;
      m.term = 2;
      (void)follower.node.step(m);
      words += inputs[i].first;
      ++received;
    }
    SCOPED_TRACE(words);
    if (fails) follower.disk.failNextSync();
    const base::Error error =
        carryOut(follower.node, follower.member, [&](const Message&) { ++sent; });
    ASSERT_EQ(bool(error), fails) << "carryOut must fail exactly if the disk fails";
    ASSERT_EQ(sent, fails ? 0 : received) << "send all responses, after the write";
    ASSERT_EQ(follower.notes.save(), fails ? "" : "tea\n") << "apply after the write";
    ASSERT_EQ(follower.node.status().applied, fails ? 2U : 3U + isRemoved)
        << "call advance exactly if the Ready is done";
    if (fails) continue;
    ASSERT_FALSE(follower.node.hasReady()) << "no Ready may be left";
    ASSERT_EQ(follower.member.isRemoved(), isRemoved)
        << "the callback must return the members that applyConfChange returns";
  }
}

}  // namespace
