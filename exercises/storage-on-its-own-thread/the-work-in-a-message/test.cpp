// The work, in a message: what the append thread is given, and what it may say.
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

struct Work : testing::Test {
  Work() : node({.id = 1, .storage = disk({1, 2, 3}), .asyncStorageWrites = true}) {}

  // The write in the next Ready.
  std::optional<Message> write() {
    for (const Message& m : node.ready().messages) {
      if (m.type == MsgStorageAppend) return m;
    }
    return std::nullopt;
  }
  void hear(Term term, EntryId prev, std::vector<Entry> entries) {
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
TEST_F(Work, AFollowersWriteCarriesItsAnswer) {
  hear(1, {}, {entry(1, 1, "a")});
  const auto work = write();
  ASSERT_TRUE(work) << "the thread was given nothing to write";
  EXPECT_EQ(work->to, raft::kLocalAppendThread) << "it is for the append thread";
  EXPECT_EQ(work->from, 1u) << "the thread has to know whose work it is";
  EXPECT_EQ(work->entries.size(), 1u) << "the entry is missing";
  EXPECT_EQ(work->term, 1u) << "the new term is missing";
  ASSERT_EQ(work->responses.size(), 2u) << "a response to the leader, and a report";
  EXPECT_EQ(work->responses[0].type, MsgAppResp) << "promises come first";
  EXPECT_EQ(work->responses[1].type, MsgStorageAppendResp) << "the report comes last";
}

// INV-ASYNC_STORAGE-1
TEST_F(Work, APromiseWithoutAWriteIsWorkToo) {
  hear(1, {}, {entry(1, 1, "a")});
  ASSERT_TRUE(write()) << "the thread was given nothing to write";
  hear(1, {}, {entry(1, 1, "a")});
  const auto work = write();
  ASSERT_TRUE(work)
      << "the second response is lost, or was sent before the entry is written";
  EXPECT_TRUE(work->entries.empty()) << "the entry is handed out already";
  EXPECT_EQ(work->responses[0].type, MsgAppResp) << "no second response";
  EXPECT_EQ(work->term + work->vote + work->commit, 0u)
      << "the hard state did not change, and would be written again";
}

TEST_F(Work, WhoHasNothingToWriteNorToPromiseLeavesTheThreadAlone) {
  hear(1, {}, {});
  while (node.hasReady()) std::ignore = write();
  EXPECT_EQ(node.step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 1}),
            raft::Error());
  EXPECT_FALSE(write()) << "a heartbeat response needs no write";
}

}  // namespace
