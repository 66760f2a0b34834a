// The next schedule: the search tries each schedule within the bound exactly once.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "explore/depth_first.hpp"

namespace {

// Returns the schedules of a program with these decisions, with one digit per choice.
std::string schedules(const std::vector<explore::Decision>& decisions, int bound) {
  explore::DepthFirst search(bound);
  std::uint64_t states = 0;
  std::string all;
  do {
    if (!all.empty()) all += ' ';
    for (explore::Decision decision : decisions) {
      decision.past = ++states << 8U;  // every state is new, so no run is pruned
      all += std::to_string(search.choose(decision));
    }
  } while (all.size() < 200 && search.next());
  return all;
}

constexpr explore::Decision kRunning = {.ways = 2, .expected = 1};
constexpr explore::Decision kBlocked = {.ways = 3, .expected = 3};

// INV-EVERY_ORDER-2
TEST(NextSchedule, ChangesTheLastChoiceFirst) {
  EXPECT_EQ(schedules({kRunning, kRunning}, 2), "00 01 10 11")
      << "two decisions with two choices each have four schedules";
}

// INV-EVERY_ORDER-2
TEST(NextSchedule, CountsThePreemptionsOfEachRun) {
  EXPECT_EQ(schedules({kRunning, kRunning, kRunning}, 1), "000 001 010 100")
      << "a bound of 1 allows one preemption in a run, not one at each decision";
  EXPECT_EQ(schedules({kRunning, kRunning, kRunning}, 2), "000 001 010 011 100 101 110")
      << "every run starts with no preemptions spent";
}

// INV-EVERY_ORDER-2
TEST(NextSchedule, TriesFreeChoicesWithABoundOfZero) {
  EXPECT_EQ(schedules({kBlocked, kRunning}, 0), "00 10 20")
      << "the first `expected` choices of a step cost no preemption";
}

TEST(NextSchedule, EndsAfterOneRunIfThereIsNoDecision) {
  explore::DepthFirst search(2);
  EXPECT_FALSE(search.next()) << "an empty path has no next schedule";
}

// Without known_.grow(), the table of states fills up, and this test does not finish.
TEST(NextSchedule, GrowsTheTableOfKnownStates) {
  explore::DepthFirst search(0);
  std::uint64_t states = 0;
  int runs = 0;
  do {
    for (int depth = 0; depth < 1100; ++depth) {
      explore::Decision decision = {.ways = 1, .expected = 1};
      if (depth == 0) decision = {.ways = 250, .expected = 250};
      decision.past = ++states << 8U;
      search.choose(decision);
    }
  } while (++runs <= 250 && search.next());
  EXPECT_EQ(runs, 250) << "each choice of the first decision needs one run";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(NextSchedule, ChargesOnePreemptionForAnyChoiceThatIsNotFree) {
  constexpr explore::Decision kOneFree = {.ways = 3, .expected = 1};
  constexpr explore::Decision kTwoFree = {.ways = 4, .expected = 2};
  ASSERT_EQ(schedules({kOneFree, kOneFree}, 1), "00 01 02 10 20")
      << "choices 1 and 2 each cost one preemption";
  ASSERT_EQ(schedules({kOneFree, kOneFree}, 0), "00")
      << "a bound of 0 allows no preemption";
  ASSERT_EQ(schedules({kTwoFree}, 0), "0 1") << "two of the four choices are free";
  ASSERT_EQ(schedules({kTwoFree, kTwoFree}, 1), "00 01 02 03 10 11 12 13 20 21 30 31")
      << "choices 0 and 1 are free, even after the last preemption is spent";
  ASSERT_EQ(schedules({kRunning, kBlocked, kRunning}, 2),
            "000 001 010 011 020 021 100 101 110 111 120 121")
      << "a run must count each earlier preemption once";
  ASSERT_EQ(schedules({kRunning, {.ways = 1, .expected = 1}, kRunning}, 9),
            "000 001 100 101")
      << "a step has only `ways` choices, however many preemptions are left";
}

TEST(NextSchedule, ForgetsTheStepsAfterTheChangedStep) {
  explore::DepthFirst search(1);
  std::uint64_t states = 0;
  const auto choose = [&](int ways, std::uint64_t state) {
    return search.choose({.ways = ways, .expected = ways, .past = state << 8U});
  };
  for (const int ways : {3, 1, 1}) choose(ways, ++states);
  for (const int choice : {1, 2}) {
    ASSERT_TRUE(search.next()) << "choice " << choice << " of the first step is untried";
    ASSERT_EQ(search.choices(), std::vector{choice})
        << "the path must end at the changed step, because other decisions may follow "
           "now";
    ASSERT_EQ(choose(3, 1), choice) << "each run starts at the first step";
    choose(2, states);  // a known state, so the run is abandoned
  }
  ASSERT_FALSE(search.next()) << "all schedules have been tried";
  EXPECT_FALSE(search.next()) << "a finished search must not start again";
}

}  // namespace
