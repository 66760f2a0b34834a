// The story of the chapter "Linearizability checking": five operations on one key, once
// from a correct store and once with a stale read, and checkers that must tell them
// apart.
#include <gtest/gtest.h>

#include "rafttest/histories_test.hpp"
#include "story.hpp"

namespace story {
namespace {

using namespace rafttest::test;

// Prints the checker's result, and whether the history really is linearizable.
void check(const std::string& name, const History& history, bool isValid) {
  const bool accepts = !rafttest::findContradiction(history);
  const char* const harm = isValid ? "   <- FALSE ALARM" : "   <- MISSED";
  say(name, accepts ? "accepted" : "rejected", accepts == isValid ? "" : harm);
  EXPECT_EQ(accepts, isValid) << (isValid
                                      ? "A history with a legal order must be accepted."
                                      : "A history with a stale read must be rejected.");
}

TEST(Example, TwoHistories) {
  check("E overlaps D:      ", example(false), true);
  check("E starts after D:  ", example(true), false);
}

TEST(Example, WholeStory) {
  History history = {
      put("blue", 3, 18),        // A
      put("red", 9, 23),         // B
      put("green", 11, kNever),  // C
      get("green", 25, 40),      // D
      get("blue", 27, 41),       // E
  };
  for (const std::uint64_t call : {27, 39, 42}) {
    history.back() = get("blue", call, call + 14);
    const auto key = rafttest::findContradiction(history);
    say("E is called at ", call, ": ", key ? "no order for key " + *key : "linearizable");
  }
  EXPECT_FALSE(isLinearizable(history));
  history.back() = get("blue", 39, 53);
  EXPECT_TRUE(isLinearizable(history));
}

// Draws one lane for each operation.
void drawHistory(const std::string& name, const History& history, const Extras& extras) {
  std::vector<Lane> lanes;
  for (const rafttest::Operation& operation : history) {
    const bool isAnswered = operation.end != kNever;
    Lane lane{.label = std::string(1, static_cast<char>('A' + lanes.size()))};
    lane.bars.push_back({.from = operation.call,
                         .to = isAnswered ? operation.end : 58,
                         .text = (operation.isWrite ? "put " : "get ") + *operation.value,
                         .look = isAnswered ? "" : "waiting"});
    lanes.push_back(lane);
  }
  drawLanes(name, lanes, extras, "time", {0, 10, 20, 30, 40, 50});
}

TEST(Pictures, Histories) {
  const Cell unanswered = {.text = "no response", .look = "waiting"};
  drawHistory("history", example(false), {.legend = {unanswered}});
  drawHistory("late", example(true),
              {.guides = {{.at = 40, .text = "green has replaced blue"}},
               .legend = {unanswered}});
}

TEST(Repair, LetsAnUnansweredWriteTakeEffectLateOrNever) {
  constexpr std::uint64_t kLate = kNever - 9;
  const auto blue = put("blue", 1, 2), green = put("green", 5, kNever);
  EXPECT_TRUE(isLinearizable(
      {blue, green, get("blue", kLate, kLate + 1), get("green", kLate + 2, kLate + 3)}))
      << "A put without a response may take effect at any later time.";
  EXPECT_TRUE(isLinearizable({blue, green, get("blue", kLate, kLate + 1)}))
      << "A put without a response may never take effect.";
  EXPECT_TRUE(isLinearizable({blue, put(kAbsent, 5, kNever), get(kAbsent, 8, 9)}))
      << "A deletion without a response may take effect too.";
  EXPECT_FALSE(isLinearizable({blue, get("green", 3, 4), green}))
      << "A put without a response cannot take effect before its call.";
}

TEST(Repair, KeepsEachKeysOperationsApart) {
  EXPECT_EQ(rafttest::findContradiction(
                {put("green", 1, kNever, "x"), get("green", 3, 4, "y")}),
            "y")
      << "A put of the key x cannot explain a get of the key y.";
}

}  // namespace
}  // namespace story
