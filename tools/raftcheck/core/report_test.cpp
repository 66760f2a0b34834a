#include "raftcheck/core/report.hpp"

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <vector>

#include "raftcheck/core/abridge.hpp"
#include "raftcheck/core/check.hpp"
#include "raftcheck/core/raft_test.hpp"
#include "raftcheck/core/story.hpp"

namespace raftcheck::test {
namespace {

// Format 1 of a saved schedule. n0 votes for n1, restarts, and is asked by n2.
constexpr std::string_view kSecondVote = R"({"raftcheck_schedule":1,"seed":1,"nodes":3,
"ending":"none","minority":0,"events":[
{"kind":"timeout","node":1,"id":10,"time":400},
{"kind":"timeout","node":2,"id":11,"time":400},
{"kind":"deliver","node":0,"id":12,"origin":10,"sender":1,"type":"vote","crash_after":2},
{"kind":"deliver","node":1,"id":13,"origin":12,"type":"voted"},
{"kind":"request","node":2,"id":14,"origin":14,"request":"write","key":2,"value":7},
{"kind":"restart","node":0,"id":15,"origin":15},
{"kind":"deliver","node":0,"id":16,"origin":11,"sender":2,"type":"vote"},
{"kind":"deliver","node":2,"id":17,"origin":16,"type":"voted"}
]})";

Recording secondVote(Mistake mistake) {
  std::string error;
  InProcessCluster cluster(raftStarter({}, mistake));
  return replay(cluster, prepare(cluster, {}).plan,
                loadSchedule(kSecondVote, error).value());
}

TEST(Story, TellsEachEventAndThenTheBrokenRule) {
  EXPECT_FALSE(secondVote(Mistake::None).failure);
  const Recording recording = secondVote(Mistake::UnsavedVote);
  const std::vector<std::string> expected = {
      "n1's timer fires at 400 ms. n1 becomes candidate in term 1 and sends vote to n0 "
      "and n2.",
      "n2's timer fires at 400 ms. n2 becomes candidate in term 1 and sends vote to n0 "
      "and n1.",
      "n0 receives vote {term:1,last:0,last_term:0} from n1, sent in event 1. n0 sends "
      "voted to n1. Then n0 crashes.",
      "n1 receives voted {term:1,ok:1} from n0. n1 becomes leader in term 1 and sends "
      "append to n0 and n2.",
      "c1 sends a write of 7 to key 2 to n2. n2 answers c1 with error 11.",
      "n0 restarts with the records {ballot:[1,-1]}. n0 is follower in term 1.",
      "n0 receives vote {term:1,last:0,last_term:0} from n2, sent in event 2. n0 sends "
      "voted to n2.",
      "n2 receives voted {term:1,ok:1} from n0. n2 becomes leader in term 1 and sends "
      "append to n0 and n1.",
  };
  EXPECT_EQ(storyOf(recording), expected);
  EXPECT_THAT(
      describeFailure(recording),
      testing::ContainsRegex("^Two leaders in one term.*  8\\. n2 receives.*n1 and n2 "
                             "both became leader of term 1.*Store and sync"));
}

TEST(Story, AdviceForNoProgressMentionsElectionsUnlessALeaderLasted) {
  const auto adviceAfter = [](Mistake mistake) {
    InProcessCluster cluster(raftStarter({}, mistake));
    const Recording recording =
        replay(cluster, prepare(cluster, {}).plan,
               {.seed = 1, .ending = Ending::Calm, .minority = 1});
    EXPECT_EQ(recording.failure.value().rule, Rule::Progress);
    return core::adviceFor(recording);
  };
  EXPECT_THAT(adviceAfter(Mistake::FixedTimeout), testing::HasSubstr("Leader election"));
  EXPECT_THAT(adviceAfter(Mistake::RefusesEverything),
              testing::Not(testing::HasSubstr("election")));
}

TEST(Story, SummaryOfNoProgressQuotesTheMessagesThatRepeat) {
  // A rejection that is too rare for the first and last events hides among heartbeats.
  Recording recording = {.schedule = {.nodes = 3, .ending = Ending::Calm},
                         .endingStep = 3};
  for (int i = 0; i < 100; ++i) {
    const bool isRejection = i >= 30 && i < 70 && i % 2 == 0;
    const std::string fields = isRejection ? R"("hint":4)" : base::text(R"("beat":)", i);
    const std::string body = base::text(R"({"_call":)", i, ",", fields, "}");
    recording.steps.push_back({.received = {.id = i, .type = "reply", .body = body}});
  }
  EXPECT_THAT(storyOf(recording),
              testing::Contains(testing::EndsWith(
                  "These messages repeat: reply {hint:4} reaches n0 20 times.")));
}

TEST(Story, AdviceForGoLabUsesNoWordOfTheProtocol) {
  Recording recording = {.plan = {.declared = {.snapshots = true}},
                         .schedule = {.nodes = 3},
                         .steps = {{.wake = 1, .isRestart = true}},
                         .isGoLab = true};
  for (int rule = 0; rule <= static_cast<int>(Rule::Unsupported); ++rule) {
    recording.failure = Failure{static_cast<Rule>(rule)};
    if (recording.failure->rule == Rule::Answers) continue;  // only a store breaks it
    EXPECT_THAT(core::adviceFor(recording),
                testing::Not(testing::ContainsRegex("`|client|error 11|null")));
  }
}

TEST(Story, LongValueHidesNoLaterField) {
  const std::string body = R"({"type":"append","entries":[")" + std::string(300, 'x') +
                           R"("],"leader_commit":7})";
  EXPECT_THAT(core::describeMessage("append", body),
              testing::EndsWith("xx...],leader_commit:7}"));
}

TEST(Story, OmitsOpaqueFields) {
  const std::string body = R"({"_raw":"AAEC","log":[{"_id":1,"key":"_a"}],"type":"put"})";
  EXPECT_EQ(core::describeMessage("put", body), "put {log:[{key:_a}]}");
  EXPECT_EQ(core::withoutOpaqueFields(body), R"({"log":[{"key":"_a"}],"type":"put"})");
}

TEST(Story, ShowsTheLogAfterASnapshot) {
  InProcessCluster cluster(
      raftStarter({.features = {true, true, true, true}}, Mistake::UnsavedOwnSnapshot));
  const Recording recording = check(cluster, {}, 100).failed.value();
  EXPECT_THAT(
      storyOf(recording),
      testing::Contains(testing::HasSubstr("now has the log [(snapshot to index ")));
  EXPECT_THAT(traceOf(recording),
              testing::ContainsRegex("A snapshot holds.*\"snapshot\":true"));
}

TEST(Inputs, RepeatOneLifeOfANode) {
  const Recording recording = secondVote(Mistake::UnsavedVote);
  const std::vector<std::string> lives = inputsOf(recording, 0);
  ASSERT_EQ(lives.size(), 2U);
  TestRaft raft({}, Mistake::UnsavedVote);
  Lines out;
  for (std::string_view rest = lives[1]; !rest.empty();
       rest.remove_prefix(rest.find('\n') + 1)) {
    out.clear();
    raft.step(rest.substr(0, rest.find('\n')), out);
  }
  EXPECT_THAT(
      out, testing::ElementsAreArray(recording.steps[recording.steps.size() - 2].output));
}

// Returns the kinds of a trace's events, and checks that each arrival follows its send.
std::string kindsIn(const Recording& recording) {
  core::JsonDocument trace;
  EXPECT_EQ(trace.parse(traceOf(recording, {.replay = "sh -c \"\n\""})), "");
  std::string kinds;
  std::set<std::string_view> sent;
  const std::vector<core::Json> events = trace.root()["events"].elements();
  for (const core::Json& event : events) {
    const std::string_view kind = event["kind"].string().value();
    kinds += base::text(kind, " ");
    if (kind == "send") sent.insert(event["id"].text());
    EXPECT_TRUE(kind != "arrive" || sent.contains(event["id"].text()));
  }
  const std::vector<core::Json> story = trace.root()["story"].elements();
  EXPECT_EQ(story.size(), storyOf(recording).size());
  EXPECT_EQ(story.back()["last"].integer(), std::ssize(events));
  return kinds;
}

TEST(Trace, ShowsAStepUpToItsCrash) {
  EXPECT_THAT(kindsIn(secondVote(Mistake::UnsavedVote)),
              testing::HasSubstr(" arrive store store sync send crash arrive "));
}

TEST(Trace, FailureOfProgressIsSummarized) {
  InProcessCluster cluster(raftStarter({.pollInterval = 10}, Mistake::NeedsAllCopies));
  const Recording recording = check(cluster, {}, 20).failed.value();
  EXPECT_GT(recording.steps.size(), 5'000U);
  EXPECT_LE(storyOf(recording).size(), 20U);
  const std::string kinds = kindsIn(recording);
  EXPECT_THAT(kinds, testing::HasSubstr("partition note"));
  EXPECT_LT(kinds.size(), 2'000U);
}

}  // namespace
}  // namespace raftcheck::test
