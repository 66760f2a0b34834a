// Tests that the simulator detects violations, and behaves like a replayed scenario file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "base/rounds_test.hpp"
#include "rafttest/datadriven.hpp"
#include "rafttest/interaction_env.hpp"
#include "sim/run.hpp"

namespace {

using raftpb::MessageType;
using sim::Cluster;
using sim::Judge;
using sim::Op;
using sim::What;
using testing::EndsWith;
using testing::StartsWith;

TEST(Simulation, TheSameSeedIsTheSameRun) {
  for (std::uint64_t seed = 1; seed <= base::rounds(20u); ++seed) {
    const sim::Outcome once = sim::play(seed, 500);
    EXPECT_EQ(once.complaint, "") << seed;
    EXPECT_EQ(once.ops.size(), 250u)
        << "the other 250 events belong to runs that branch off this one";
    EXPECT_EQ(sim::play(seed, 500).ops, once.ops);
    EXPECT_EQ(sim::replay(sim::shapeOf(seed), once.ops, true).committed, once.committed);
  }
}

// Describes a node's log and commit index, and the terms of the entries on its disk.
std::string described(const raft::MemoryStorage& disk, const raft::RawNode* raw) {
  std::string out = raw == nullptr ? "down" : toString(raw->raftLog());
  for (raft::Index i = disk.firstIndex(); i <= disk.lastIndex(); ++i) {
    out += " " + std::to_string(*disk.term(i));
  }
  return out;
}

// Replaying a run as a scenario file produces the same logs.
TEST(Simulation, ReplayedScenarioProducesTheSameLogs) {
  for (std::uint64_t seed = 1; seed <= base::rounds(60u); ++seed) {
    const sim::Shape shape = sim::sayable(sim::shapeOf(seed));
    std::string text;
    sim::Scribe scribe(shape, [&](const std::string& part) { text += part; });
    Cluster cluster(shape, &scribe);
    for (Op op : sim::play(seed, 400).ops) {
      if (op.what == What::Crash) op.number = 0;
      cluster.carryOut(op);
    }

    rafttest::InteractionEnv env;
    const auto script = rafttest::parse("run.txt", text);
    const auto written =
        rafttest::rewrite(script, [&](rafttest::Directive& d) { return env.handle(d); });
    ASSERT_EQ(written.failure, "") << seed;
    for (raft::NodeId id = 1; id <= cluster.size(); ++id) {
      const rafttest::EnvNode& node = *env.nodes()[id - 1];
      const raft::RawNode* const ours = cluster.isUp(id) ? &cluster.raw(id) : nullptr;
      ASSERT_EQ(described(*node.storage, node.raw ? &*node.raw : nullptr),
                described(cluster.disk(id), ours))
          << "seed " << seed << ", node " << id;
    }
  }
}

// Node 3 has not yet applied the addition of node 4 when it receives a snapshot in which
// node 4 has been removed again. Applying the addition now would keep node 4 forever.
TEST(Simulation, NoOldChangeIsMadeOnTopOfASnapshot) {
  Cluster cluster({.nodes = 4, .async = true});
  const auto settle = [&](const auto& until) {
    for (int round = 0; round < 100; ++round) {
      for (raft::NodeId id = 1; id <= 4; ++id) {
        cluster.carryOut({What::Ready, id});
        cluster.carryOut({What::AppendWork, id});
        if (id != 3) cluster.carryOut({What::ApplyWork, id});
        cluster.carryOut({What::Deliver, id});
        if (until()) return;
      }
    }
  };
  const auto never = [] { return false; };
  const auto change = [&](raftpb::ConfChangeType type) {
    const sim::Change four = {.node = {4}, .type = {static_cast<std::uint8_t>(type)}};
    cluster.carryOut({What::Change, 1, four.packed()});
    settle(never);
  };
  cluster.carryOut({What::Campaign, 1});
  settle(never);
  change(raftpb::ConfChangeType::ConfChangeAddNode);
  cluster.carryOut({What::Cut, 0, 1U << 2U});
  change(raftpb::ConfChangeType::ConfChangeRemoveNode);
  cluster.carryOut({What::Compact, 1});
  cluster.carryOut({What::Heal});
  cluster.carryOut({What::Tick, 1});
  settle([&] { return cluster.raw(3).isRestoring(); });
  ASSERT_TRUE(cluster.raw(3).isRestoring());
  while (cluster.carryOut({What::ApplyWork, 3})) continue;
  settle(never);
  while (cluster.carryOut({What::ApplyWork, 3})) continue;
  EXPECT_EQ(toString(cluster.raw(3).members()), toString(cluster.raw(1).members()));
  EXPECT_EQ(cluster.judge().complaint(), "");
}

// Nodes 3 and 4 vote for node 2 in term 1, and for node 1 in term 2. Node 2 receives its
// votes after node 1 has committed an entry, and so becomes the leader of an old term.
TEST(Simulation, ALateLeaderMayLackEntriesOfLaterTerms) {
  Cluster cluster({.nodes = 5, .voters = 5});
  const auto work = [&](raft::NodeId id) {
    while (cluster.carryOut({What::Deliver, id})) continue;
    while (cluster.carryOut({What::Ready, id})) continue;
  };
  cluster.carryOut({What::Campaign, 2});
  cluster.carryOut({What::Ready, 2});
  for (const raft::NodeId id : {3u, 4u, 1u}) work(id);
  cluster.carryOut({What::Campaign, 1});
  for (int round = 0; round < 4; ++round) {
    for (const raft::NodeId id : {1u, 3u, 4u}) work(id);
  }
  ASSERT_GT(cluster.judge().committed(), 0u);
  cluster.carryOut({What::Deliver, 2});
  cluster.carryOut({What::Deliver, 2});
  EXPECT_EQ(cluster.raw(2).status().softState.raftState, raft::StateType::StateLeader);
  EXPECT_EQ(cluster.judge().complaint(), "");
}

#if STAGE >= RESTART
// A scenario file cannot express a torn write, but its earlier directives remain valid.
TEST(Simulation, AScenarioFileEndsAtAPowerCut) {
  std::string text;
  sim::Scribe scribe({}, [&](const std::string& part) { text += part; });
  Cluster cluster({}, &scribe);
  cluster.carryOut({What::Campaign, 1});
  cluster.carryOut({What::Crash, 1, 7});
  cluster.carryOut({What::Restart, 1});
  const auto script = rafttest::parse("run.txt", text);
  EXPECT_EQ(script.complaint, "");
  EXPECT_EQ(script.directives.back().cmd, "campaign");
  EXPECT_THAT(text, EndsWith("# crash 1\n# restart 1\n"));
}

#endif
// The failure needs both crashes, but only the second needs its power cut.
TEST(Simulation, ShrinkRemovesIrrelevantEventsAndPowerCuts) {
  std::vector<Op> ops(100, Op{What::Tick, 1});
  ops[31] = {What::Crash, 2, 5};
  ops[77] = {What::Crash, 3, 6};
  const auto short_ = sim::shrink(ops, [](const std::vector<Op>& some) {
    const auto crash = std::ranges::find(some, 2u, &Op::node);
    return std::find(crash, some.end(), Op{What::Crash, 3, 6}) != some.end();
  });
  EXPECT_EQ(short_, (std::vector<Op>{{What::Crash, 2}, {What::Crash, 3, 6}}));
}

TEST(JudgeOfRuns, DetectsTwoVotesInOneTerm) {
  Judge judge(3);
  judge.sent({.type = MessageType::MsgVoteResp, .to = 1, .from = 3, .term = 2});
  judge.sent(
      {.type = MessageType::MsgVoteResp, .to = 2, .from = 3, .term = 2, .reject = true});
  EXPECT_EQ(judge.complaint(), "");
  judge.sent({.type = MessageType::MsgVoteResp, .to = 2, .from = 3, .term = 2});
  EXPECT_THAT(judge.complaint(), StartsWith("VO: "));
}

TEST(JudgeOfRuns, DetectsDifferentEntriesAppliedAtOneIndex) {
  Judge judge(2);
  judge.applied({.id = 1}, {.term = 1, .index = 11, .data = "a"});
  judge.applied({.id = 2}, {.term = 1, .index = 11, .data = "a"});
  EXPECT_EQ(judge.complaint(), "");
  judge.applied({.id = 2}, {.term = 1, .index = 11, .data = "b"});
  EXPECT_THAT(judge.complaint(), StartsWith("SM: "));
}

TEST(JudgeOfRuns, DetectsDifferentConfigurationsAtOneIndex) {
  const auto among = [](std::vector<raft::NodeId> voters) {
    const auto disk = std::make_shared<raft::MemoryStorage>();
    disk->setConfState({.voters = std::move(voters)});
    return raft::RawNode({.id = 1, .storage = disk});
  };
  const raft::RawNode two = among({1, 2});
  const raft::RawNode three = among({1, 2, 3});
  Judge judge(2);
  judge.joined({.id = 1, .raw = &two}, 11);
  judge.joined({.id = 2, .raw = &two}, 11);
  EXPECT_EQ(judge.complaint(), "");
  judge.joined({.id = 2, .raw = &three}, 11);
  EXPECT_THAT(judge.complaint(), StartsWith("SM: "));
}

TEST(JudgeOfRuns, DetectsAStaleRead) {
  Judge judge(1);
  judge.read(5, 5);
  EXPECT_EQ(judge.complaint(), "");
  judge.read(5, 4);
  EXPECT_THAT(judge.complaint(), StartsWith("RD: "));
}

TEST(JudgeOfRuns, NoticesTwoLogsThatDifferBelowAnEqualEntry) {
  Judge judge(2);
  raft::MemoryStorage one, other;
  one.append({{.term = 1, .index = 1, .data = "a"}, {.term = 2, .index = 2}});
  other.append({{.term = 1, .index = 1, .data = "b"}, {.term = 2, .index = 2}});
  judge.wrote({.id = 1, .disk = &one}, 1);
  EXPECT_EQ(judge.complaint(), "");
  judge.wrote({.id = 2, .disk = &other}, 1);
  EXPECT_THAT(judge.complaint(), StartsWith("LM: "));
}

}  // namespace
