// Tests of leadership transfer: which nodes are eligible, when MsgTimeoutNow is sent, and
// what happens if the transfer fails.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "raft/rawnode_test.hpp"
#include "raft/votes_test.hpp"

namespace raft::test {
namespace {

using base::Errc;
using enum raftpb::MessageType;

// Asks node `at` to transfer leadership to `to`, and delivers all resulting messages.
void transfer(Cluster& cluster, NodeId at, NodeId to) {
  std::ignore = cluster.request(at, {.type = MsgTransferLeader, .from = to});
}

// Returns the types of the messages from node 1 to `to`, such as "MsgApp MsgTimeoutNow".
std::string saidTo(const Cluster& cluster, NodeId to) {
  std::string out;
  for (const Message& m : cluster.seen) {
    if (m.from != 1 || m.to != to) continue;
    out += (out.empty() ? "" : " ") + std::string(name(m.type));
  }
  return out;
}

// Returns a cluster of three nodes, led by node 1.
Cluster ledByOne(const Config& config = {}) {
  Cluster cluster(3, config);
  cluster.campaign(1);
  EXPECT_EQ(cluster[1].state(), StateType::StateLeader);
  cluster.seen.clear();
  return cluster;
}

// Returns a cluster in which node 1 is transferring leadership to the isolated node 3.
Cluster handingOverToNobody(const Config& config = {}) {
  Cluster cluster = ledByOne(config);
  cluster.isolate(3);
  transfer(cluster, 1, 3);
  EXPECT_EQ(cluster[1].leadTransferee(), 3u);
  return cluster;
}

void expectLeader(Cluster& cluster, NodeId lead) {
  for (NodeId id = 1; id <= 3; ++id)
    EXPECT_EQ(cluster[id].lead(), lead)
        << "node " << id << " must end up with node " << lead << " as its leader";
  EXPECT_EQ(cluster[1].leadTransferee(), kNone);
}

// The transferee needs the whole log.

TEST(Transfer, IsImmediateIfTheTransfereeIsUpToDate) {
  Cluster cluster = ledByOne();
  transfer(cluster, 1, 2);
  expectLeader(cluster, 2);
  EXPECT_TRUE(saidTo(cluster, 2).starts_with("MsgTimeoutNow "));
  EXPECT_EQ(cluster[2].term(), 2u) << "a transfer is an election in a new term";

  EXPECT_EQ(cluster.propose(2, "x"), Error());
  transfer(cluster, 2, 1);
  expectLeader(cluster, 1);
}

// INV-TRANSFER-1
TEST(Transfer, WaitsUntilTheTransfereeHasCaughtUp) {
  Cluster cluster = ledByOne();
  cluster.isolate(3);
  for (const char* data : {"a", "b"}) EXPECT_EQ(cluster.propose(1, data), Error());
  cluster.heal();
  cluster.seen.clear();

  cluster.drops = [&](const Message& m) {
    const Index match = cluster[1].tracker().progress.at(3).match();
    EXPECT_TRUE(m.type != MsgTimeoutNow || match == cluster[1].raftLog().lastIndex())
        << "MsgTimeoutNow must wait until the transferee has the whole log";
    return false;
  };
  transfer(cluster, 1, 3);
  cluster.drops = nullptr;
  expectLeader(cluster, 3);
  EXPECT_TRUE(saidTo(cluster, 3).starts_with("MsgApp ")) << saidTo(cluster, 3);
  EXPECT_EQ(terms(cluster[3]), (std::vector<Term>{1, 1, 1, 2}));
}

// redpanda#2606: nodes 1 and 2 compare their whole logs when voting, committed or not.
TEST(Transfer, WaitsForWhatIsNotCommittedToo) {
  Cluster cluster = ledByOne();
  cluster.drops = [](const Message& m) { return m.to == 3 || m.type == MsgAppResp; };
  EXPECT_EQ(cluster.propose(1, "x"), Error());
  cluster.drops = nullptr;
  ASSERT_EQ(cluster[1].raftLog().committed(), 1u);
  ASSERT_EQ(cluster[2].raftLog().lastIndex(), 2u);
  transfer(cluster, 1, 3);
  expectLeader(cluster, 3);
}

// The transferee's first response covers all committed entries, but two more are missing.
TEST(Transfer, WaitsForTheLastOfManyMessages) {
  Cluster cluster = ledByOne({.maxSizePerMsg = 0, .maxInflightMsgs = 1});
  cluster.drops = [](const Message& m) { return m.to == 3 || m.type == MsgAppResp; };
  for (const char* data : {"a", "b", "c"}) EXPECT_EQ(cluster.propose(1, data), Error());
  ASSERT_EQ(cluster[1].raftLog().committed(), 1u);
  cluster.drops = [&](const Message& m) {
    const Index match = cluster[1].tracker().progress.at(3).match();
    EXPECT_TRUE(m.type != MsgTimeoutNow || match == 4)
        << "MsgTimeoutNow must wait until the transferee has the whole log, but its "
           "match index is "
        << match;
    return m.from == 2;  // so nothing more is committed meanwhile
  };
  transfer(cluster, 1, 3);
  cluster.beat(1);  // the earlier messages to node 3 were lost
  EXPECT_EQ(ofType(cluster.seen, MsgTimeoutNow).size(), 1u);
}

TEST(Transfer, FollowerForwardsTheRequest) {
  for (const NodeId asked : {NodeId{2}, NodeId{3}}) {
    Cluster cluster = ledByOne();
    transfer(cluster, asked, 2);
    expectLeader(cluster, 2);
    const Message& passed = cluster.seen.front();
    EXPECT_EQ(passed.type, MsgTransferLeader);
    EXPECT_EQ(passed.from, 2u)
        << "the field `from` names the transferee, not the forwarder";
    EXPECT_EQ(passed.term, 1u);
  }
  Machine alone = machineOf(1, {1, 2, 3});
  step(alone, {.type = MsgTransferLeader, .from = 2});
  EXPECT_TRUE(alone.write().empty()) << "there is no leader to pass it to";
}

// INV-TRANSFER-3
TEST(Transfer, BypassesTheLeaseAndPreVote) {
  Cluster cluster = ledByOne({.checkQuorum = true, .preVote = true});
  cluster.campaign(2);  // ignored, because the leader's lease has not expired
  cluster.beat(1);
  expectLeader(cluster, 1);

  cluster.seen.clear();
  transfer(cluster, 1, 2);
  expectLeader(cluster, 2);
  EXPECT_TRUE(ofType(cluster.seen, MsgPreVote).empty())
      << "the transferee skips the pre-vote";
  for (const Message& request : ofType(cluster.seen, MsgVote)) {
    EXPECT_EQ(request.context, "CampaignTransfer");
  }
}

// Transfers that fail or are superseded.

TEST(Transfer, IneligibleTransfereeIsIgnored) {
  for (const NodeId to : {NodeId{1}, NodeId{4}, NodeId{0}}) {  // self, unknown, none
    Cluster cluster = ledByOne();
    transfer(cluster, 1, to);
    expectLeader(cluster, 1);
    EXPECT_TRUE(cluster.seen.empty()) << to;
    EXPECT_EQ(cluster.propose(1, "x"), Error()) << to;
  }
  Machine leader({.id = 1}, diskOf({1, 2, 3}, {4}));
  become(leader, StateType::StateLeader);
  step(leader, {.type = MsgTransferLeader, .from = 4});
  EXPECT_EQ(leader.raft.leadTransferee(), kNone) << "a learner cannot become leader";
}

// INV-TRANSFER-2
TEST(Transfer, ProposalsAreDroppedForOneElectionTimeout) {
  for (const bool checkQuorum : {false, true}) {
    Cluster cluster = handingOverToNobody({.checkQuorum = checkQuorum});
    for (int tick = 1; tick <= 10; ++tick) {
      const Index last = cluster[1].raftLog().lastIndex();
      EXPECT_EQ(cluster.propose(1, "x"), Errc::ProposalDropped)
          << "a leader must drop proposals during a transfer; tick " << tick;
      EXPECT_EQ(cluster[1].raftLog().lastIndex(), last) << tick;
      cluster[1].tick();
      cluster.settle();
    }
    EXPECT_EQ(cluster[1].leadTransferee(), kNone)
        << "a leader must abort a transfer after one election timeout";
    EXPECT_EQ(cluster.propose(1, "x"), Error()) << "the leader accepts proposals again";
    EXPECT_EQ(cluster[1].term(), 1u) << "the leader has never stepped down";
  }
}

TEST(Transfer, TheTimeIsCountedFromTheRequest) {
  Cluster cluster = ledByOne();
  for (int tick = 0; tick < 9; ++tick) cluster[1].tick();
  cluster.isolate(3);
  transfer(cluster, 1, 3);
  for (int tick = 0; tick < 9; ++tick) cluster[1].tick();
  EXPECT_EQ(cluster[1].leadTransferee(), 3u);
  cluster[1].tick();
  EXPECT_EQ(cluster[1].leadTransferee(), kNone);
}

TEST(Transfer, ASecondRequestForTheSameNodeGivesItNoMoreTime) {
  Cluster cluster = handingOverToNobody();
  for (int tick = 0; tick < 10; ++tick) {
    EXPECT_EQ(cluster[1].leadTransferee(), 3u) << tick;
    transfer(cluster, 1, 3);
    cluster[1].tick();
  }
  EXPECT_EQ(cluster[1].leadTransferee(), kNone);
}

TEST(Transfer, RequestForAnotherNodeReplacesTheTransfer) {
  Cluster another = handingOverToNobody();
  transfer(another, 1, 2);
  EXPECT_EQ(another[2].state(), StateType::StateLeader);
  EXPECT_EQ(another[1].lead(), 2u);

  Cluster back = handingOverToNobody();
  transfer(back, 1, 1);
  EXPECT_EQ(back[1].leadTransferee(), kNone)
      << "a transfer to the leader itself cancels the pending transfer";
  EXPECT_EQ(back.propose(1, "x"), Error());
}

TEST(Transfer, AnotherElectionEndsIt) {
  Cluster cluster = handingOverToNobody();
  cluster.campaign(2);
  EXPECT_EQ(cluster[2].state(), StateType::StateLeader);
  EXPECT_EQ(cluster[1].leadTransferee(), kNone);
}

// Unless the transport reports the loss, the transfer has to time out.
TEST(Transfer, LostMsgTimeoutNowIsNotResent) {
  Cluster cluster = ledByOne();
  cluster.ignore(MsgTimeoutNow);
  transfer(cluster, 1, 2);
  cluster.heal();
  for (int tick = 0; tick < 9; ++tick) {
    cluster[1].tick();
    cluster.settle();
  }
  EXPECT_TRUE(ofType(cluster.seen, MsgTimeoutNow).empty());
  EXPECT_EQ(cluster.propose(1, "x"), Errc::ProposalDropped);
  cluster[1].tick();
  EXPECT_EQ(cluster.propose(1, "x"), Error());
}

// The leader probes an unreachable follower, whose response confirms its log again.
TEST(Transfer, MsgTimeoutNowIsResentAfterMsgUnreachable) {
  Cluster cluster = ledByOne();
  cluster.ignore(MsgTimeoutNow);
  transfer(cluster, 1, 2);
  cluster.heal();
  std::ignore = cluster[1].step({.type = MsgUnreachable, .from = 2});
  EXPECT_EQ(cluster[1].leadTransferee(), 2u);
  cluster.beat(1);
  expectLeader(cluster, 2);
}

// Receiving MsgTimeoutNow.

TEST(TimeoutNow, OnlyAVotingFollowerOfTheTermCampaigns) {
  const Message now{.type = MsgTimeoutNow, .to = 1, .from = 2, .term = 5};
  const HardState inTermFive{.term = 5};

  Machine follower = machineOf(1, {1, 2, 3}, {}, inTermFive);
  step(follower, now);
  EXPECT_EQ(follower.raft.state(), StateType::StateCandidate);
  Message again = now;
  again.term = 6;
  step(follower, again);
  EXPECT_EQ(follower.raft.term(), 6u) << "a candidate ignores MsgTimeoutNow";

  Machine later = machineOf(1, {1, 2, 3}, {}, {.term = 6});
  step(later, now);
  EXPECT_EQ(later.raft.state(), StateType::StateFollower)
      << "the message is from an earlier term";

  Machine removed = machineOf(1, {2, 3, 4}, {}, inTermFive);
  step(removed, now);
  for (const NodeId voter : {NodeId{2}, NodeId{3}}) {
    step(removed, voteAnswer(voter, 1, 5, true));
  }
  EXPECT_EQ(removed.raft.state(), StateType::StateFollower)
      << "a removed node does not campaign";

  Machine learner({.id = 1}, diskOf({2, 3}, {1}));
  step(learner, {.type = MsgTimeoutNow, .to = 1, .from = 2, .term = 1});
  EXPECT_EQ(learner.raft.state(), StateType::StateFollower)
      << "a learner does not campaign";
}

// Until a membership change is applied, the transferee could count the wrong voters.
TEST(TimeoutNow, IsIgnoredWhileAConfChangeIsUnapplied) {
  for (const auto type :
       {raftpb::EntryType::EntryConfChange, raftpb::EntryType::EntryConfChangeV2}) {
    std::vector<Entry> log = {entry(1, 1)};
    log.front().type = type;
    for (const Index applied : {Index{0}, Index{1}}) {
      Application app({.id = 1, .applied = applied},
                      disk({1, 2, 3}, log, {.term = 1, .commit = 1}));
      EXPECT_EQ(app.node->step({.type = MsgTimeoutNow, .to = 1, .from = 2, .term = 1}),
                Error());
      EXPECT_EQ(app.node->term(), applied == 0 ? 1u : 2u);
    }
  }
}

// What a transfer does not guarantee.

// etcd-io/raft#99. Node 3 votes for the transferee before the old leader's lease expires.
TEST(Transfer, LeaseBasedReadMayBeStaleAfterATransfer) {
  Cluster cluster = ledByOne(
      {.checkQuorum = true, .readOnlyOption = ReadOnlyOption::ReadOnlyLeaseBased});
  cluster.drops = [](const Message& m) { return m.to == 1; };  // node 1 receives nothing
  transfer(cluster, 1, 2);
  ASSERT_EQ(cluster[2].state(), StateType::StateLeader);
  ASSERT_EQ(cluster.propose(2, "new"), Error());
  ASSERT_EQ(cluster[2].raftLog().committed(), 3u);

  Message read{.type = MsgReadIndex};
  read.entries.push_back({.data = "when?"});
  std::ignore = cluster[1].step(std::move(read));
  const std::vector<ReadState> old = {{.index = 1, .requestCtx = "when?"}};
  EXPECT_EQ(cluster[1].readStates(), old)
      << "the read is stale, because the new entry is at index 3";
}

}  // namespace
}  // namespace raft::test
