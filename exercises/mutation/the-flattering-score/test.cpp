// The flattering score: only a failing or hanging test may raise the score.
#include <gtest/gtest.h>

#include <string>

#include "rafttest/mutation.hpp"

namespace rafttest::mutation {
namespace {

// Returns the number of detected mutants for one test whose correct result is 2.
int detected(int mutant, Index min, Index max) {
  const RuleTest test = {"", {.term = 1, .log = {1, 1, 1}, .match = {3, 2, 0}}, min, max};
  return scoreOf({test}, {{.number = mutant}}).value_or(Score{-1, -1}).detected;
}

TEST(Tester, CountsAFailedTest) {
  EXPECT_EQ(detected(1, 2, 2), 1) << "mutant 1 returns 3, and the test requires 2";
}

TEST(Tester, CountsAnEndlessLoop) {
  EXPECT_EQ(detected(4, 0, 3), 1) << "mutant 4 never leaves the loop";
}

TEST(Tester, DoesNotCountWhatTheTestAccepts) {
  for (const int mutant : {1, 5}) {
    EXPECT_EQ(detected(mutant, 0, 3), 0)
        << "a test that accepts every result kills nothing, here mutant " << mutant;
  }
}

TEST(Tester, ReportsAWrongResultThatTheTestAccepts) {
  const RuleTest test = {"", {.term = 1, .log = {1, 1, 1}, .match = {3, 2, 0}}, 0, 3};
  EXPECT_EQ(std::string(nameOf(runMutant(test, 1))), "propagated")
      << "mutant 1 changes the result from 2 to 3, and the test accepts both";
}

}  // namespace
}  // namespace rafttest::mutation
