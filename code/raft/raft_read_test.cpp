// Tests of which index a ReadIndex request returns, and when. The thesis, §6.4.
#include <gtest/gtest.h>

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/rawnode_test.hpp"
#include "raft/votes_test.hpp"

namespace raft::test {
namespace {

using enum raftpb::MessageType;

Message question(const std::string& context, NodeId to = 1, NodeId from = kNone) {
  Message m{.type = MsgReadIndex, .to = to, .from = from};
  m.entries.push_back({.data = context});
  return m;
}

void ask(Cluster& cluster, NodeId id, const std::string& context) {
  cluster.send({question(context, id)});
}

// Formats read states as context@index, for example "x@12 y@12".
std::string answers(std::vector<ReadState> readStates) {
  std::string out;
  for (const ReadState& state : readStates) {
    out += base::text(out.empty() ? "" : " ", state.requestCtx.view(), "@", state.index);
  }
  return out;
}
std::string answers(Cluster& cluster, NodeId id) {
  return answers(std::exchange(cluster[id].readStates(), {}));
}

void tickAll(Cluster& cluster, int ticks = 1) {
  for (; ticks > 0; --ticks) {
    for (const NodeId id : {NodeId{1}, NodeId{2}, NodeId{3}}) cluster[id].tick();
    cluster.settle();
  }
}

Config leaseBased() {
  Config config{.electionTick = 10, .heartbeatTick = 1, .checkQuorum = true};
  config.readOnlyOption = ReadOnlyOption::ReadOnlyLeaseBased;
  return config;
}

// INV-READ_INDEX-1
TEST(Read, ALeaderThatWasReplacedAnswersNoRead) {
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.isolate(1);
  cluster.campaign(2);
  ASSERT_FALSE(cluster.propose(2, "new"));
  ASSERT_GT(committed(cluster, 2), committed(cluster, 1));

  ask(cluster, 1, "x");
  EXPECT_EQ(answers(cluster, 1), "")
      << "a deposed leader must not serve a read, because no quorum confirms it";
  cluster.heal();
  cluster.beat(2);
  cluster.beat(1);
  EXPECT_EQ(answers(cluster, 1), "") << "stepping down drops the pending read";
  ask(cluster, 1, "y");
  EXPECT_EQ(answers(cluster, 1), "y@3") << "the next read is forwarded to the new leader";
}

TEST(Read, ReturnsTheCommitIndexOnEveryNode) {
  for (const Config& config : {Config(), leaseBased()}) {
    Cluster cluster(3, config);
    cluster.campaign(1);
    Index expected = 1;
    for (const NodeId asker : {1U, 2U, 3U, 1U, 2U, 3U}) {
      for (int i = 0; i < 10; ++i) std::ignore = cluster.propose(1, "a");
      expected += 10;
      ask(cluster, asker, "x");
      EXPECT_EQ(answers(cluster, asker), base::text("x@", expected)) << "node " << asker;
    }
  }
}

TEST(Read, ReturnsTheIndexThatWasRecordedWithTheRequest) {
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.drops = [](const Message& m) { return m.type == MsgHeartbeatResp; };
  ask(cluster, 1, "x");
  ASSERT_FALSE(cluster.propose(1, "later"));
  ASSERT_EQ(committed(cluster, 1), 2u) << "a pending read must not delay a write";
  cluster.drops = nullptr;
  cluster.beat(1);
  EXPECT_EQ(answers(cluster, 1), "x@1")
      << "a read must wait only for the entries that were committed when it arrived";
}

// With one voter no heartbeat is needed, and the learner still gets a response.
TEST(Read, LearnerCanReadButDoesNotConfirmReads) {
  Machine leader({.id = 1}, diskOf({1}, {2}));
  Machine learner({.id = 2}, diskOf({1}, {2}));
  const auto tell = [](Machine& to, const std::vector<Message>& said) {
    for (const Message& m : said) step(to, m);
    return to.write();
  };
  step(leader, hup(1));
  tell(leader, tell(learner, leader.write()));
  tell(learner, leader.write());

  step(leader, question("own"));
  EXPECT_EQ(answers(leader.raft.readStates()), "own@2");
  EXPECT_TRUE(leader.write().empty())
      << "a sole voter needs no heartbeat to confirm a read";

  step(learner, question("x", 2));
  tell(learner, tell(leader, learner.write()));
  EXPECT_EQ(answers(learner.raft.readStates()), "x@2");
}

// INV-READ_INDEX-2
TEST(Read, ANewLeaderWaitsForTheFirstCommitOfItsTerm) {
  // Entry 2 is committed and acknowledged to a client. Node 2 has the entry but does not
  // know that it is committed.
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.drops = [](const Message& m) { return m.type == MsgApp && m.commit == 2; };
  ASSERT_FALSE(cluster.propose(1, "told"));
  ASSERT_EQ(committed(cluster, 1), 2u);
  ASSERT_EQ(committed(cluster, 2), 1u);

  cluster.isolate(1);
  cluster.ignore(MsgApp);
  cluster.campaign(2);
  ASSERT_EQ(cluster[2].state(), StateType::StateLeader);
  ask(cluster, 2, "x");
  cluster.beat(2);
  EXPECT_EQ(answers(cluster, 2), "")
      << "a new leader must not serve a read before it commits an entry of its term";

  cluster.heal();
  cluster.drops = nullptr;
  cluster.beat(2);
  EXPECT_EQ(answers(cluster, 2), "x@3")
      << "the first commit of the term releases the postponed read";
}

// INV-READ_INDEX-2
// raft#105: entry 2 was committed and acknowledged, and the power failed before the new
// commit index was durable. A single etcd voter would return index 1.
TEST(Read, RestartedSingleVoterWaitsForItsFirstCommit) {
  Application app({.id = 1},
                  disk({1}, logOf({1, 1}), {.term = 1, .vote = 1, .commit = 1}));
  std::ignore = app.node->campaign();
  app.turn();
  ASSERT_EQ(app.node->lead(), 1u);
  app.node->readIndex("x");
  std::string told;
  for (const Ready& rd : app.settle()) told += answers(rd.readStates);
  EXPECT_EQ(told, "x@3");
}

// etcd#20418. Read A is sent twice, and the responses to its first heartbeats are
// delayed. They reach a leader that has since been replaced and has received read B.
TEST(Read, LateHeartbeatResponseConfirmsNoLaterRead) {
  Cluster cluster(3);
  cluster.campaign(1);
  std::vector<Message> late;
  cluster.drops = [&](const Message& m) {
    if (m.type == MsgHeartbeatResp) late.push_back(m);
    return m.type == MsgHeartbeatResp;
  };
  cluster.send({question("A", 1, 2)});
  cluster.drops = nullptr;
  cluster.beat(1);
  ASSERT_EQ(answers(cluster, 2), "A@1");
  ASSERT_EQ(late.size(), 2u);

  cluster.isolate(1);
  cluster.campaign(2);
  ASSERT_FALSE(cluster.propose(2, "new"));
  ask(cluster, 1, "B");
  late.insert(late.begin(), question("A", 1, 2));
  for (const Message& m : late) std::ignore = cluster[1].step(m);
  EXPECT_EQ(answers(cluster, 1), "")
      << "read B would get the stale index 1 although entry 3 is committed";
}

// INV-READ_INDEX-3
TEST(Read, ALostHeartbeatIsRepeatedWithTheNextBeat) {
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.ignore(MsgHeartbeat);
  ask(cluster, 1, "x");
  ASSERT_EQ(answers(cluster, 1), "");
  cluster.heal();
  cluster.beat(1);
  EXPECT_EQ(answers(cluster, 1), "x@1");
  cluster.beat(1);
  EXPECT_EQ(cluster.seen.back().context, "")
      << "heartbeats have no context once the read is confirmed";
  EXPECT_EQ(answers(cluster, 1), "");
}

TEST(Read, OneRoundOfHeartbeatsConfirmsManyReads) {
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.seen.clear();
  for (const char* context : {"a", "b", "c"})
    std::ignore = cluster[1].step(question(context));
  std::vector<Message> said = cluster.machine(1).write();
  ASSERT_EQ(ofType(said, MsgHeartbeat).size(), 6u)
      << "each read sends a heartbeat to both followers";
  cluster.send({said.back()});
  EXPECT_EQ(answers(cluster, 1), "a@1 b@1 c@1")
      << "the last heartbeat confirms all three reads";
}

// The requesting thread may not know that its node is no longer the leader.
TEST(Read, FormerLeaderForwardsRequests) {
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.campaign(3);
  cluster.send({question("x", 1, 2), question("y", 1, 3)});
  EXPECT_EQ(answers(cluster, 2), "x@2") << "the response goes to the original requester";
  EXPECT_EQ(answers(cluster, 3), "y@2")
      << "the original requester may be the leader itself";
}

TEST(Read, RequestIsDroppedWithoutALeader) {
  std::string log;
  Config config{.id = 1};
  config.logger = [&](Level, const std::string& line) { log += line + "\n"; };
  Machine machine(config, disk({1, 2, 3}));
  step(machine, question("x"));
  EXPECT_NE(log.find("1 no leader at term 0; dropping index reading msg"), log.npos);
  step(machine, hup(1));
  machine.write();
  step(machine, question("x"));
  EXPECT_TRUE(machine.write().empty())
      << "a candidate has no leader to forward the request to";
  EXPECT_EQ(answers(machine.raft.readStates()), "");
}

TEST(Read, MessagesWithoutAContextAreIgnored) {
  std::string log;
  Config config{.id = 1};
  config.logger = [&](Level level, const std::string& line) {
    if (level == Level::Failure) log += line;
  };
  Machine alone(config, disk({1}));
  step(alone, hup(1));
  alone.write();
  step(alone, {.type = MsgReadIndex});
  EXPECT_EQ(answers(alone.raft.readStates()), "");

  Machine follower(config, disk({1, 2, 3}));
  step(follower, heartbeat(2, 1, 1));
  step(follower, {.type = MsgReadIndexResp, .to = 1, .from = 2, .term = 1, .index = 7});
  EXPECT_EQ(answers(follower.raft.readStates()), "");
  EXPECT_EQ(log, "1 invalid format of MsgReadIndexResp from 2, entries count: 0");
}

TEST(Read, OnlyTheLeaderAcceptsSeveralContextsAndUsesTheFirst) {
  Message both = question("x");
  both.entries.push_back({.data = "y"});
  Cluster cluster(3);
  cluster.campaign(1);
  cluster.send({both});
  EXPECT_EQ(answers(cluster, 1), "x@1");
  both.to = 2;
  cluster.send({both});
  EXPECT_EQ(answers(cluster, 2), "") << "a follower ignores a response with two contexts";
}

TEST(Read, ReadStateAppearsInExactlyOneReady) {
  Application app = leaderAlone();
  EXPECT_FALSE(app.node->hasReady());
  app.node->readIndex("x");
  ASSERT_TRUE(app.node->hasReady());
  EXPECT_EQ(app.node->readyWithoutAccept().readStates,
            (std::vector<ReadState>{{.index = 1, .requestCtx = "x"}}));
  EXPECT_EQ(answers(app.turn().readStates), "x@1");
  EXPECT_FALSE(app.node->hasReady());
}

TEST(Read, LeaseBasedReadNeedsNoHeartbeat) {
  Cluster cluster(3, leaseBased());
  cluster.campaign(1);
  cluster.isolate(1);
  ask(cluster, 1, "x");
  EXPECT_EQ(answers(cluster, 1), "x@1")
      << "the lease confirms the read without a heartbeat";
}

// raft#166. There is no clock drift. Every ten ticks the leader checks whether a majority
// has responded since the previous check. The responses may have come right after that
// check, and the followers' ten ticks start at that point.
TEST(Read, LeaseBasedReadMayBeStaleForTenTicks) {
  Cluster cluster(3, leaseBased());
  cluster.campaign(1);
  tickAll(cluster, 10);  // a quorum check, then a heartbeat that all acknowledge
  cluster.isolate(1);
  cluster[2].setRandomizedElectionTimeout(10);
  cluster[3].setRandomizedElectionTimeout(19);
  tickAll(cluster, 10);
  ASSERT_EQ(cluster[2].state(), StateType::StateLeader);
  ASSERT_FALSE(cluster.propose(2, "new"));

  int wrong = 0;
  while (cluster[1].state() == StateType::StateLeader && wrong < 100) {
    ask(cluster, 1, "x");
    EXPECT_EQ(answers(cluster, 1), "x@1")
        << "the read is stale, because entry 3 is committed";
    ++wrong;
    tickAll(cluster);
  }
  EXPECT_EQ(wrong, 10);
}

// A follower that forgets its leader can vote at once, which would break the lease.
TEST(Read, ForgetLeaderIsIgnoredWithLeaseBasedReads) {
  Cluster cluster(3, leaseBased());
  cluster.campaign(1);
  cluster.send({{.type = MsgForgetLeader, .to = 2}});
  EXPECT_EQ(cluster[2].lead(), 1u);
}

}  // namespace
}  // namespace raft::test
