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
