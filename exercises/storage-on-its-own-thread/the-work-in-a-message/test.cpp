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

// Tests added in release 1.5.0.
namespace {

// Calls the private function, which an explicit instantiation of a template may name.
std::optional<Message> messageFor(const raft::RawNode& node, const raft::Ready& rd);

template <auto storageAppend>
struct DirectCall {
  friend std::optional<Message> messageFor(const raft::RawNode& node,
                                           const raft::Ready& rd) {
    return (node.*storageAppend)(rd);
  }
};
template struct DirectCall<&raft::RawNode::storageAppend>;

// Lists the responses as in "MsgAppResp>2 ", where 2 is the recipient.
std::string responsesOf(const std::optional<Message>& work) {
  if (!work) return "no MsgStorageAppend";
  std::string all;
  for (const Message& m : work->responses)
    all += base::text(name(m.type), ">", m.to, " ");
  return all;
}

TEST_F(StorageAppend, CarriesEveryPromiseInOrderOnEveryCall) {
  receiveAppend(1, {}, {entry(1, 1, "a")});
  receiveAppend(1, {.term = 1, .index = 1}, {entry(1, 2, "b")});
  std::ignore = node.campaign();
  std::ignore = node.step({.type = MsgVote, .to = 1, .from = 3, .term = 2});
  for (int call = 1; call <= 2; ++call) {
    ASSERT_EQ(
        responsesOf(messageFor(node, node.readyWithoutAccept())),
        "MsgAppResp>2 MsgAppResp>2 MsgVoteResp>1 MsgVoteResp>3 MsgStorageAppendResp>1 ")
        << "call " << call
        << " must keep all promises, including the node's own vote and the rejection";
  }
}

TEST_F(StorageAppend, CarriesTheOwnPromisesOfACandidateAndALeader) {
  std::ignore = node.campaign();
  ASSERT_EQ(responsesOf(write()), "MsgVoteResp>1 ")
      << "expected the node's own vote, and no report, because no entry is unstable";
  for (const raft::NodeId from : {2U, 3U}) {
    std::ignore = node.step({.type = MsgVoteResp, .to = 1, .from = from, .term = 1});
  }
  const auto work = write();
  ASSERT_EQ(responsesOf(work), "MsgAppResp>1 MsgStorageAppendResp>1 ")
      << "expected the leader's own acknowledgement, and the report";
  EXPECT_EQ(work->term + work->vote + work->commit, 0u)
      << "the hard state did not change";
}

TEST_F(StorageAppend, ReportsEarlierEntriesOnlyTogetherWithOtherWork) {
  std::ignore = node.step({.type = MsgVote, .to = 1, .from = 2, .term = 3});
  receiveAppend(3, {}, {entry(3, 1, "a")});
  write();
  ASSERT_FALSE(write()) << "a report alone needs no message";

  std::ignore =
      node.step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 3, .commit = 1});
  auto work = write();
  ASSERT_EQ(responsesOf(work), "MsgStorageAppendResp>1 ")
      << "the new commit index must be written, and storageAppendResp() has a report";
  EXPECT_TRUE(work->term == 3 && work->vote == 2 && work->commit == 1)
      << "the message must carry the whole hard state, even if only one field changed";

  receiveAppend(3, {.term = 3, .index = 1}, {});
  work = write();
  ASSERT_EQ(responsesOf(work), "MsgAppResp>2 MsgStorageAppendResp>1 ")
      << "the report must follow the promise, even if there is nothing to write";
  EXPECT_EQ(work->term + work->vote + work->commit, 0u)
      << "the hard state did not change";
}

TEST_F(StorageAppend, IsSentForAPromiseWithoutAReport) {
  receiveAppend(1, {}, {});
  write();
  receiveAppend(1, {}, {});
  EXPECT_EQ(responsesOf(write()), "MsgAppResp>2 ") << "a promise alone needs a message";
}

TEST_F(StorageAppend, ReportsASnapshot) {
  const auto snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
      .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 9, .term = 1}});
  std::ignore =
      node.step({.type = MsgSnap, .to = 1, .from = 2, .term = 1, .snapshot = snapshot});
  EXPECT_EQ(responsesOf(write()), "MsgAppResp>2 MsgStorageAppendResp>1 ")
      << "a snapshot without entries needs the promise and the report too";
}

TEST_F(StorageAppend, CarriesEntriesAndASnapshotAloneOrTogether) {
  const raftpb::Entries entries = {entry(1, 10, "a"), entry(1, 11, "b")};
  const auto snapshot = std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{.metadata = {.index = 9, .term = 1}});
  for (const raft::Ready& rd :
       {raft::Ready{.entries = entries, .mustSync = true},
        raft::Ready{.snapshot = snapshot},
        raft::Ready{.entries = entries, .snapshot = snapshot, .mustSync = true}}) {
    const auto work = messageFor(node, rd);
    ASSERT_TRUE(work) << "entries or a snapshot need a message, even without promises";
    EXPECT_TRUE(work->entries == rd.entries)
        << "the message must carry all of rd.entries";
    EXPECT_EQ(work->snapshot != nullptr, rd.snapshot != nullptr)
        << "the message must carry rd.snapshot, with or without entries";
  }
  EXPECT_FALSE(
      messageFor(node, {.softState = raft::SoftState(), .committedEntries = entries}))
      << "the soft state and the committed entries are not written";
}

}  // namespace
