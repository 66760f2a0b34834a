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
  explicit TwoVoters(const Commands& otherCluster) { run(otherCluster); }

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

  // Does what the directive `stabilize` does, but ends with any `stabilizeOnce`.
  void stabilize(const std::vector<raft::NodeId>& ids) {
    int passes = 0;
    while (passes < 100 && env.stabilizeOnce(ids)) ++passes;
    EXPECT_LT(passes, 100) << "A pass in which nothing happened must end stabilize.";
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
    EXPECT_FALSE(env.node(id).raw->hasReady())
        << "Node " << id << " must have no work left.";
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
    EXPECT_EQ(vote, 0)
        << "Node 2 must not vote, because no directive delivers the request.";
    EXPECT_EQ(env.underWay().size(), command == std::string("process-ready 1"))
        << "The request must be in flight from the Ready until the drop.";
  }
  say("Node 1 is ", roleOfFirstNode());
  EXPECT_FALSE(firstNodeLeads()) << "Node 1 must not win if its request is dropped.";
}

TEST_F(Example, Stabilize) {
  elect();
  stabilize({1, 2});
  say("After stabilize, ", env.underWay().size(), " messages are in flight");
  reportNode(1, 11, 11);
  reportNode(2, 11, 11);
  EXPECT_EQ(env.underWay().size(), 0) << "No message may be left in flight.";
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

// What "Repair it" requires besides the runs.
const std::string kThreeVoters = "add-nodes 3 voters=(1,2,3) index=10";

TEST(Repair, KeepsEveryMessageInTheOrderOfSending) {
  TwoVoters cluster(
      {kThreeVoters, "campaign 1", "process-ready 1", "campaign 2", "process-ready 2"});
  std::string links;
  std::set<std::uint64_t> numbers;
  for (const auto& [number, m] : cluster.env.underWay()) {
    links += text(m.from, "->", m.to, " ");
    numbers.insert(number);
  }
  ASSERT_EQ(links, "1->2 1->3 2->1 2->3 ")
      << "All four vote requests must wait in the list, the oldest first.";
  EXPECT_EQ(numbers.size(), 4) << "Each message needs a serial number of its own.";
  cluster.run({"deliver-msgs 3"});
  EXPECT_EQ(cluster.status(3).hardState.vote, 1)
      << "A delivered request must get its vote.";
}

TEST(Repair, ContinuesAfterAPassWithOnlyADelivery) {
  TwoVoters cluster;
  cluster.elect();
  cluster.run({"process-ready 1"});
  cluster.stabilize({1, 2});
  EXPECT_EQ(cluster.status(2).hardState.commit, 11)
      << "A delivery can create a Ready, so another pass must follow.";
}

TEST(Repair, ContinuesAfterAPassWithOnlyAReady) {
  TwoVoters cluster({"add-nodes 1 voters=(1) index=10", "campaign 1"});
  cluster.stabilize({1});
  EXPECT_EQ(cluster.status(1).hardState.commit, 11)
      << "One Ready can create the next, so another pass must follow.";
}

TEST(Repair, EndsAlthoughANodeIsLeftOutOrDown) {
  TwoVoters cluster({kThreeVoters, "campaign 1"});
  cluster.stabilize({1, 2});
  EXPECT_EQ(cluster.status(2).hardState.commit, 11)
      << "Nodes 1 and 2 must finish their work.";
  EXPECT_EQ(cluster.status(3).hardState.term, 0)
      << "A node outside ids must receive nothing.";
  cluster.run({"crash 3"});
  cluster.stabilize({1, 2, 3});
}

TEST(Repair, SendsAppendsWhileEntriesRemain) {
  TwoVoters cluster;
  cluster.env.node(1).config.maxSizePerMsg = 1;
  cluster.run({"crash 1", "restart 1"});
  cluster.elect();
  cluster.run({"propose 1 a", "propose 1 b", "propose 1 c", "propose 1 d",
               "process-ready 1", "deliver-msgs 2", "process-ready 2", "deliver-msgs 1",
               "process-ready 1"});
  std::string sizes;
  for (const auto& each : cluster.env.underWay())
    sizes += text(each.message.entries.size());
  EXPECT_EQ(sizes, "1111")
      << "Four entries remain and one fits into a message, so four appends must follow.";
}

}  // namespace
}  // namespace story
