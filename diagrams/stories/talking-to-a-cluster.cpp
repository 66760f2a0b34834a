// The election of two_voters.txt, with a lost request, a needless message and crashes.
#include <gtest/gtest.h>

#include <sstream>

#include "rafttest/datadriven.hpp"
#include "rafttest/interaction_env.hpp"
#include "story.hpp"

namespace story {
namespace {

using Commands = std::vector<std::string>;

std::string column(std::string words, std::size_t width) {
  words.resize(width, ' ');
  return words;
}

void sayLines(const std::string& lines, const std::string& indent = "") {
  std::istringstream stream(lines);
  for (std::string line; std::getline(stream, line);) say(indent, line);
}

rafttest::Script scriptOf(const Commands& commands) {
  std::string source;
  for (const auto& command : commands) source += command + "\n----\n\n";
  return rafttest::parse("example", source);
}

struct TwoVoters {
  rafttest::InteractionEnv env;
  rafttest::Handler handle = [this](auto& directive) { return env.handle(directive); };

  TwoVoters() { run({"add-nodes 2 voters=(1,2) index=10"}); }

  // Returns the output of the commands.
  std::string run(const Commands& commands) {
    std::string output;
    for (auto& directive : scriptOf(commands).directives) {
      output += handle(directive);
      EXPECT_EQ(directive.complaint, "") << "The harness must accept the directive.";
    }
    return output;
  }

  void vote() {
    run({"campaign 1", "process-ready 1", "deliver-msgs 2", "process-ready 2"});
  }

  void elect() {
    vote();
    run({"deliver-msgs 1"});
  }

  raft::Status status(int id) { return env.node(id).raw->status(); }
  bool firstNodeLeads() { return status(1).softState.lead == 1; }
  std::string roleOfFirstNode() {
    return firstNodeLeads() ? "the leader" : "still a candidate";
  }

  void show(const std::string& command) {
    say(command);
    sayLines(run({command}), "  ");
  }

  void reportNode(int id, Index expectedLast, Index expectedCommit) {
    const Index last = env.node(id).storage->lastIndex();
    const Index commit = status(id).hardState.commit;
    say("  node ", id, ": stored up to ", last, ", commit index ", commit,
        env.node(id).raw->hasReady() ? ", HAS A READY" : ", idle");
    EXPECT_EQ(last, expectedLast)
        << "Node " << id << " must store up to " << expectedLast << ".";
    EXPECT_EQ(commit, expectedCommit)
        << "Node " << id << " must commit " << expectedCommit << ".";
  }
};

struct Example : testing::Test, TwoVoters {};

TEST_F(Example, LostRequest) {
  say(column("after", 22), column("in flight", 11), "node 2's vote");
  for (const char* command :
       {"campaign 1", "process-ready 1", "deliver-msgs drop=2", "process-ready 2"}) {
    run({command});
    const auto vote = status(2).hardState.vote;
    say(column(command, 22), column(text(env.underWay().size()), 11),
        vote == 0 ? "none" : text("for node ", vote));
  }
  say("Node 1 is ", roleOfFirstNode());
  EXPECT_FALSE(firstNodeLeads()) << "Node 1 must not win if its request is dropped.";
}

TEST_F(Example, Stabilize) {
  elect();
  run({"stabilize"});
  say("After stabilize, ", env.underWay().size(), " messages are in flight");
  reportNode(1, 11, 11);
  reportNode(2, 11, 11);
}

TEST(Passes, FourHaveWorkAndEachLeavesTheNetworkEmpty) {
  TwoVoters cluster;
  cluster.elect();
  std::vector<Lane> lanes = {{.label = "node 1"}, {.label = "node 2"}};
  Extras extras{.guides = {{.from = 1.5, .to = 2.5}, {.from = 3.5, .to = 4.5}}};
  for (int pass = 1; pass <= 4; ++pass) {
    const int sender = cluster.env.node(1).raw->hasReady() ? 1 : 2;
    lanes[sender - 1].events.push_back({.at = pass - 0.25});
    extras.arrows.push_back(
        {.from = pass - 0.25, .to = pass + 0.25, .rows = {sender, 3 - sender}});
    EXPECT_TRUE(cluster.env.stabilizeOnce({1, 2}));
    EXPECT_TRUE(cluster.env.underWay().empty());
    EXPECT_EQ(cluster.status(2).hardState.commit, pass < 3 ? 10U : 11U);
  }
  EXPECT_FALSE(cluster.env.stabilizeOnce({1, 2}));
  lanes[1].below = {{.from = 0.5, .to = 2.5, .text = "entry 11"},
                    {.from = 2.5, .to = 4.5, .text = "commit index 11"},
                    {.from = 4.5, .to = 5.5, .text = "no work", .look = "focus"}};
  drawLanes("passes", lanes, extras, "pass", {1, 2, 3, 4, 5});
}

TEST_F(Example, Transcript) {
  elect();
  run({"process-ready 1", "deliver-msgs 2", "process-ready 2", "deliver-msgs 1"});
  const std::string expected = R"(Ready MustSync=false:
HardState Term:1 Vote:1 Commit:11
CommittedEntries:
1/11 EntryNormal ""
Messages:
1->2 MsgApp Term:1 Log:1/11 Commit:11
)";
  const std::string actual = run({"process-ready 1"});
  say("Node 1's Ready in pass 3 ", actual == expected ? "is as expected" : "differs:");
  sayLines(rafttest::difference(expected, actual));
  EXPECT_EQ(actual, expected) << "The leader must send the new commit index once.";
}

TEST_F(Example, LostAppend) {
  elect();
  run({"process-ready 1", "deliver-msgs drop=2", "stabilize"});
  say("The append with entry 11 is dropped; then stabilize");
  reportNode(1, 11, 10);
  reportNode(2, 10, 10);
  run({"tick-heartbeat 1", "stabilize"});
  say("tick-heartbeat 1; then stabilize");
  reportNode(1, 11, 11);
  reportNode(2, 11, 11);
}

TEST_F(Example, CrashedVoter) {
  vote();
  show("crash 2");
  show("deliver-msgs 1");
  say("Node 1 is ", roleOfFirstNode());
  EXPECT_TRUE(firstNodeLeads()) << "A message in flight must survive its sender's crash.";
}

TEST_F(Example, OwnTest) {
  const Commands setup = {"campaign 1", "stabilize"};
  run(setup);
  const auto written = rafttest::rewrite(
      scriptOf({"propose 1 blue", "process-ready 1", "deliver-msgs drop=2",
                "log-level none", "crash 1", "restart 1", "campaign 1", "stabilize",
                "log-level info", "raft-log 2"}),
      handle);
  sayLines(std::string(rafttest::trimmed(written.text)));
  EXPECT_NE(run({"raft-log 2"}).find("blue"), std::string::npos)
      << "Blue must reach node 2.";
  TwoVoters again;
  again.run(setup);
  EXPECT_EQ(
      rafttest::check(rafttest::parse("example", written.text), again.handle).failure, "")
      << "A second run must produce the same transcript.";
}

}  // namespace
}  // namespace story
