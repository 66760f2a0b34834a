// Tests the memory that responses share, and which members build a response.
#include "backend/response_memory.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"

namespace backend {
namespace {

using namespace apply::test;

class SharedMemory : public testing::Test {
 protected:
  std::shared_ptr<Reservation> tryToReserve(std::size_t bytes) {
    auto reservation = backend_.newReservation();
    reservation->reserve(bytes);
    return reservation;
  }

  Backend backend_;
};

TEST_F(SharedMemory, OneListMayExceedTheLimitButRepeatedListsMayNot) {
  const auto single = tryToReserve(10 * kMaxResponseBytes);
  EXPECT_FALSE(single->isExhausted());
  const auto repeated = tryToReserve(kMaxResponseBytes / 2);
  EXPECT_TRUE(repeated->reserve(kMaxResponseBytes / 2));
  EXPECT_FALSE(repeated->reserve(1));
  EXPECT_TRUE(repeated->isTooLarge());
}

TEST_F(SharedMemory, ALargeResponseHasToWaitForOthersButAMediumOneDoesNot) {
  auto pooled = tryToReserve(kMaxResponseBytes);
  const auto oversized = tryToReserve(kMaxResponseBytes);
  EXPECT_FALSE(tryToReserve(kMaxMediumResponseBytes)->isExhausted());
  const auto waiting = tryToReserve(kMaxMediumResponseBytes + 1);
  EXPECT_TRUE(waiting->isExhausted());
  EXPECT_FALSE(waiting->isTooLarge());
  EXPECT_FALSE(waiting->releaseAndPoll());
  EXPECT_TRUE(backend_.responseMemory().hasWaiters());
  pooled.reset();
  EXPECT_TRUE(waiting->releaseAndPoll());
  EXPECT_FALSE(backend_.responseMemory().hasWaiters());
  EXPECT_FALSE(tryToReserve(kMaxResponseBytes)->isExhausted());
}

TEST_F(SharedMemory, MediumResponsesAreLimitedButSmallOnesAreNot) {
  for (int round = 0; round < 2; ++round) {
    std::vector held = {tryToReserve(kMaxResponseBytes)};
    for (std::size_t i = 0; i < kMediumReserveBytes / kMaxMediumResponseBytes; ++i) {
      held.push_back(tryToReserve(kMaxMediumResponseBytes));
      EXPECT_FALSE(held.back()->isExhausted());
    }
    EXPECT_FALSE(tryToReserve(kSmallResponseBytes + 1)->releaseAndPoll());
    EXPECT_FALSE(backend_.responseMemory().hasWaiters()) << "the waiter has gone";
    EXPECT_FALSE(tryToReserve(kSmallResponseBytes)->isExhausted());
  }
}

TEST_F(SharedMemory, AWriteIsBuiltWithoutMemoryAndAcquiresItLater) {
  auto pooled = tryToReserve(kMaxResponseBytes);
  const auto oversized = tryToReserve(kMaxResponseBytes);
  const auto waiter = backend_.applied.add(1);
  const auto write = backend_.budgetFor(1);
  EXPECT_TRUE(write->reserve(kMaxResponseBytes));
  EXPECT_FALSE(write->tryAcquire());
  EXPECT_TRUE(backend_.responseMemory().hasWaiters());
  pooled.reset();
  EXPECT_TRUE(write->tryAcquire());
  EXPECT_FALSE(backend_.responseMemory().hasWaiters());
  EXPECT_TRUE(tryToReserve(kMaxMediumResponseBytes + 1)->isExhausted());
}

TEST_F(SharedMemory, AnEncodedListThatFitsIsNoLongerTheOversizedList) {
  const auto first = tryToReserve(2 * kMaxResponseBytes);
  EXPECT_TRUE(tryToReserve(2 * kMaxResponseBytes)->isExhausted());
  first->markEncoded();
  const auto second = tryToReserve(2 * kMaxResponseBytes);
  EXPECT_FALSE(second->isExhausted());
  second->markEncoded();
  EXPECT_TRUE(tryToReserve(2 * kMaxResponseBytes)->isExhausted());
}

TEST_F(SharedMemory, AnEncodedResponseKeepsAThirdOfItsShare) {
  const auto oversized = tryToReserve(2 * kMaxResponseBytes);
  const auto encoded = tryToReserve(kMaxResponseBytes / 4 * 3);
  encoded->markEncoded();
  EXPECT_FALSE(tryToReserve(kMaxResponseBytes / 4 * 3)->isExhausted());
  EXPECT_TRUE(tryToReserve(kMaxResponseBytes / 4 * 3 + 1)->isExhausted());
}

TEST_F(SharedMemory, OnlyTheMemberWithAWaitingClientBuildsTheResponse) {
  const auto entry =
      entryOf(1, txnOf({}, {{putOf("a", "1")}, {apply::pb::RangeRequest{.key = "a"}}}));
  const auto waiter = backend_.applied.add(101);
  backend_.apply(entry);
  const apply::Outcome outcome = *waiter.recv();
  const auto& steps = std::get<apply::pb::TxnResponse>(outcome.response).responses;
  EXPECT_EQ(wordsOf(std::get<apply::pb::RangeResponse>(steps[1].response).kvs), "a=1 ");

  Backend follower;
  follower.apply(entry);
  EXPECT_EQ(follower.stateHash(), backend_.stateHash());
  EXPECT_TRUE(follower.budgetFor(101)->isExhausted());
}

}  // namespace
}  // namespace backend
