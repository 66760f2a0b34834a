// The story of the chapter "Mutation testing": tests of Raft's commit rule, and scores
// that make those tests look better than they are.
#include "rafttest/mutation.hpp"

#include <gtest/gtest.h>

#include "rafttest/commit_suite.hpp"
#include "story.hpp"

namespace story {
namespace {

using namespace rafttest::mutation;

// Returns the tests with these names.
std::vector<RuleTest> tests(std::string_view names) {
  std::vector<RuleTest> suite = allTests();
  std::erase_if(suite, [&](const RuleTest& test) {
    return names.find(test.name) == std::string_view::npos;
  });
  return suite;
}

std::optional<Score> printScore(const std::string& label,
                                const std::vector<RuleTest>& suite) {
  const std::optional<Score> score = scoreOf(suite, knownMutants());
  say(label, score ? text(score->detected, " of ", score->counted)
                   : "no score, a test fails without a mutant");
  return score;
}

TEST(Example, WrongQuorum) {  // shows harm
  for (const RuleTest& test : tests("AB")) {
    MutantSwitch wrongQuorum(1);
    const Index result = commitSchema(test.input, wrongQuorum);
    say("test ", test.name, ": result ", result, ", correct ", commitIndex(test.input),
        test.accepts(result) ? ", passes" : ", fails");
    EXPECT_TRUE(test.accepts(result));
  }
}

TEST(Example, Typo) {
  std::vector<RuleTest> suite = tests("A");
  EXPECT_EQ(printScore("A accepts 1 to 3: ", suite), (Score{2, 6}));
  suite[0].min = suite[0].max = 9;
  EXPECT_EQ(printScore("A expects 9:      ", suite), std::nullopt);
}

TEST(Example, OneTest) {
  EXPECT_EQ(printScore("test A alone: ", tests("A")), (Score{2, 6}));
  EXPECT_EQ(printScore("test F alone: ", tests("F")), (Score{2, 6}));
}

TEST(Example, WholeStory) {
  std::vector<RuleTest> suite = tests("AB");
  std::vector<Mutant> mutants = knownMutants();
  const auto measure = [&](const char* label) {
    const Score score = scoreOf(suite, mutants).value();
    say(label, score.detected, " of ", score.counted);
  };
  measure("every branch covered:   ");
  suite = allTests();
  measure("tests C to F added:     ");
  mutants.push_back(kFreshMutant);
  measure("mutant 8 added:         ");
  suite.push_back({"G", {.term = 2, .log = {2}, .match = {1, 1, 1}}, 1, 1});
  measure("test G added:           ");
  EXPECT_EQ(scoreOf(suite, mutants), (Score{7, 7}));
}

}  // namespace
}  // namespace story
