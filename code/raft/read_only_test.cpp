#include "raft/read_only.hpp"

#include <gtest/gtest.h>

#include <string>

namespace raft {
namespace {

const quorum::JointConfig kThree{.incoming = {1, 2, 3}};

raftpb::Message question(const std::string& context) {
  raftpb::Message m{.type = raftpb::MessageType::MsgReadIndex};
  m.entries.push_back({.data = context});
  return m;
}

// Returns the newly confirmed reads as context@index, for example "a@11 b@12".
std::string confirmed(ReadOnly& reads, const quorum::JointConfig& voters = kThree) {
  std::string out;
  for (const ReadIndexRequest& read : reads.maybeAdvance(voters)) {
    out += out.empty() ? "" : " ";
    out += std::string(read.request.entries[0].data.view()) + "@" +
           std::to_string(read.index);
  }
  return out;
}

TEST(ReadOnly, AckConfirmsAllReadsBeforeItsHeartbeat) {
  ReadOnly reads;
  reads.addRequest(11, question("a"));
  reads.addRequest(12, question("b"));
  const base::Bytes context = reads.heartbeatCtx();
  reads.addRequest(12, question("c"));
  reads.recvAck(1, context);
  EXPECT_EQ(confirmed(reads), "") << "one acknowledgement of three is no quorum";
  reads.recvAck(3, context);
  EXPECT_EQ(confirmed(reads), "a@11 b@12") << "read c was added after the heartbeat";
  EXPECT_EQ(confirmed(reads), "") << "each is answered once";
  EXPECT_TRUE(reads.isWaiting());
}

// INV-READ_INDEX-1
TEST(ReadOnly, EveryReadGetsANewNumber) {
  ReadOnly reads;
  reads.addRequest(11, question("same"));
  const base::Bytes first = reads.heartbeatCtx();
  for (const NodeId id : {NodeId{1}, NodeId{2}}) reads.recvAck(id, first);
  ASSERT_EQ(confirmed(reads), "same@11");

  reads.addRequest(11, question("same"));
  EXPECT_NE(reads.heartbeatCtx(), first)
      << "each read needs a heartbeat context that was never used before";
  for (const NodeId id : {NodeId{1}, NodeId{2}, NodeId{3}}) reads.recvAck(id, first);
  EXPECT_EQ(confirmed(reads), "")
      << "acknowledgements of an earlier heartbeat must not confirm the read";
}

TEST(ReadOnly, AcksMayArriveInAnyOrder) {
  ReadOnly reads;
  reads.addRequest(11, question("a"));
  const base::Bytes early = reads.heartbeatCtx();
  reads.addRequest(12, question("b"));
  const base::Bytes late = reads.heartbeatCtx();
  reads.recvAck(1, late);
  reads.recvAck(2, late);
  reads.recvAck(2, early);
  EXPECT_EQ(confirmed(reads), "a@11 b@12")
      << "a later acknowledgement covers the earlier heartbeats";
}

TEST(ReadOnly, BothHalvesOfAJointConfigurationMustConfirm) {
  const quorum::JointConfig joint{.incoming = {1, 2, 3}, .outgoing = {1, 4, 5}};
  ReadOnly reads;
  reads.addRequest(11, question("a"));
  for (const NodeId id : {NodeId{1}, NodeId{2}, NodeId{3}}) {
    reads.recvAck(id, reads.heartbeatCtx());
  }
  EXPECT_EQ(confirmed(reads, joint), "");
  reads.recvAck(5, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(reads, joint), "a@11");
}

// A removed leader remains leader until it is replaced, but is not part of the quorum.
TEST(ReadOnly, AckOfANonVoterConfirmsNothing) {
  const quorum::JointConfig other{.incoming = {2}};
  ReadOnly reads;
  reads.addRequest(11, question("a"));
  reads.recvAck(1, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(reads, other), "");
  reads.recvAck(2, reads.heartbeatCtx());
  EXPECT_EQ(confirmed(reads, other), "a@11");
}

TEST(ReadOnly, ContextIsEightBytesLittleEndian) {
  ReadOnly reads;
  EXPECT_EQ(reads.heartbeatCtx(), "") << "no read is pending";
  EXPECT_FALSE(reads.isWaiting());
  for (int i = 0; i < 0x0102; ++i) reads.addRequest(11, question("a"));
  EXPECT_EQ(reads.heartbeatCtx(), std::string("\x02\x01\0\0\0\0\0\0", 8));
  EXPECT_EQ(readsIn(reads.heartbeatCtx()), 0x0102u);
}

// Until v3.7 etcd's heartbeat contexts had other lengths, and a peer can send any bytes.
TEST(ReadOnly, ContextsThatWeNeverSentConfirmNothing) {
  const std::string strange[] = {
      "", "a", "nine byte", std::string("\x02\0\0\0\0\0\0\0", 8), std::string(8, '\xff')};
  for (const std::string& context : strange) {
    ReadOnly reads;
    reads.addRequest(11, question("a"));
    for (const NodeId id : {NodeId{1}, NodeId{2}, NodeId{3}}) reads.recvAck(id, context);
    EXPECT_EQ(confirmed(reads), "") << context.size() << " bytes";
  }
}

}  // namespace
}  // namespace raft
