// Tests how the state machine's state reaches a node, and that all nodes agree on it.
// testdata/interaction has the corresponding interaction tests.
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <string>

#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "base/text.hpp"
#include "rafttest/ask_test.hpp"

namespace {

using base::text;
using rafttest::EnvNode;
using rafttest::InteractionEnv;

// A cluster that the test drives one directive at a time.
class State : public testing::Test {
 protected:
  rafttest::Answer ask(const std::string& line) { return rafttest::ask(env_, line); }
  std::string say(const std::string& line) { return rafttest::say(env_, line); }
  // Creates three nodes with the initial state "old," and elects node 1.
  void elect() {
    say("log-level none");
    say("add-nodes 3 voters=(1,2,3) index=10 content=old,");
    say("campaign 1");
    say("stabilize");
  }

  EnvNode& node(raft::NodeId id) { return *env_.nodes()[id - 1]; }
  std::string stateOf(raft::NodeId id) {
    return std::string(node(id).storage->snapshot()->data.view());
  }

  InteractionEnv env_;
};

TEST_F(State, IsEveryEntrysDataInOrder) {
  elect();
  say("propose 1 red,");
  say("propose 1 blue");
  say("stabilize");
  for (const raft::NodeId id : {1u, 2u, 3u}) EXPECT_EQ(stateOf(id), "old,red,blue");
  EXPECT_EQ(node(1).storage->snapshot()->metadata.index, 13u);
}

TEST_F(State, SnapshotCatchesUpALaggingFollower) {
  elect();
  say("partition 3");
  say("propose 1 red,");
  say("stabilize");
  say("compact 1 12");
  say("heal");
  say("tick-heartbeat 1");
  say("stabilize");
  EXPECT_EQ(stateOf(3), "old,red,");
  EXPECT_EQ(node(3).storage->firstIndex(), 13u);
  EXPECT_EQ(say("status 1").find("StateSnapshot"), std::string::npos);
}

TEST_F(State, SendSnapshotLeavesTheSendersStatusUnchanged) {
  elect();
  say("partition 3");
  say("propose 1 red,");
  say("stabilize");
  say("heal");
  say("log-level info");
  const std::string before = say("status 1");
  EXPECT_EQ(say("send-snapshot 1 3"),
            "1->3 MsgSnap Term:1 Log:0/0\n  Snapshot: Index:12 Term:1 "
            "ConfState:Voters:[1 2 3] VotersOutgoing:[] Learners:[] LearnersNext:[] "
            "AutoLeave:false");
  EXPECT_EQ(say("status 1"), before);
  say("stabilize log-level=none");
  EXPECT_EQ(stateOf(3), "old,red,");
}

// As in etcd, the core cannot detect that the sender is not the leader.
TEST_F(State, ReceiverTreatsAnySnapshotSenderAsLeader) {
  elect();
  say("send-snapshot 2 3");
  say("send-snapshot 1 1");
  say("stabilize");
  say("log-level info");
  EXPECT_EQ(say("raft-state"),
            "1: StateLeader (Voter) Term:1 Lead:1\n"
            "2: StateFollower (Voter) Term:1 Lead:1\n"
            "3: StateFollower (Voter) Term:1 Lead:2\n");
}

TEST_F(State, IsKeptThroughACrash) {
  elect();
  say("propose 1 red,");
  say("stabilize");
  say("crash 2");
  say("restart 2");
  EXPECT_EQ(node(2).raw->status().applied, 12u);
  say("propose 1 blue");
  say("stabilize");
  EXPECT_EQ(stateOf(2), "old,red,blue");
}

// A change of only the commit index needs no fsync, so after a power cut the state may be
// ahead of that index. Raft then delivers entries that the state already includes.
TEST_F(State, EntriesAreNotAppliedTwiceAfterARestart) {
  elect();
  say("propose 1 red,");
  say("propose 1 blue");
  say("stabilize");
  raftpb::HardState written = node(2).storage->initialState().hardState;
  written.commit = 11;
  node(2).storage->setHardState(written);
  say("crash 2");
  say("restart 2");
  EXPECT_EQ(node(2).raw->status().applied, 11u);
  say("tick-heartbeat 1");
  say("stabilize");
  EXPECT_EQ(node(2).raw->status().applied, 13u);
  EXPECT_EQ(stateOf(2), "old,red,blue");
}

TEST_F(State, ANodeThatNeverWroteItsHardStateRestartsAfterItsSnapshot) {
  say("add-nodes 1 voters=(1) index=10");
  say("crash 1");
  say("restart 1");
  EXPECT_EQ(node(1).raw->status().applied, 10u);
}

TEST_F(State, ReportSnapshotNeedsAStatusAndARunningNode) {
  elect();
  for (const std::string line :
       {"report-snapshot 1 3", "report-snapshot 1 3 status=lost"}) {
    EXPECT_EQ(ask(line).complaint,
              "f.txt:1: report-snapshot: say how it ended: status=finish or "
              "status=failure");
  }
  EXPECT_EQ(say("report-snapshot 1 3 status=finish"), "ok");
  say("crash 1");
  const rafttest::Answer answer = ask("report-snapshot 1 3 status=finish");
  EXPECT_NE(answer.complaint.find("node 1 is down"), std::string::npos);
}

// Random message loss, duplication, crashes and log compaction.
class AnyHistory : public State, public testing::WithParamInterface<std::uint64_t> {
 protected:
  static constexpr std::uint32_t kNodes = 3;

  std::uint32_t someone() { return random_.below(kNodes) + 1; }

  void anything() {
    const std::array<std::string, 9> things = {
        text("campaign ", someone()),
        text("tick-heartbeat ", someone()),
        text("propose ", someone(), " x", ++proposals_, ","),
        text("deliver-msgs ", someone()),
        text("deliver-msgs drop=", someone()),
        text("duplicate-msgs ", someone()),
        text("process-ready ", someone()),
        snapshotOfALeader(),
        "stabilize",
    };
    ask(things[random_.below(9)]);
    if (random_.below(100) < 5) ask(text("crash ", someone()));
    if (random_.below(100) < 20) ask(text("restart ", someone()));
    if (random_.below(100) < 10) compact(someone());
    if (random_.below(100) < 10) report(someone(), someone(), "failure");
    look();
  }
  // Only a leader may send a snapshot, because the receiver treats the sender as leader.
  std::string snapshotOfALeader() {
    const std::uint32_t from = someone(), to = someone();
    const bool leads = node(from).raw && node(from).raw->lead() == from;
    return leads && from != to ? text("send-snapshot ", from, " ", to) : "raft-state";
  }
  void compact(std::uint32_t id) {
    if (!node(id).raw) return;
    const raft::Index applied = node(id).raw->status().applied;
    ask(text("compact ", id, " ", applied - random_.below(3)));
  }
  void report(std::uint32_t from, std::uint32_t to, std::string_view how) {
    ask(text("report-snapshot ", from, " ", to, " status=", how));
  }

  // Checks that all states with the same applied index are equal.
  void look() {
    for (const auto& each : env_.nodes()) {
      const raftpb::Snapshot state = *each->storage->snapshot();
      const auto [known, isNew] =
          states_.emplace(state.metadata.index, std::string(state.data.view()));
      ASSERT_EQ(known->second, state.data.view()) << "at " << state.metadata.index;
    }
  }

  base::Random random_{GetParam()};
  int proposals_ = 0;
  std::map<raft::Index, std::string> states_;
};

// INV-SNAPSHOT-1
TEST_P(AnyHistory, LeadsToTheSameStateEverywhere) {
  say("log-level none");
  say("add-nodes 3 voters=(1,2,3) index=10");
  for (int i = 0; i < 400; ++i) anything();

  for (std::uint32_t id = 1; id <= kNodes; ++id) ask(text("restart ", id));
  for (int i = 0; i < 30; ++i) {
    for (std::uint32_t id = 1; id <= kNodes; ++id) {
      say(text("tick-heartbeat ", id));
      for (std::uint32_t to = 1; to <= kNodes; ++to) report(id, to, "failure");
    }
    say("stabilize");
    look();
  }
  for (const raft::NodeId id : {2u, 3u}) {
    EXPECT_EQ(node(id).storage->snapshot()->metadata.index, states_.rbegin()->first);
    EXPECT_EQ(stateOf(id), stateOf(1));
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, AnyHistory,
                         testing::Range<std::uint64_t>(0, base::rounds(50u)));

}  // namespace
