// Tests reads that bypass the leader's disk, and the cases in which they must not.
#include "server/driver/confirmer.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>
#if STAGE >= PLANTED_BUGS
#include "base/text.hpp"
#endif

namespace server {
namespace {

using raftpb::Message;
using raftpb::MessageType;

// Member 1 leads a cluster of three in term 5, and entry 10 is committed.
class Confirms : public testing::Test {
 protected:
  Confirms() { confirmer_.open(5, 10, {1, 2, 3}); }

  bool ask() {
    return confirmer_.ask([this](raft::Index index) { confirmed_.push_back(index); });
  }
  // Responds to a heartbeat as a follower does.
  bool answer(const Message& heartbeat, raft::Term term = 5) {
    return confirmer_.take({.type = MessageType::MsgHeartbeatResp,
                            .to = 1,
                            .from = heartbeat.to,
                            .term = term,
                            .context = heartbeat.context});
  }

  std::vector<Message> sent_;
  std::vector<raft::Index> confirmed_;
  ReadConfirmer confirmer_{1, [this](const Message& m) { sent_.push_back(m); }};
};

using Indexes = std::vector<raft::Index>;

// INV-API-2
TEST_F(Confirms, AReadAfterAQuorumAcksALaterHeartbeat) {
  ASSERT_TRUE(ask());
  ASSERT_EQ(sent_.size(), 2U);
  EXPECT_EQ(sent_[0].commit, 0U)
      << "the confirmer does not know the follower's match index";
  EXPECT_EQ(confirmed_, Indexes());
  confirmer_.commit(12);
  ASSERT_TRUE(ask());
  EXPECT_TRUE(answer(sent_[0]));
  EXPECT_TRUE(answer(sent_[1]));
  EXPECT_EQ(confirmed_, Indexes{10})
      << "a heartbeat that was sent before a read must not confirm that read";
  answer(sent_[3]);
  EXPECT_EQ(confirmed_, (Indexes{10, 12}));
}

TEST_F(Confirms, EarlierReadsWithALaterOne) {
  ask();
  ask();
  answer(sent_[2]);
  EXPECT_EQ(confirmed_, (Indexes{10, 10}));
}

// INV-API-2
TEST_F(Confirms, NothingOnAcksFromOtherTermsOrNonVoters) {
  ask();
  answer(sent_[0], 6);
  Message toALearner = sent_[0];
  toALearner.to = 4;
  answer(toALearner);
  confirmer_.open(7, 20, {1, 2, 3});
  answer(sent_[1]);
  EXPECT_EQ(confirmed_, Indexes());
  ask();
  answer(sent_[2], 7);
  EXPECT_EQ(confirmed_, Indexes{20})
      << "the read index of term 5 may precede commits of term 6";
}

TEST_F(Confirms, AFollowersRead) {
  const Message question{.type = MessageType::MsgReadIndex,
                         .to = 1,
                         .from = 3,
                         .entries = {{.data = "mine"}}};
  ASSERT_TRUE(confirmer_.take(question));
  answer(sent_[0]);
  ASSERT_EQ(sent_.size(), 3U);
  EXPECT_EQ(sent_[2], (Message{.type = MessageType::MsgReadIndexResp,
                               .to = 3,
                               .from = 1,
                               .term = 5,
                               .index = 10,
                               .entries = question.entries}));
  confirmer_.close();
  EXPECT_FALSE(confirmer_.take(question))
      << "a closed confirmer leaves the request to the node";
  EXPECT_FALSE(ask());
}

TEST_F(Confirms, AtOnceAsSoleVoterAndIgnoresOtherHeartbeats) {
  EXPECT_FALSE(
      confirmer_.take({.type = MessageType::MsgHeartbeatResp, .context = "12345678"}));
  confirmer_.open(5, 11, {1});
  ask();
  EXPECT_EQ(confirmed_, Indexes{11});
  confirmer_.open(5, 12, {2, 3});
  EXPECT_FALSE(ask()) << "the leader is no longer a voter";
}

#if STAGE >= PLANTED_BUGS
TEST(ConfirmerLimits, DropsTheOldestReadAbove4096AndIgnoresUnsentHeartbeats) {
  raftpb::Message last;
  ReadConfirmer confirmer(1, [&](const raftpb::Message& m) { last = m; });
  confirmer.open(5, 10, {1, 2});
  std::vector<int> confirmed;
  for (int read = 0; read <= 4096; ++read) {
    confirmer.ask([&confirmed, read](raft::Index) { confirmed.push_back(read); });
  }
  const auto respond = [&](const std::string& suffix) {
    return confirmer.take({.type = MessageType::MsgHeartbeatResp,
                           .from = 2,
                           .term = 5,
                           .context = base::text(last.context.view(), suffix)});
  };
  EXPECT_TRUE(respond("0"));  // ten times the last number
  EXPECT_TRUE(confirmed.empty());
  EXPECT_FALSE(confirmer.take(last)) << "a heartbeat is for the node";
  confirmer.close();
  confirmer.open(5, 11, {1, 2});  // the same term keeps its reads
  EXPECT_TRUE(respond(""));
  ASSERT_EQ(confirmed.size(), 4096U);
  EXPECT_EQ(confirmed.front(), 1);
}
#endif

}  // namespace
}  // namespace server
