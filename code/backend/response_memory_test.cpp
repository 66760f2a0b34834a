// The memory that responses share, and which members build a response at all.
#include "backend/response_memory.hpp"

#include <gtest/gtest.h>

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

TEST_F(SharedMemory, ALargeResponseHasToWaitForOthersButASmallOneDoesNot) {
  auto pooled = tryToReserve(kMaxResponseBytes);
  const auto oversized = tryToReserve(kMaxResponseBytes);
  EXPECT_FALSE(tryToReserve(kSmallResponseBytes)->isExhausted());
  const auto waiting = tryToReserve(kSmallResponseBytes + 1);
  EXPECT_TRUE(waiting->isExhausted());
  EXPECT_FALSE(waiting->isTooLarge());
  EXPECT_FALSE(waiting->releaseAndPoll());
  pooled.reset();
  EXPECT_TRUE(waiting->releaseAndPoll());
  EXPECT_FALSE(tryToReserve(kMaxResponseBytes)->isExhausted());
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
