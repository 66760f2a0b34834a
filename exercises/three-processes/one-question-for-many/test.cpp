// One ReadIndex request for many readers: tests of Reads::ask.
#include <gtest/gtest.h>

#include "server/driver/reads.hpp"

namespace {

using server::Reads;

// INV-THREE_PROCESSES-2
TEST(Ask, StartsOneRequestForAllWaitingReads) {
  Reads reads(1);
  int read = 0;
  for (int i = 0; i < 3; ++i) reads.add([&] { ++read; });
  const auto requestId = reads.ask();
  ASSERT_TRUE(requestId) << "no request is sent";
  reads.confirm({.index = 5, .requestCtx = *requestId});
  reads.apply(5);
  EXPECT_EQ(read, 3) << "one response must release all three reads";
  EXPECT_FALSE(reads.ask()) << "the three reads are done, so they must have left next_";
}

TEST(Ask, WaitsForTheRequestInFlight) {
  Reads reads(1);
  bool first = false;
  bool second = false;
  reads.add([&] { first = true; });
  const auto requestId = reads.ask();
  ASSERT_TRUE(requestId) << "no request is sent";
  reads.add([&] { second = true; });
  EXPECT_FALSE(reads.ask()) << "a request is already in flight";
  reads.confirm({.index = 5, .requestCtx = *requestId});
  reads.apply(9);
  EXPECT_TRUE(first) << "the first read is confirmed, and its index is applied";
  EXPECT_FALSE(second)
      << "the second read began after the request was sent, so it must wait";
  EXPECT_TRUE(reads.ask()) << "a read has arrived since, but no request is sent";
}

TEST(Ask, InvalidatesEarlierRequestIds) {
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
  EXPECT_FALSE(second)
      << "the response belongs to a request that was sent before the second read began";
}

TEST(Ask, SendsNoRequestWithoutAWaitingRead) {
  Reads reads(1);
  EXPECT_FALSE(reads.ask()) << "no read waits, but a request is sent";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(Ask, ChangesNothingWhileARequestIsInFlight) {
  Reads reads(1);
  int read = 0;
  reads.add([&] { ++read; });
  const auto requestId = reads.ask();
  ASSERT_TRUE(requestId) << "no request is sent";
  for (int i = 0; i < 20; ++i) {
    ASSERT_FALSE(reads.ask()) << "a request is in flight, and ask must not repeat it";
  }
  reads.confirm({.index = 5, .requestCtx = *requestId});
  reads.apply(5);
  EXPECT_EQ(read, 1) << "the response to the request in flight must still count";
}

// INV-THREE_PROCESSES-2
TEST(Ask, GivesEachBatchItsOwnRequest) {
  Reads reads(1);
  int read = 0;
  std::vector<base::Bytes> earlier;
  for (int batch = 0; batch < 20; ++batch) {
    reads.add([&] { ++read; });
    const auto requestId = reads.ask();
    ASSERT_TRUE(requestId) << "no request is sent for batch " << batch;
    for (const base::Bytes& id : earlier) reads.confirm({.index = 1, .requestCtx = id});
    reads.apply(1);
    ASSERT_EQ(read, 0) << "no attempt for an earlier batch may confirm this batch";
    earlier.push_back(*requestId);
    if (batch % 2 == 0) earlier.push_back(reads.askAgain().value_or(base::Bytes()));
    reads.confirm({.index = 5, .requestCtx = *requestId});
  }
  reads.apply(5);
  EXPECT_EQ(read, 20) << "confirmed reads must stay until their read index is applied";
}

TEST(Ask, CountsAsOneAttempt) {
  Reads reads(1);
  for (int batch = 0; batch < 2; ++batch) {
    reads.add([] {});
    ASSERT_TRUE(reads.ask()) << "no request is sent";
    std::size_t attempts = 1;
    while (attempts < 100 && reads.askAgain()) ++attempts;
    ASSERT_EQ(attempts, Reads::kMostQuestions)
        << "ask must leave exactly one ID in asked_";
  }
}

}  // namespace
