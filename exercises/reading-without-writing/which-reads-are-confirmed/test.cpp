// Which reads are confirmed: only the reads that a majority has acknowledged.
#include <gtest/gtest.h>

#include <string>

#include "raft/read_only.hpp"

namespace {

using raft::NodeId;
using raft::ReadOnly;
using raft::quorum::JointConfig;

// Five voters, and reads that are named by letters.
class Reads : public testing::Test {
 protected:
  void addReads(const std::string& names) {
    for (const char letter : names) {
      raftpb::Message m{.type = raftpb::MessageType::MsgReadIndex};
      m.entries.push_back({.data = std::string(1, letter)});
      reads.addRequest(11, m);
    }
  }
  void acknowledge(std::initializer_list<NodeId> voters, const base::Bytes& heartbeat) {
    for (const NodeId id : voters) reads.recvAck(id, heartbeat);
  }
  std::string confirmed(const JointConfig& voters = {.incoming = {1, 2, 3, 4, 5}}) {
    std::string names;
    for (const auto& read : reads.maybeAdvance(voters)) {
      if (!read.request.entries.empty()) names += read.request.entries[0].data.view();
    }
    return names;
  }

  ReadOnly reads;
};

TEST_F(Reads, AreConfirmedByAMajority) {
  addReads("a");
  acknowledge({1, 2}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(), "") << "two of five voters are not a majority";
  acknowledge({5}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(), "a")
      << "a majority has responded, but the read is not confirmed";
  EXPECT_EQ(confirmed(), "") << "a read is confirmed only once";
  EXPECT_FALSE(reads.isWaiting()) << "a confirmed read is no longer pending";
}

// INV-READ_INDEX-3
TEST_F(Reads, AreNotConfirmedByResponsesToEarlierHeartbeats) {
  addReads("ab");
  const base::Bytes heartbeat = reads.heartbeatCtx();
  addReads("c");
  acknowledge({1, 2, 3}, heartbeat);
  EXPECT_EQ(confirmed(), "ab") << "read c arrived after that heartbeat was sent";
  acknowledge({1, 2, 3}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(), "c") << "read c, number 3, is now the first in the queue";
}

TEST_F(Reads, AreConfirmedUpToTheNumberThatAMajorityHasReached) {
  addReads("a");
  const base::Bytes first = reads.heartbeatCtx();
  addReads("b");
  const base::Bytes second = reads.heartbeatCtx();
  addReads("c");
  const base::Bytes third = reads.heartbeatCtx();
  acknowledge({1}, third);
  acknowledge({2}, second);
  acknowledge({3}, first);
  EXPECT_EQ(confirmed(), "a")
      << "the voters have acknowledged 3, 2 and 1, so a majority has reached read 1";
  acknowledge({4}, second);
  EXPECT_EQ(confirmed(), "b")
      << "the voters have acknowledged 3, 2, 2 and 1, so a majority has reached read 2";
  ASSERT_EQ(confirmed(), "") << "confirmedReads_ must count both returned reads";
  acknowledge({2, 3}, third);
  EXPECT_EQ(confirmed(), "c")
      << "a majority has reached read 3, and exactly two reads have left the queue";
}

TEST_F(Reads, NeedBothHalvesOfAJointConfiguration) {
  const JointConfig joint{.incoming = {1, 2, 3}, .outgoing = {3, 4, 5}};
  addReads("a");
  acknowledge({1, 2, 3}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(joint), "") << "one of the three old voters is not a majority";
  acknowledge({4}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(joint), "a")
      << "majorities of the old and the new voters have acknowledged the read";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST_F(Reads, NeedMoreThanHalfOfTheVotersOfAnyConfiguration) {
  const struct {
    JointConfig voters;
    std::vector<int> acks;  // how many of the reads a, b, c nodes 1, 2, ... acknowledge
    std::string expected;
  } cases[] = {
      {{{1}}, {}, ""},
      {{{1}}, {3}, "abc"},
      {{{1, 2}}, {3}, ""},
      {{{1, 2}}, {3, 1}, "a"},
      {{{1, 2, 3}}, {3, 2}, "ab"},
      {{{1, 2, 3, 4}}, {3, 3}, ""},
      {{{1, 2, 3, 4}}, {3, 1, 3, 2}, "ab"},
      {{{1, 2, 3}}, {3, 0, 0, 3, 3}, ""},
      {{{2, 4, 5}}, {3, 2, 3, 1}, "a"},
      {{{3}}, {1, 1, 3}, "abc"},
      {{{1, 2, 3}, {3, 4, 5}}, {0, 0, 3, 3, 3}, ""},
      {{{1, 2, 3}, {3, 4, 5}}, {1, 0, 3, 2}, "a"},
      {{{1, 2, 3}, {3, 4, 5}}, {3, 0, 3, 2}, "ab"},
      {{{1, 2, 3}, {1, 2, 4}}, {3, 3}, "abc"},
      {{{1}, {1, 2}}, {3}, ""},
      {{{1}, {2, 3, 4}}, {3}, ""},
      {{{1, 2, 3}, {4}}, {3, 3, 3}, ""},
      {{{1, 2, 3}, {4}}, {3, 3, 0, 2}, "ab"},
  };
  for (const auto& c : cases) {
    reads = ReadOnly();
    for (int earlier = 0; earlier <= 6; earlier += 3) {
      for (int read = 0; read < 3; ++read) {
        addReads({"abc"[read]});
        for (NodeId id = 1; id <= c.acks.size(); ++id) {
          if (c.acks[id - 1] > read) acknowledge({id}, reads.heartbeatCtx());
        }
      }
      ASSERT_EQ(confirmed(c.voters), c.expected)
          << "the voters are " << toString(c.voters) << "; after " << earlier
          << " earlier reads, nodes 1, 2, ... have acknowledged "
          << testing::PrintToString(c.acks) << " of the reads a, b and c";
      acknowledge({1, 2, 3, 4, 5}, reads.heartbeatCtx());
      ASSERT_EQ(c.expected + confirmed(c.voters), "abc")
          << "all nodes have now acknowledged all reads, so each must be returned once";
    }
  }
}

TEST_F(Reads, KeepWaitingIfNewVotersAreBehind) {
  ASSERT_EQ(confirmed(), "") << "no read has arrived";
  addReads("a");
  acknowledge({4}, reads.heartbeatCtx());
  addReads("b");
  acknowledge({1, 2, 3}, reads.heartbeatCtx());
  ASSERT_EQ(confirmed(), "ab") << "three of five voters have acknowledged both reads";
  addReads("cd");
  acknowledge({1}, reads.heartbeatCtx());
  for (const NodeId other : {4U, 5U}) {
    ASSERT_EQ(confirmed({{1, other}}), "")
        << "the new majority has acknowledged fewer reads than have left the queue";
  }
  ASSERT_EQ(raft::readsIn(reads.heartbeatCtx()), 4u)
      << "confirmedReads_ must not decrease";
  acknowledge({4}, reads.heartbeatCtx());
  EXPECT_EQ(confirmed({{1, 4}}), "cd") << "both voters have acknowledged reads c and d";
}

TEST_F(Reads, AreReturnedUnchangedWhateverTheirCommitIndex) {
  for (const raft::Index index : {0U, 1U, 70U}) {
    reads.addRequest(index, {.from = 2});
    ASSERT_TRUE(reads.maybeAdvance({{1}}).empty()) << "the new read is not acknowledged";
    acknowledge({1}, reads.heartbeatCtx());
    const auto returned = reads.maybeAdvance({{1}});
    ASSERT_EQ(returned.size(), 1u) << "the only voter has acknowledged the read";
    EXPECT_EQ(returned[0].index, index) << "a read must keep its commit index";
    EXPECT_EQ(returned[0].request.from, 2u) << "a read must keep its request";
  }
}

}  // namespace
