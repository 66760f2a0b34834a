// The story of the chapter "PreVote and CheckQuorum". The expectations are the claims of
// its text.
#include "leased_cluster.hpp"

namespace story {
namespace {

const Line kLeft{.name = "left",
                 .file = "code/raft/raft_check_quorum.cpp",
                 .text = "const std::int64_t left",
                 .show = "left = {config_.electionTick} - {electionElapsed_} = {left}"};

Row explained(const Message& m) {
  const Row row = messageRow(m).with({fact("term", m.term)});
  if (m.type == MsgPreVoteResp) return row.with({{m.reject ? "rejects" : "grants"}});
  return row.with({fact("last entry", entryId(m.index, m.logTerm))});
}

struct PreVote : testing::Test, LeasedCluster {
  Story story{kFirstShown, 12};

  Row node(NodeId id) {
    const raft::Raft& raft = (*this)[id];
    return tail(id).with({nodeFact("vote", raft.vote()), nodeFact("lead", raft.lead())});
  }
  Row voter(NodeId id) {
    return node(id).with({fact("elapsed", elapsedOf((*this)[id]))});
  }

  void partitionAFollower() {
    (*this)[3].setRandomizedElectionTimeout(12);
    story.startFrom({node(3)});
    pass(11, {3});
    for (const NodeId id : {1, 2, 3}) tick(id);
    EXPECT_EQ(standing(3), "pre-candidate in term 1");
    story.draw("request", {node(3), explained(take(3, 1)).with({{"lost"}}),
                           explained(take(3, 2)).with({{"lost"}})});
    settle({3});
    pass(23, {3});
  }

  // The partition heals at node 3's third timeout, just before a heartbeat.
  void heal() {
    tick(2);
    tick(3);
    deliver(3, 1);
    const Message request = deliver(3, 2);
    EXPECT_EQ(request.term, 2);
    EXPECT_EQ(values(kLeft, "node 2, now"), "left = 10 - 1 = 9");
    EXPECT_TRUE(network.empty()) << "neither node may respond";
    story.draw("lease", {node(3), explained(request).with({{"ignored"}}), voter(2)});
    tick(1);
    settle();
    EXPECT_EQ(standing(1), "leader in term 1");
    EXPECT_EQ(standing(3), "follower in term 1");
  }

  void crashTheLeader() {
    (*this)[2].setRandomizedElectionTimeout(19);
    (*this)[3].setRandomizedElectionTimeout(10);
    story.startFrom({node(3), voter(2)});
    tick(2, 10);
    tick(3, 10);
    const Message request = deliver(3, 2), grant = take(2, 3);
    EXPECT_EQ(values(kLeft, "node 2, in step 3"), "left = 10 - 10 = 0");
    EXPECT_EQ(standing(2), "follower in term 1");
    EXPECT_EQ((*this)[2].vote(), 1);
    EXPECT_EQ(grant.term, 2);
    story.draw("grant", {node(3), explained(request), voter(2), explained(grant)});

    deliver(grant);
    const Message real = deliver(3, 2);
    EXPECT_EQ(standing(3), "candidate in term 2");
    story.draw("election", {node(3), explained(real), voter(2)});
    deliver(2, 3);
    EXPECT_EQ(standing(3), "leader in term 2");
  }

  // Step 6 continues from step 4, with a partition between the two survivors.
  void requestAPastTerm() {
    tick(3, 10);
    nodes.at(2).restart(configOf(2, false));
    for (int i = 0; i < 3; ++i) local(2, MsgHup);
    nodes.at(2).restart(configOf(2));
    network.clear();

    local(3, MsgHup);
    EXPECT_EQ(standing(3), "pre-candidate in term 2");
    story.startFrom({tail(3)});
    const Message request = deliver(3, 2), rejection = deliver(2, 3);
    EXPECT_EQ(standing(3), "follower in term 5");
    story.draw("past", {tail(3), explained(request), tail(2), explained(rejection)});
    local(3, MsgHup);
    settle({1});
    EXPECT_EQ(standing(3), "leader in term 6");
  }

  // Step 5 branches from the start.
  void rejoinWithoutPreVote() {
    elect(false);
    for (int i = 0; i < 2; ++i) local(3, MsgHup);
    settle({3});
    local(3, MsgHup);
    settle();
    EXPECT_EQ(standing(1), "leader in term 1");
    pass(1);
    EXPECT_EQ(standing(1), "follower in term 4");
  }

  // Step 7 branches from the start, with the numbers of the picture prevote_quorum_flags.
  void isolateTheLeader() {
    elect();
    pass(10, {3});  // ends with the check at the picture's tick 0
    pass(3, {3});
    pass(16, {1, 3});
    EXPECT_EQ(standing(1), "leader in term 1");
    tick(1);
    EXPECT_EQ(standing(1), "follower in term 1");
  }
};

TEST_F(PreVote, Story) {
  elect();
  partitionAFollower();
  heal();
  crashTheLeader();
  requestAPastTerm();
  rejoinWithoutPreVote();
  isolateTheLeader();
}

}  // namespace
}  // namespace story
