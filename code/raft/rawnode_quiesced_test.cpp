// Tests of quiescing an idle group: how a leader detects that its followers are caught
// up, and what tickQuiesced does.
#include <gtest/gtest.h>

#include <string>

#include "raft/rawnode_test.hpp"
#include "raft/votes_test.hpp"

namespace raft::test {
namespace {

using enum raftpb::MessageType;

constexpr int kElectionTick = 10;

void rest(RawNode& node, int ticks) {
  for (; ticks > 0; --ticks) node.tickQuiesced();
}

// Returns node 1 of three, which has just received a heartbeat from leader 2.
Application resting() {
  Application app({.id = 1, .electionTick = kElectionTick, .checkQuorum = true},
                  disk({1, 2, 3}));
  std::ignore = app.node->step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 1});
  app.settle();
  return app;
}

TEST(Quiesced, WithProgressVisitsVotersAndLearners) {
  Application leader({.id = 1}, diskOf({1, 2}, {3}));
  std::ignore = leader.node->campaign();
  leader.settle();
  std::ignore = leader.node->step(voteAnswer(2, 1, 1, true));
  leader.settle();
  std::ignore = leader.node->step(acknowledges(2, 2));
  std::string seen;
  leader.node->withProgress(
      [&](NodeId id, ProgressType type, const tracker::Progress& pr) {
        const bool learns = type == ProgressType::ProgressTypeLearner;
        seen += base::text(id, learns ? " learner " : " peer ", pr.match(), "\n");
      });
  EXPECT_EQ(seen, "1 peer 2\n2 peer 2\n3 learner 0\n");
}

TEST(Quiesced, FollowerDoesNotCampaignButItsLeaseExpires) {
  Application app = resting();
  const Message request{.type = MsgVote, .to = 1, .from = 3, .term = 2};
  std::ignore = app.node->step(request);
  EXPECT_FALSE(app.node->hasReady())
      << "the follower ignores vote requests during the lease";

  rest(*app.node, 3 * kElectionTick);
  EXPECT_FALSE(app.node->hasReady());
  std::ignore = app.node->step(request);
  EXPECT_EQ(app.node->status().hardState.vote, 3u);
}

TEST(Quiesced, FirstRealTickAfterALongPauseStartsAnElection) {
  Application app = resting();
  rest(*app.node, 2 * kElectionTick);
  app.node->tick();
  EXPECT_EQ(app.node->status().softState.raftState, StateType::StateCandidate);
}

TEST(Quiesced, ALeaderSendsNoHeartbeat) {
  Application leader = leaderOfThree();
  rest(*leader.node, 3 * kElectionTick);
  EXPECT_FALSE(leader.node->hasReady());
  leader.node->tick();
  EXPECT_TRUE(leader.node->hasReady());
}

}  // namespace
}  // namespace raft::test
