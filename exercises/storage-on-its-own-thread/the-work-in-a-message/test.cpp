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
#include "base/random.hpp"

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

raft::Raft& raftOf(raft::RawNode& node);

template <auto member>
struct DirectAccess {
  friend raft::Raft& raftOf(raft::RawNode& node) { return node.*member; }
};
template struct DirectAccess<&raft::RawNode::raft_>;

// Returns a message that node 1 could receive next.
Message randomMessage(const raft::Raft& core, base::Random& random) {
  constexpr raftpb::MessageType kTypes[] = {MsgHup, MsgVote, MsgHeartbeat,
                                            MsgApp, MsgApp,  MsgSnap};
  const EntryId last = core.raftLog().lastEntryId();
  Message m{.type = kTypes[random.below(6)],
            .to = 1,
            .from = 2,
            .term = core.term(),
            .logTerm = last.term,
            .index = last.index};
  if (m.type == MsgHup) return {.type = MsgHup};
  if (core.state() == raft::StateType::StateCandidate && random.below(4) > 0) {
    return {.type = MsgVoteResp, .from = 2 + random.below(2), .term = m.term};
  }
  if (m.term == 0 || random.below(4) == 0) ++m.term;
  if (m.type == MsgVote) m.from += random.below(2);
  if (m.type == MsgApp && random.below(2) == 0) {
    m.entries = {entry(m.term, last.index + 1), entry(m.term, last.index + 2, "a")};
  }
  if (m.type == MsgSnap) {
    m.snapshot = std::make_shared<const raftpb::Snapshot>(
        raftpb::Snapshot{.metadata = {.confState = {.voters = {1, 2, 3}},
                                      .index = last.index + 5,
                                      .term = m.term}});
  }
  if (random.below(2) == 0) m.commit = last.index + m.entries.size();
  return m;
}

void checkNextMessage(raft::RawNode& node) {
  const std::vector<Message> promises = raftOf(node).msgsAfterAppend();
  const raft::Ready rd = node.readyWithoutAccept();
  const auto work = messageFor(node, rd);
  ASSERT_TRUE(raftOf(node).msgsAfterAppend() == promises) << "do not change the promises";
  ASSERT_EQ(work.has_value(),
            rd.hardState || rd.snapshot || rd.entries.size() + promises.size() > 0)
      << "return a message exactly if there is something to write or a promise";
  if (!work) return;
  ASSERT_TRUE(work->type == MsgStorageAppend && work->from == 1 &&
              work->to == raft::kLocalAppendThread)
      << "wrong type, sender or recipient";
  ASSERT_TRUE(work->entries == rd.entries) << "the message must carry rd.entries";
  ASSERT_TRUE(work->snapshot ? rd.snapshot && *work->snapshot == *rd.snapshot
                             : !rd.snapshot)
      << "the message must carry rd.snapshot";
  const raftpb::HardState carried{
      .term = work->term, .vote = work->vote, .commit = work->commit};
  ASSERT_TRUE(carried == rd.hardState.value_or(raftpb::HardState()))
      << "carry the whole hard state if it changed, and otherwise three zeros";
  auto responses = work->responses;
  if (rd.snapshot || raftOf(node).raftLog().hasNextOrInProgressUnstableEnts()) {
    ASSERT_TRUE(!responses.empty() && responses.back().type == MsgStorageAppendResp)
        << "the report must come last, but the responses are " << responsesOf(work);
    responses.pop_back();
  }
  ASSERT_TRUE(responses == promises)
      << "expected all " << promises.size()
      << " promises, unchanged and in order, but got " << responsesOf(work);
}

TEST_F(StorageAppend, MatchesEveryReadyOfRandomRuns) {
  for (unsigned seed = 0; seed < 150; ++seed) {
    base::Random random(seed);
    raft::RawNode fresh(
        {.id = 1, .storage = disk({1, 2, 3}), .asyncStorageWrites = true});
    std::string events;
    for (int n = 0; n < 12; ++n) {
      if (random.below(3) == 0) {
        events += "\n  a Ready is accepted";
        std::ignore = fresh.ready();
      } else {
        Message m = randomMessage(raftOf(fresh), random);
        events += base::text("\n  ", name(m.type), " from=", m.from, " term=", m.term,
                             " commit=", m.commit, " entries=", m.entries.size());
        std::ignore = raftOf(fresh).step(std::move(m));
      }
      checkNextMessage(fresh);
      ASSERT_FALSE(HasFailure()) << "after these events on node 1:" << events;
    }
  }
}

}  // namespace
