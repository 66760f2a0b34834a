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
