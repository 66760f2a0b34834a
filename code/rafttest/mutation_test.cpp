// The mutation tester's invariants, checked on examples and on all small leader states.
#include "rafttest/mutation.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string_view>
#include <vector>

#include "raft/log.hpp"
#include "raft/memory_storage.hpp"
#include "raft/quorum/majority.hpp"
#include "rafttest/commit_suite.hpp"

namespace rafttest::mutation {
namespace {

// Returns the tests whose names are the given letters.
std::vector<RuleTest> suiteOf(std::string_view letters) {
  std::vector<RuleTest> suite = allTests();
  std::erase_if(suite, [&](const RuleTest& test) {
    return letters.find(test.name) == letters.npos;
  });
  return suite;
}

// Returns every leader of term 2 that has at most three entries and at most four voters.
std::vector<LeaderState> smallStates() {
  std::vector<LeaderState> states;
  for (Index last = 0; last <= 3; ++last) {
    for (Index older = 0; older <= last; ++older) {
      std::vector<Term> log(older, 1);
      log.resize(last, 2);
      for (Index commit = 0; commit <= last; ++commit) {
        states.push_back({.term = 2, .commit = commit, .log = log, .match = {last}});
      }
    }
  }
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (states[i].match.size() == 4) continue;
    for (Index match = 0; match <= states[i].log.size(); ++match) {
      LeaderState larger = states[i];
      larger.match.push_back(match);
      states.push_back(larger);
    }
  }
  return states;
}

// Returns whether the mutant hangs or changes the result in any small state.
bool differsSomewhere(int mutant) {
  return std::ranges::any_of(smallStates(), [&](const LeaderState& state) {
    MutantSwitch on(mutant);
    return commitSchema(state, on) != commitIndex(state) || on.isOverdue();
  });
}

TEST(CommitRule, AgreesWithTheRaftCore) {
  for (const LeaderState& state : smallStates()) {
    raftpb::Entries entries;
    for (const Term term : state.log) {
      entries.push_back({.term = term, .index = entries.size() + 1});
    }
    const auto storage = std::make_shared<raft::MemoryStorage>();
    storage->append(entries);
    raft::RaftLog log(storage, {});
    log.commitTo(state.commit);
    std::vector<Index> match = state.match;
    log.maybeCommit({.term = state.term, .index = raft::quorum::heldByMajority(match)});
    ASSERT_EQ(commitIndex(state), log.committed());
  }
}

// INV-PLANTED_BUGS-1
TEST(Schema, IsTheOriginalWithoutAMutant) {
  EXPECT_FALSE(differsSomewhere(kNoMutant));
}

// INV-PLANTED_BUGS-1
TEST(Schema, ActivatesOnlyOneMutant) {
  MutantSwitch s(2);
  EXPECT_EQ(s.choose(1, 10, 11), 10)
      << "an inactive mutant must leave the original value";
  EXPECT_EQ(s.choose(3, 30, 31), 30);
  EXPECT_FALSE(s.isInfected());
  EXPECT_EQ(s.choose(2, 20, 21), 21);
  EXPECT_EQ(s.choose(2, 20, 20), 20);
  EXPECT_TRUE(s.isInfected()) << "a later equal value must not erase the infection";
}

TEST(KillMatrix, DistinguishesAllOutcomes) {
  const RuleTest a = suiteOf("A").front();
  EXPECT_EQ(runMutant(suiteOf("B").front(), 6), Outcome::NotReached);
  EXPECT_EQ(runMutant(a, 2), Outcome::Reached);
  EXPECT_EQ(runMutant(a, 6), Outcome::Infected);
  EXPECT_EQ(runMutant(a, 1), Outcome::Propagated);
  EXPECT_EQ(runMutant(a, 4), Outcome::TimedOut);
  EXPECT_EQ(runMutant(a, 5), Outcome::Killed);
}

// INV-PLANTED_BUGS-2
TEST(KillMatrix, SkipsOnlyRunsThatTheMutantCannotChange) {
  int skipped = 0;
  for (const LeaderState& state : smallStates()) {
    for (int mutant = 1; mutant <= kFreshMutant.number; ++mutant) {
      if (runMutant({.input = state}, mutant) != Outcome::NotReached) continue;
      ++skipped;
      MutantSwitch on(mutant);
      ASSERT_EQ(commitSchema(state, on), commitIndex(state)) << "mutant " << mutant;
      ASSERT_FALSE(on.hasReached(mutant)) << "mutant " << mutant;
    }
  }
  EXPECT_GT(skipped, 0);
}

// INV-PLANTED_BUGS-3
TEST(MutationScore, RejectsATestThatAlwaysFails) {
  std::vector<RuleTest> suite = suiteOf("AB");
  suite.back().min = suite.back().max = 9;
  EXPECT_FALSE(scoreOf(suite, knownMutants()).has_value())
      << "a suite that fails on the original code must get no score";
}

// INV-PLANTED_BUGS-3
TEST(MutationScore, CountsOnlyFailuresAndTimeouts) {
  EXPECT_EQ(scoreOf(suiteOf("AB"), knownMutants()), (Score{2, 6}));
  EXPECT_EQ(scoreOf(suiteOf("ABCDEF"), knownMutants()), (Score{6, 6}));
}

// INV-PLANTED_BUGS-4
TEST(MutationScore, CountsMutantsThatNoTestReaches) {
  EXPECT_EQ(scoreOf(suiteOf("B"), knownMutants()), (Score{0, 6}))
      << "a mutant that no test reaches must count as a survivor";
}

// INV-PLANTED_BUGS-4
TEST(Equivalence, IsClaimedExactlyForMutantsThatNoSmallStateExposes) {
  for (const Mutant& mutant : knownMutants()) {
    EXPECT_NE(differsSomewhere(mutant.number), mutant.isEquivalent) << mutant.mutated;
  }
}

TEST(FreshMutant, IsABugThatSurvivesAllSixTests) {
  EXPECT_TRUE(differsSomewhere(kFreshMutant.number));
  EXPECT_EQ(scoreOf(allTests(), {kFreshMutant}), (Score{0, 1}));
}

}  // namespace
}  // namespace rafttest::mutation
