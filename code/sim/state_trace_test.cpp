// Tests the fields and the order of trace lines. etcd's specification validates their
// content; docs/reference/simulation.rst has the commands.
#include "sim/state_trace.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>
#include <string>
#include <vector>

#include "base/rounds_test.hpp"
#include "base/text.hpp"
#include "sim/traced_run.hpp"

namespace {

using base::text;
using sim::What;
using testing::ElementsAre;
using testing::IsSupersetOf;

using Lines = std::vector<std::string>;

constexpr std::size_t kLines = 300;
const unsigned kRuns = base::rounds(20u);

Lines traced(std::uint64_t seed) {
  Lines lines;
  sim::trace(seed, kLines, [&](const std::string& line) { lines.push_back(line); });
  return lines;
}

// A field of etcd's TracingEvent. A field whose name is in brackets is optional.
struct Field {
  std::string name;
  std::string value;  // a regular expression
};

const std::string kNumber = "[0-9]+";
const std::string kId = "\"[0-9]+\"";
const std::string kIds = R"(\[("[0-9]+"(,"[0-9]+")*)?\])";

std::string object(const std::vector<Field>& fields) {
  std::string out;
  for (const Field& field : fields) {
    const std::string comma = out.empty() ? "" : ",";
    const bool optional = field.name.front() == '[';
    const std::string name =
        optional ? field.name.substr(1, field.name.size() - 2) : field.name;
    out += text("(", comma, "\"", name, "\":", field.value, ")", optional ? "?" : "");
  }
  return text(R"(\{)", out, R"(\})");
}

std::string oneOf(const auto& names) {
  std::string out;
  for (const auto name : names) out += text(out.empty() ? "" : "|", "\"", name, "\"");
  return "(" + out + ")";
}

std::string declared() {
  const std::string state =
      object({{"term", kNumber}, {"vote", kId}, {"commit", kNumber}});
  const std::string message = object({{"type", "\"Msg(App|Vote|Heartbeat)(Resp)?\""},
                                      {"term", kNumber},
                                      {"from", kId},
                                      {"to", kId},
                                      {"entries", kNumber},
                                      {"logTerm", kNumber},
                                      {"index", kNumber},
                                      {"commit", kNumber},
                                      {"vote", kId},
                                      {"reject", "(true|false)"},
                                      {"rejectHint", kNumber}});
  const std::string change =
      object({{"nid", kId}, {"action", "\"(AddNewServer|RemoveServer|AddLearner)\""}});
  const std::string changes = object({{"changes", text(R"(\[)", change, R"(\])")}});
  const std::string properties = text(
      "(", object({{"match", kNumber}, {"next", kNumber}}), "|",
      object({{"cc", text("(", changes, "|", object({{"newconf", kIds}}), ")")}}), ")");
  return object({{"level", "\"debug\""},
                 {"ts", "[0-9]{7}"},
                 {"msg", "\"trace\""},
                 {"tag", "\"trace\""},
                 {"event", object({{"name", oneOf(sim::kEvents)},
                                   {"nid", kId},
                                   {"state", state},
                                   {"role", "\"State(Follower|Candidate|Leader)\""},
                                   {"log", kNumber},
                                   {"conf", text(R"(\[)", kIds, ",", kIds, R"(\])")},
                                   {"[msg]", message},
                                   {"[prop]", properties}})}});
}

TEST(StateTrace, EveryLineHasTheDeclaredFields) {
  const std::regex line(declared());
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const Lines lines = traced(seed);
    EXPECT_EQ(lines.size(), kLines);
    for (const std::string& each : lines)
      ASSERT_TRUE(std::regex_match(each, line)) << each;
  }
}

TEST(StateTrace, OnlyLeadersAppendAndCommit) {
  const std::regex leads(
      R"re("(Replicate|Commit|BecomeLeader|ChangeConf)".*"StateLeader")re");
  const std::regex asks(R"re("name":"(Replicate|Commit|BecomeLeader|ChangeConf)")re");
  for (const std::string& line : traced(1)) {
    EXPECT_EQ(std::regex_search(line, asks), std::regex_search(line, leads)) << line;
  }
}

TEST(StateTrace, TheSameSeedProducesTheSameTrace) {
  EXPECT_EQ(traced(7), traced(7));
  EXPECT_NE(traced(7), traced(8));
}

// Returns the event's name and node, such as "BecomeLeader 2".
std::string headline(const std::string& line) {
  std::smatch found;
  std::regex_search(line, found, std::regex(R"re("name":"(\w+)","nid":"(\d+)")re"));
  return found.str(1) + " " + found.str(2);
}

// A traced cluster of three nodes.
class Story : public testing::Test {
 protected:
  // Executes `ops`, and returns the trace lines that they add.
  Lines does(const std::vector<sim::Op>& ops) {
    lines_.clear();
    for (const sim::Op& op : ops) trace_.carryOut(op);
    return lines_;
  }
  // Processes a Ready, including its append and apply work.
  void works(sim::NodeId id) {
    does({{What::Ready, id}, {What::AppendWork, id}, {What::ApplyWork, id}});
  }
  void elect() {
    does({{What::Campaign, 1}});
    works(1);
    does({{What::Deliver, 1}, {What::Deliver, 2}});
    works(2);
  }

  Lines lines_;
  sim::Cluster cluster_{{.async = true}};
  sim::StateTrace trace_{
      cluster_, [this](const std::string& line) { lines_.push_back(headline(line)); }};
};

TEST_F(Story, BeginsWithEveryNode) {
  EXPECT_THAT(lines_, ElementsAre("InitState 1", "InitState 2", "InitState 3"));
}

TEST_F(Story, ACandidateVotesForItselfAndAsksTheOthers) {
  EXPECT_THAT(does({{What::Campaign, 1}}),
              ElementsAre("BecomeCandidate 1", "SendRequestVoteResponse 1",
                          "SendRequestVoteRequest 1", "SendRequestVoteRequest 1"));
}

TEST_F(Story, AReceivedMessageIsTracedBeforeItsEffects) {
  does({{What::Campaign, 1}});
  works(1);
  EXPECT_THAT(does({{What::Deliver, 2}}),
              ElementsAre("ReceiveRequestVoteRequest 2", "BecomeFollower 2",
                          "SendRequestVoteResponse 2"));
}

TEST_F(Story, BecomeLeaderIsTracedBeforeReplicate) {
  elect();
  EXPECT_THAT(does({{What::Deliver, 1}, {What::Deliver, 1}}),
              ElementsAre("ReceiveRequestVoteResponse 1", "BecomeLeader 1", "Replicate 1",
                          "SendAppendEntriesResponse 1", "SendAppendEntriesRequest 1",
                          "SendAppendEntriesRequest 1"));
}

TEST_F(Story, ARestartedNodeTracesInitState) {
  elect();
  EXPECT_THAT(does({{What::Crash, 1}, {What::Tick, 1}, {What::Restart, 1}}),
              ElementsAre("InitState 1"));
}

TEST_F(Story, LostMessagesAreNotTracedAsReceived) {
  does({{What::Campaign, 1}});
  works(1);
  EXPECT_THAT(does({{What::Lose, 2}}), ElementsAre());
  does({{What::Cut, 0, 1}});
  EXPECT_THAT(does({{What::Deliver, 3}}), ElementsAre());
}

// The runs must cover commits, lost elections and restarts.
TEST(StateTrace, RunsCoverElectionsCommitsAndRestarts) {
  Lines names;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    for (const std::string& line : traced(seed)) {
      const std::string name = headline(line);
      names.push_back(name.substr(0, name.find(' ')));
    }
  }
  EXPECT_THAT(names,
              IsSupersetOf({"BecomeLeader", "BecomeFollower", "Commit", "Replicate",
                            "Ready", "ReceiveAppendEntriesResponse"}));
  EXPECT_GT(std::ranges::count(names, "InitState"), kRuns * 5) << "some restarted";
}

}  // namespace
