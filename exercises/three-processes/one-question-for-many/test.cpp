// One question for many: who waits for which answer.
#include <gtest/gtest.h>

#include "server/driver/reads.hpp"

namespace {

using server::Reads;

// INV-THREE_PROCESSES-2
TEST(Ask, TakesAllWhoWait) {
  Reads reads(1);
  int read = 0;
  for (int i = 0; i < 3; ++i) reads.add([&] { ++read; });
  const auto question = reads.ask();
  ASSERT_TRUE(question) << "no request is sent";
  reads.confirm({.index = 5, .requestCtx = *question});
  reads.apply(5);
  EXPECT_EQ(read, 3) << "one answer is enough for all three";
}

TEST(Ask, WaitsUntilTheLastQuestionIsAnswered) {
  Reads reads(1);
  bool first = false;
  bool second = false;
  reads.add([&] { first = true; });
  const auto question = reads.ask();
  ASSERT_TRUE(question) << "no request is sent";
  reads.add([&] { second = true; });
  EXPECT_FALSE(reads.ask()) << "a request is already in flight";
  reads.confirm({.index = 5, .requestCtx = *question});
  reads.apply(9);
  EXPECT_TRUE(first) << "its answer is there, and applied";
  EXPECT_FALSE(second) << "it came later, and the answer may be too old for it";
  EXPECT_TRUE(reads.ask()) << "a read has arrived since, but no request is sent";
}

TEST(Ask, ForgetsWhatItAskedBefore) {
  Reads reads(1);
  bool second = false;
  reads.add([] {});
  const auto slow = reads.ask();
  ASSERT_TRUE(slow) << "no request is sent";
  reads.confirm({.index = 5, .requestCtx = *reads.askAgain()});
  reads.add([&] { second = true; });
  ASSERT_TRUE(reads.ask());
  reads.confirm({.index = 5, .requestCtx = *slow});
  reads.apply(9);
  EXPECT_FALSE(second) << "the answer was to a question before it came";
}

TEST(Ask, AsksNothingForNobody) {
  Reads reads(1);
  EXPECT_FALSE(reads.ask()) << "no read waits, but a request is sent";
}

}  // namespace
