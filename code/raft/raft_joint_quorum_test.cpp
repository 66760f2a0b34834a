// In a joint configuration, every decision needs a majority of both sets of voters.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/confchange/entry.hpp"
#include "raft/joint_members_test.hpp"

namespace raft::test {
namespace {

using raftpb::ConfChangeV2;
using enum raftpb::MessageType;

// INV-JOINT-1
TEST(Joint, AnEntryNeedsAMajorityOfBothHalves) {
  Application app = leaderInBetween();
  std::ignore = app.node->propose("a");
  agree(app, {4, 5});
  EXPECT_FALSE(isApplied(app, "a")) << "only the incoming voters have a majority";
  agree(app, {2});
  EXPECT_TRUE(isApplied(app, "a"));

  std::ignore = app.node->propose("b");
  agree(app, {2, 3});
  EXPECT_FALSE(isApplied(app, "b")) << "only the outgoing voters have a majority";
  agree(app, {5});
  EXPECT_TRUE(isApplied(app, "b"));
}

// INV-JOINT-1
TEST(Joint, ALeaderIsElectedByBothHalves) {
  const auto disk = std::make_shared<MemoryStorage>();
  disk->setConfState({.voters = {1, 4, 5}, .votersOutgoing = {1, 2, 3}});
  Application app({.id = 1}, disk);
  std::ignore = app.node->campaign();
  app.settle();
  for (const NodeId id : {NodeId{4}, NodeId{5}}) {
    std::ignore = app.node->step(voteAnswer(id, 1, 1, true));
  }
  EXPECT_EQ(app.node->lead(), kNone)
      << "a candidate also needs a majority of the outgoing voters";
  std::ignore = app.node->step(voteAnswer(3, 1, 1, true));
  EXPECT_EQ(app.node->lead(), 1U);
}

// INV-JOINT-1
TEST(Joint, AReadIsConfirmedByBothHalves) {
  Application app = leaderInBetween();
  app.node->readIndex("r");
  Message beat;
  for (const Ready& rd : app.settle()) {
    for (const Message& m : rd.messages) {
      if (m.type == MsgHeartbeat) beat = m;
    }
  }
  const auto confirmedBy = [&](NodeId id) {
    std::ignore = app.node->step({.type = MsgHeartbeatResp,
                                  .to = 1,
                                  .from = id,
                                  .term = 1,
                                  .context = beat.context});
    bool answered = false;
    for (const Ready& rd : app.settle()) answered = answered || !rd.readStates.empty();
    return answered;
  };
  EXPECT_FALSE(confirmedBy(4));
  EXPECT_FALSE(confirmedBy(5));
  EXPECT_TRUE(confirmedBy(2));
}

TEST(Joint, LeaderStepsDownIfOneHalfDoesNotRespond) {
  for (const bool bothAnswer : {false, true}) {
    Application app = leaderInBetween({.checkQuorum = true});
    for (int i = 0; i < 3 * Config().electionTick; ++i) {
      app.node->tick();
      for (const NodeId id : {NodeId{4}, NodeId{5}, NodeId{2}}) {
        if (id == 2 && !bothAnswer) continue;
        std::ignore =
            app.node->step({.type = MsgHeartbeatResp, .to = 1, .from = id, .term = 1});
      }
      app.settle();
    }
    EXPECT_EQ(app.node->lead(), bothAnswer ? 1U : kNone);
  }
}

// The old and the joint configuration have overlapping quorums, as do the joint and the
// new one, but old and new need not. The leave entry is proposed only after the change is
// applied, so it arrives with a commit index that covers the change. A node does not
// campaign until it has applied its committed changes.
// INV-JOINT-1
TEST(Joint, NodeWithTheLeaveEntryNeverCampaignsInTheOldConfig) {
  Application app({.id = 2}, diskOf({1, 2, 3}, {}));
  Message m{.type = MsgApp, .to = 2, .from = 1, .term = 1, .logTerm = 1, .index = 1};
  const ConfChangeV2 change{.changes = {voter(4), voter(5), gone(2), gone(3)}};
  m.entries = {confchange::entryOf(change), confchange::entryOf(ConfChangeV2())};
  for (Entry& e : m.entries) e.term = 1;
  m.entries[0].index = 2;
  m.entries[1].index = 3;
  m.commit = 2;
  EXPECT_EQ(app.node->step(std::move(m)), Error());

  const Ready rd = app.node->ready();
  app.write(rd);
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 1U);

  app.apply(rd.committedEntries);
  app.node->advance(rd);
  EXPECT_EQ(members(app), "voters=(1 4 5)&&(1 2 3) autoleave");
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 2U);
}

// Subsets of the nodes 1 to 5, as five-bit masks.
constexpr unsigned kSets = 1U << 5U;

bool isIn(unsigned set, NodeId id) {
  return (set >> (id - 1) & 1U) != 0;
}

quorum::MajorityConfig votersOf(unsigned set) {
  quorum::MajorityConfig voters;
  for (NodeId id = 1; id <= 5; ++id) {
    if (isIn(set, id)) voters.insert(id);
  }
  return voters;
}

template <class Voters>
bool decides(unsigned set, const Voters& voters) {
  const auto vote = [&](NodeId id) { return std::optional(isIn(set, id)); };
  return voters.voteResult(vote) == quorum::VoteResult::VoteWon;
}

// Checks every pair of voter sets and every group of agreeing nodes. Without the joint
// configuration, two disjoint groups could both decide.
// INV-JOINT-1
TEST(JointProperty, JointQuorumIntersectsEveryMajorityOfEitherHalf) {
  int besideEachOther = 0;
  for (unsigned pair = 0; pair < kSets * kSets; ++pair) {
    const quorum::JointConfig voters = {votersOf(pair % kSets), votersOf(pair / kSets)};
    if (voters.incoming.empty() || voters.outgoing.empty()) continue;
    for (unsigned group = 0; group < kSets; ++group) {
      const unsigned others = kSets - 1 - group;
      const bool othersDecide =
          decides(others, voters.incoming) || decides(others, voters.outgoing);
      ASSERT_FALSE(decides(group, voters) && othersDecide) << toString(voters);
      if (decides(group, voters.incoming) && decides(others, voters.outgoing)) {
        ++besideEachOther;
      }
    }
  }
  EXPECT_GT(besideEachOther, 0);
}

}  // namespace
}  // namespace raft::test
