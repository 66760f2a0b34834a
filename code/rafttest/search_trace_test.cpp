// The checker's invariants, tested through its results and through its steps.
#include "rafttest/search_trace_test.hpp"

#include <gtest/gtest.h>

#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "rafttest/histories_test.hpp"

namespace rafttest::test {
namespace {

// Returns the order of each step as letters. A star marks a repeated state.
std::string ordersOf(const SearchTrace& trace) {
  std::string all, order;
  for (const SearchStep& step : trace.steps) {
    if (step.depth == 0) continue;
    order.resize(step.depth - 1);
    order += static_cast<char>('A' + step.last);
    all += (all.empty() ? "" : " ") + order + (step.isRepeat ? "*" : "");
  }
  return all;
}

// Returns six operations on one key, in which values repeat and some outcomes are
// unknown.
History randomHistory(base::Random& random) {
  History history;
  for (int i = 0; i < 6; ++i) {
    const std::uint64_t call = random.below(12);
    const std::uint64_t end = random.below(4) == 0 ? kNever : call + random.below(8);
    const std::string value = random.below(2) == 0 ? "blue" : "red";
    history.push_back(random.below(2) == 0 ? put(value, call, end)
                                           : get(value, call, end));
  }
  return history;
}

// INV-LINEARIZABILITY-1
TEST(RealTime, AReadMustReturnTheLatestValue) {
  EXPECT_TRUE(isLinearizable({put("blue", 1, 2), put("red", 3, 4), get("red", 5, 6)}));
  EXPECT_FALSE(isLinearizable({put("blue", 1, 2), put("red", 3, 4), get("blue", 5, 6)}));
}

// INV-LINEARIZABILITY-1
TEST(RealTime, ALongOperationDoesNotHideAnEarlierResponse) {
  EXPECT_FALSE(isLinearizable({put("blue", 1, 3), get("blue", 2, 9), get(kAbsent, 4, 5)}))
      << "a read that begins after a write has returned must see that write";
}

// INV-LINEARIZABILITY-1
TEST(RealTime, OnlyOverlappingReadsMayTakeEffectInEitherOrder) {
  EXPECT_TRUE(isLinearizable(example(false)));
  EXPECT_FALSE(isLinearizable(example(true)));
}

// INV-LINEARIZABILITY-2
TEST(UnknownOutcome, AWriteMayTakeEffectLateOrNever) {
  const Operation unknown = put("blue", 1, kNever);
  EXPECT_TRUE(isLinearizable({unknown, get(kAbsent, 6, 7), get("blue", 8, 9)}))
      << "a write without a response may still take effect later";
  EXPECT_TRUE(isLinearizable({unknown, get(kAbsent, 6, 7), get(kAbsent, 8, 9)}));
}

// INV-LINEARIZABILITY-2
TEST(UnknownOutcome, AWriteTakesEffectAtMostOnceAndNotBeforeItsCall) {
  EXPECT_FALSE(isLinearizable({get("blue", 1, 2), put("blue", 3, kNever)}));
  EXPECT_FALSE(isLinearizable(
      {put("blue", 1, kNever), get("blue", 2, 3), put("red", 4, 5), get("blue", 6, 7)}));
}

TEST(UnknownOutcome, OmittingTheWriteOrEndingItAtTheTimeoutIsAFalseAlarm) {
  EXPECT_FALSE(isLinearizable({get(kAbsent, 6, 7), get("blue", 8, 9)}));
  EXPECT_FALSE(
      isLinearizable({put("blue", 1, 5), get(kAbsent, 6, 7), get("blue", 8, 9)}));
}

// INV-LINEARIZABILITY-2
TEST(UnknownOutcome, WritesThatNoReadReturnedCostNoSteps) {
  History history = example(true);
  const std::size_t steps = traceSearch(history).steps.size();
  for (std::uint64_t i = 0; i < 5; ++i)
    history.push_back(put(std::to_string(i), i, kNever));
  EXPECT_EQ(traceSearch(history).steps.size(), steps);
}

// INV-LINEARIZABILITY-3
TEST(Memoization, ExpandsEachStateOnce) {
  const History history = writesAndAWrongRead(4, 100);
  const SearchTrace trace = traceSearch(history);
  EXPECT_EQ(trace.states(), 1u + 4 * 8) << "the search must expand each state once: a "
                                           "last write with any subset of the others";
  EXPECT_EQ(trace.steps.size(), 1u + 4 + 4 * 3 + 12 * 2 + 12 * 1)
      << "the search must not continue from a state that it has already seen";
  EXPECT_EQ(traceSearch(history, Memoization::Off).steps.size(), 1u + 4 + 12 + 24 + 24);
}

// INV-LINEARIZABILITY-3
TEST(Memoization, NeverChangesTheResult) {
  const unsigned histories = base::rounds(1000u);
  unsigned valid = 0;
  for (unsigned seed = 1; seed <= histories; ++seed) {
    base::Random random(seed);
    const History history = randomHistory(random);
    const bool expected = traceSearch(history, Memoization::Off).isLinearizable;
    ASSERT_EQ(isLinearizable(history), expected) << "seed " << seed;
    valid += expected;
  }
  EXPECT_GT(valid, histories / 10);
  EXPECT_LT(valid, histories * 9 / 10);
}

// INV-LINEARIZABILITY-4
TEST(Partitioning, AWriteAffectsOnlyItsOwnKey) {
  EXPECT_TRUE(isLinearizable({put("blue", 1, 2, "x"), get(kAbsent, 3, 4, "y")}));
  EXPECT_EQ(findContradiction({get("blue", 3, 4, "x"), put("blue", 1, 2, "y")}), "x");
}

// INV-LINEARIZABILITY-4
TEST(Partitioning, TheStepsOfTheKeysAddUp) {
  History history = example(false);
  const std::size_t steps = traceSearch(history).steps.size();
  for (Operation operation : example(false)) {
    operation.key = "y";
    history.push_back(operation);
  }
  EXPECT_EQ(traceSearch(history).steps.size(), 2 * steps);
}

// Returns a swap that succeeded, or that has no response if `end` is kNever.
Operation swapped(const char* from, const char* to, std::uint64_t call,
                  std::uint64_t end) {
  return {true, "x", to, call, end, from};
}

Operation failedSwap(const char* from, std::uint64_t call, std::uint64_t end) {
  return {false, "x", kAbsent, call, end, from};
}

TEST(CompareAndSwap, SucceedsOnlyOnTheExpectedValueAndOnlyOnce) {
  EXPECT_TRUE(isLinearizable({put("a", 1, 2), swapped("a", "b", 3, 4), get("b", 5, 6)}));
  EXPECT_FALSE(isLinearizable({put("c", 1, 2), swapped("a", "b", 3, 4)}));
  EXPECT_FALSE(
      isLinearizable({put("a", 1, 2), swapped("a", "b", 3, 6), swapped("a", "c", 3, 6)}));
}

TEST(CompareAndSwap, FailsOnlyOnAnotherValueAndChangesNothing) {
  EXPECT_TRUE(isLinearizable({put("c", 1, 2), failedSwap("a", 3, 4), get("c", 5, 6)}));
  EXPECT_FALSE(isLinearizable({put("a", 1, 2), failedSwap("a", 3, 4)}));
  EXPECT_FALSE(isLinearizable({failedSwap("a", 3, 4)}));
}

TEST(CompareAndSwap, AnUnansweredWriteThatIsNeverReadCanExplainASwap) {
  EXPECT_TRUE(isLinearizable({put("a", 1, kNever), swapped("a", "b", 3, 4)}));
  EXPECT_TRUE(
      isLinearizable({put("a", 1, 2), put("c", 3, kNever), failedSwap("a", 5, 6)}));
  EXPECT_TRUE(isLinearizable(
      {put("a", 1, kNever), swapped("a", "b", 2, kNever), get("b", 3, 4)}));
}

TEST(SearchBudget, AnExhaustedBudgetIsUndecidedAndHidesNoOtherKey) {
  History history = writesAndAWrongRead(6, 100);  // 193 states
  EXPECT_EQ(checkLinearizability(history, 193).contradiction, "x");
  EXPECT_FALSE(checkLinearizability(history, 193).isUndecided);
  EXPECT_EQ(checkLinearizability(history, 192).contradiction, std::nullopt);
  EXPECT_TRUE(checkLinearizability(history, 192).isUndecided);
  history.push_back(get("never written", 1, 2, "y"));
  EXPECT_EQ(checkLinearizability(history, 192).contradiction, "y");
}

TEST(SearchTrace, ListsTheOrdersThatTheSearchTries) {
  EXPECT_EQ(ordersOf(traceSearch(example(false))),
            "C CB CBA CBAE CA CAB B BC BCA* BA BAE BAEC BAECD");
}

}  // namespace
}  // namespace rafttest::test
