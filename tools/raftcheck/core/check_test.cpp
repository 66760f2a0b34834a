#include "raftcheck/core/check.hpp"

#include <gmock/gmock.h>

#include <memory>
#include <optional>
#include <string>

#include "raftcheck/core/raft_test.hpp"
#include "raftcheck/core/report.hpp"

namespace raftcheck::test {
namespace {

using testing::HasSubstr;

Failure failureOf(const Starter& starter, const Options& options = {},
                  std::uint64_t runs = 100) {
  InProcessCluster cluster(starter);
  const Verdict verdict = check(cluster, options, runs);
  return verdict.failed ? *verdict.failed->failure : Failure{.message = "passed"};
}

Plan planFor(const Design& design, const Options& options = {}) {
  InProcessCluster cluster(raftStarter(design));
  return prepare(cluster, options).plan;
}

// Returns a correct Raft whose steps `alter` may change.
Starter altered(const Design& design, const Program& alter) {
  return [=](bool isReset) {
    return [=, raft = raftStarter(design)(isReset)](std::string_view line, Lines& out) {
      raft(line, out);
      alter(line, out);
    };
  };
}

TEST(Prepare, MeasuresTheNode) {
  const Plan plain = planFor({});
  EXPECT_THAT(plain.timeout, testing::AllOf(testing::Ge(150), testing::Lt(300)));
  EXPECT_THAT(plain.leaderTypes, testing::ElementsAre("append"));
  EXPECT_FALSE(plain.hasPreVote);
  EXPECT_TRUE(planFor({.preVote = true}).hasPreVote);
  EXPECT_TRUE(planFor({.reports = false, .preVote = true, .opaque = true}).hasPreVote);
  const Plan eager = planFor({.eager = true});
  EXPECT_EQ(eager.timeout, 5000);
  EXPECT_LT(eager.pace, 300);
}

TEST(Prepare, MeasuresWhenTheNodeCompacts) {
  Design design = {.features = {true, true, true, true}, .reports = false};
  for (const int entries : {5, 70}) {
    design.maxLogEntries = entries;
    EXPECT_EQ(planFor(design).compactionEntries, entries);
  }
}

TEST(Prepare, SaysWhatIsNotTested) {
  EXPECT_THAT(untested(planFor({})),
              testing::ElementsAre(HasSubstr("does not declare `snapshots`"),
                                   HasSubstr("Membership changes")));
  EXPECT_THAT(untested(planFor({}, {.until = Milestone::Commit})),
              testing::Contains(HasSubstr("Crashes were not tested")));
}

TEST(Milestones, FailWithoutWhatTheyNeed) {
  const Starter bare = raftStarter({.features = {}, .reports = false});
  EXPECT_THAT(failureOf(bare, {Milestone::Elections}).message,
              HasSubstr("needs a `state`"));
  EXPECT_THAT(failureOf(bare, {Milestone::Persistence}).message,
              HasSubstr("needs \"persistence\""));
  EXPECT_EQ(failureOf(raftStarter({}), {Milestone::Snapshots}).rule, Rule::Declaration);
  const Options assumed = {.until = Milestone::ExactlyOnce, .assumesFeatures = true};
  EXPECT_EQ(failureOf(bare, assumed).rule, Rule::Linearizability);
}

TEST(Milestones, EachFindsAMistakeThatThePreviousOneIgnores) {
  struct Case {
    Mistake mistake;
    Milestone milestone;
    Rule rule;
  };
  for (const auto& [mistake, milestone, rule] : {
           Case{Mistake::FixedTimeout, Milestone::Elections, Rule::StableLeader},
           Case{Mistake::VotesTwice, Milestone::Elections, Rule::ElectionSafety},
           Case{Mistake::AlwaysTruncates, Milestone::Replication, Rule::EntriesKept},
           Case{Mistake::NeverBacksUp, Milestone::Replication, Rule::LogsConverge},
           Case{Mistake::CommitsOldTerms, Milestone::Commit, Rule::LeaderCompleteness},
           Case{Mistake::UnsavedVote, Milestone::Persistence, Rule::ElectionSafety},
           Case{Mistake::NoDeduplication, Milestone::ExactlyOnce, Rule::Linearizability},
           Case{Mistake::NeverDeletesRecords, Milestone::Snapshots, Rule::BoundedStorage},
       }) {
    SCOPED_TRACE(nameOf(milestone));
    Design design;
    design.features.snapshots = milestone == Milestone::Snapshots;
    const Starter starter = raftStarter(design, mistake);
    EXPECT_EQ(failureOf(starter, {milestone}).rule, rule);
    const auto previous = static_cast<Milestone>(static_cast<int>(milestone) - 1);
    EXPECT_EQ(failureOf(starter, {previous}, 25).message, "passed");
  }
}

// The grader awards the points for snapshots after this one run.
TEST(Milestones, LongRunFindsWhatARestartLosesWhateverTheThreshold) {
  const Options options = {.until = Milestone::Snapshots, .ignoresState = true};
  for (const Mistake mistake :
       {Mistake::None, Mistake::UnsavedOwnSnapshot, Mistake::SessionsLostAtRestart}) {
    for (const int entries : {20, 150}) {
      InProcessCluster cluster(raftStarter(
          {.features = {true, true, true, true}, .maxLogEntries = entries}, mistake));
      const Outcome outcome = runSeed(cluster, prepare(cluster, options).plan, 5010);
      EXPECT_EQ(outcome.failure.has_value(), mistake != Mistake::None) << entries;
    }
  }
}

TEST(Milestones, NodeThatRefusesEveryRequestFails) {
  const Starter starter = raftStarter({}, Mistake::RefusesEverything);
  EXPECT_EQ(failureOf(starter).rule, Rule::Progress);
  EXPECT_EQ(failureOf(starter, {Milestone::Store}).rule, Rule::Answers);
  EXPECT_EQ(failureOf(starter, {Milestone::Replication}).rule, Rule::LogsConverge);
}

TEST(Milestones, CommitRequiresResultsForEveryKindOfRequest) {
  const Starter mute = altered({}, [](std::string_view /*line*/, Lines& out) {
    std::erase_if(out, [](const std::string& line) {
      return line.find("read_ok") != std::string::npos;
    });
  });
  EXPECT_THAT(failureOf(mute, {Milestone::Commit}).message, HasSubstr("`read` requests"));
}

TEST(Determinism, FirstDifferingOutputIsNamed) {
  int counter = 0;
  const Failure failure = failureOf(altered({}, [&](std::string_view line, Lines& out) {
    if (line.find("\"voted\"") == std::string::npos) return;
    out.back().insert(1, base::text("\"nonce\":", ++counter, ","));
  }));
  EXPECT_EQ(failure.rule, Rule::Determinism);
  EXPECT_THAT(failure.message,
              testing::ContainsRegex("after `voted`.*nonce.*and then.*nonce"));
}

TEST(Determinism, OrderOfKeysDoesNotMatter) {
  int counter = 0;
  const Starter starter = altered({}, [&](std::string_view /*line*/, Lines& out) {
    out.back().insert(1, ++counter % 7 < 3 ? R"("a":1,"b":2,)" : R"("b":2,"a":1,)");
  });
  EXPECT_EQ(failureOf(starter, {}, 1).message, "passed");
}

TEST(Determinism, IncompleteResetIsNamed) {
  const Failure failure = failureOf([](bool isReset) {
    return raftStarter({.timeout = isReset ? 151 : 150})(isReset);
  });
  EXPECT_THAT(failure.message, HasSubstr("With `reset`, `init` must clear all state"));
}

TEST(Accidents, HangIsWaitedForOnlyOnce) {
  int hangs = 0;
  InProcessCluster cluster(altered({}, [&](std::string_view line, Lines& out) {
    if (line.find("\"cas\"") == std::string::npos) return;
    ++hangs;
    out.clear();
  }));
  const Verdict verdict = check(cluster, {}, 100);
  ASSERT_TRUE(verdict.failed);
  EXPECT_EQ(hangs, 1);
  EXPECT_EQ(verdict.failed->steps.back().received.type, "cas");
}

TEST(Seeds, ResultDoesNotDependOnEarlierRuns) {
  InProcessCluster cluster(raftStarter({}, Mistake::LocalReads));
  const Plan plan = prepare(cluster, {}).plan;
  std::vector<Outcome> forward;
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    forward.push_back(runSeed(cluster, plan, seed));
  for (std::uint64_t seed = 10; seed >= 1; --seed, forward.pop_back()) {
    const Outcome again = runSeed(cluster, plan, seed);
    EXPECT_EQ(again.statistics, forward.back().statistics);
    EXPECT_TRUE(again.failure.value_or(Failure()).schedule ==
                forward.back().failure.value_or(Failure()).schedule);
  }
}

TEST(Seeds, SavedFailureReplaysExactly) {
  for (const Mistake mistake :
       {Mistake::RepliesBeforeSync, Mistake::NeverBacksUp, Mistake::RecomputesResults}) {
    InProcessCluster cluster(raftStarter({}, mistake));
    const Plan plan = prepare(cluster, {}).plan;
    Outcome outcome;
    for (std::uint64_t seed = 1; seed <= 1000 && !outcome.failure; ++seed)
      outcome = runSeed(cluster, plan, seed);
    ASSERT_TRUE(outcome.failure) << "no seed finds mistake " << static_cast<int>(mistake);
    std::string error;
    const auto loaded = loadSchedule(saveSchedule(outcome.failure->schedule), error);
    ASSERT_TRUE(loaded == outcome.failure->schedule) << error;
    const Recording recording = replay(cluster, plan, *loaded);
    EXPECT_EQ(recording.failure.value_or(Failure()).message, outcome.failure->message);
    EXPECT_EQ(recording.steps.size(), outcome.statistics.steps);
  }
}

TEST(Schedule, DamagedFileGetsOneLine) {
  const std::string saved = saveSchedule({.events = {{.node = 2}}, .minority = 1});
  const auto errorAfter = [&](const std::string& from, const std::string& to) {
    std::string damaged = saved;
    std::string error;
    EXPECT_FALSE(
        loadSchedule(damaged.replace(damaged.find(from), from.size(), to), error));
    return error;
  };
  EXPECT_THAT(errorAfter("]}", ""), HasSubstr("not a schedule"));
  EXPECT_THAT(errorAfter("schedule\":1", "schedule\":2"), HasSubstr("unknown format"));
  EXPECT_THAT(errorAfter("\"node\":2", "\"node\":3"), HasSubstr("invalid `node`: 3"));
  EXPECT_THAT(errorAfter("\"minority\":1", "\"minority\":3"),
              HasSubstr("invalid `minority`"));
  EXPECT_THAT(errorAfter("tick", "nap"), HasSubstr("invalid `kind`"));
}

}  // namespace
}  // namespace raftcheck::test
