// Build the MsgStorageAppend message: the data to write, and the responses to deliver.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "raft/rawnode_test.hpp"

namespace {

using raft::EntryId;
using raft::Index;
using raft::Term;
using raft::test::disk;
using raft::test::entry;
using raftpb::Entry;
using raftpb::Message;
using enum raftpb::MessageType;

struct StorageAppend : testing::Test {
  StorageAppend()
      : node({.id = 1, .storage = disk({1, 2, 3}), .asyncStorageWrites = true}) {}

  // Returns the MsgStorageAppend of the next Ready, if there is one.
  std::optional<Message> write() {
    for (const Message& m : node.ready().messages) {
      if (m.type == MsgStorageAppend) return m;
    }
    return std::nullopt;
  }
  void receiveAppend(Term term, EntryId prev, std::vector<Entry> entries) {
    const Message m{.type = MsgApp,
                    .to = 1,
                    .from = 2,
                    .term = term,
                    .logTerm = prev.term,
                    .index = prev.index,
                    .entries = {entries.begin(), entries.end()}};
    EXPECT_EQ(node.step(m), raft::Error());
  }
  raft::RawNode node;
};

// INV-ASYNC_STORAGE-1
TEST_F(StorageAppend, CarriesAFollowersEntriesAndResponses) {
  receiveAppend(1, {}, {entry(1, 1, "a")});
  const auto work = write();
  ASSERT_TRUE(work) << "the Ready must contain a MsgStorageAppend";
  EXPECT_EQ(work->to, raft::kLocalAppendThread)
      << "the message must go to the append thread";
  EXPECT_EQ(work->from, 1u) << "the message must come from this node";
  EXPECT_EQ(work->entries.size(), 1u) << "the entry is missing";
  EXPECT_EQ(work->term, 1u) << "the new term is missing";
  ASSERT_EQ(work->responses.size(), 2u)
      << "expected a response to the leader and a report of the write";
  EXPECT_EQ(work->responses[0].type, MsgAppResp)
      << "the response to the leader must come first";
  EXPECT_EQ(work->responses[1].type, MsgStorageAppendResp)
      << "the report of the write must come last";
}

// INV-ASYNC_STORAGE-1
TEST_F(StorageAppend, IsSentForAResponseAlone) {
  receiveAppend(1, {}, {entry(1, 1, "a")});
  ASSERT_TRUE(write()) << "the Ready must contain a MsgStorageAppend";
  receiveAppend(1, {}, {entry(1, 1, "a")});
  const auto work = write();
  ASSERT_TRUE(work)
      << "the second response is lost, or was sent before the entry is written";
  EXPECT_TRUE(work->entries.empty())
      << "the entry was already in the first MsgStorageAppend";
  EXPECT_EQ(work->responses[0].type, MsgAppResp)
      << "the response to the second MsgApp is missing";
  EXPECT_EQ(work->term + work->vote + work->commit, 0u)
      << "an unchanged hard state must not be written again";
}

TEST_F(StorageAppend, IsNotSentWithoutDataOrResponses) {
  receiveAppend(1, {}, {});
  while (node.hasReady()) std::ignore = write();
  EXPECT_EQ(node.step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 1}),
            raft::Error());
  EXPECT_FALSE(write()) << "a heartbeat response needs no write";
}

// INV-ASYNC_STORAGE-1
TEST_F(StorageAppend, CarriesAVote) {
  std::ignore = node.step({.type = MsgVote, .to = 1, .from = 3, .term = 2});
  const auto work = write();
  ASSERT_TRUE(work) << "the Ready must contain a MsgStorageAppend";
  EXPECT_EQ(work->vote, 3u) << "the vote for node 3 is missing";
}

// INV-ASYNC_STORAGE-1
TEST_F(StorageAppend, CarriesASnapshotAndItsCommitIndex) {
  const auto snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
      .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 9, .term = 1}});
  std::ignore =
      node.step({.type = MsgSnap, .to = 1, .from = 2, .term = 1, .snapshot = snapshot});
  const auto work = write();
  ASSERT_TRUE(work) << "the Ready must contain a MsgStorageAppend";
  EXPECT_TRUE(work->snapshot && *work->snapshot == *snapshot)
      << "the snapshot is missing";
  EXPECT_EQ(work->commit, 9u) << "the new commit index is missing";
}

TEST_F(StorageAppend, IsSentForAHardStateAlone) {
  std::ignore = node.step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 2});
  EXPECT_TRUE(write()) << "a new term must be written even without entries or promises";
}

}  // namespace
