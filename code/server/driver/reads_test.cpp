// Tests how waiting reads share ReadIndex requests, and when a request is retried.
#include "server/driver/reads.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace server {
namespace {

// Counts how often its read is released.
struct Reader {
  Reads::Reader call() {
    return [this] { ++reads; };
  }
  int reads = 0;
};

// INV-SERVER-3, INV-THREE_PROCESSES-2
TEST(Reads, WaitForWhatWasCommittedBefore) {
  Reads reads(1);
  Reader one;
  reads.add(one.call());
  reads.confirm({.index = 7, .requestCtx = *reads.ask()});
  reads.apply(6);
  EXPECT_EQ(one.reads, 0);
  reads.apply(7);
  EXPECT_EQ(one.reads, 1);
}

// The read index could precede a write that the second reader has seen.
// INV-SERVER-3, INV-THREE_PROCESSES-2
TEST(Reads, DoNotShareARequestSentBeforeTheyBegan) {
  Reads reads(1);
  Reader one;
  Reader two;
  reads.add(one.call());
  const auto question = reads.ask();
  reads.add(two.call());
  EXPECT_FALSE(reads.ask()) << "only one ReadIndex request may be in flight";
  reads.confirm({.index = 7, .requestCtx = *question});
  reads.apply(9);
  EXPECT_EQ(one.reads, 1);
  EXPECT_EQ(two.reads, 0);
  reads.confirm({.index = 9, .requestCtx = *reads.ask()});
  reads.apply(9);
  EXPECT_EQ(two.reads, 1);
}

// A response may arrive after its request has been retried.
TEST(Reads, AcceptAResponseToAnyAttempt) {
  Reads reads(1);
  Reader one;
  reads.add(one.call());
  const auto slow = reads.ask();
  const auto again = reads.askAgain();
  ASSERT_TRUE(again);
  EXPECT_NE(*again, *slow);
  reads.confirm({.index = 8, .requestCtx = *slow});
  reads.apply(8);
  EXPECT_EQ(one.reads, 1);
  EXPECT_FALSE(reads.askAgain()) << "no read is waiting";
}

// etcd#20418: a response that was delayed by a pause.
TEST(Reads, IgnoreALateResponseToAnEarlierBatch) {
  Reads reads(1);
  Reader one;
  Reader two;
  reads.add(one.call());
  const auto slow = reads.ask();
  reads.confirm({.index = 3, .requestCtx = *reads.askAgain()});
  reads.add(two.call());
  ASSERT_TRUE(reads.ask());
  reads.confirm({.index = 3, .requestCtx = *slow});
  reads.apply(9);
  EXPECT_EQ(one.reads, 1);
  EXPECT_EQ(two.reads, 0)
      << "a response to an earlier batch must not confirm a later read";
}

// Their clients have timed out. Without a quorum, the reads would accumulate.
TEST(Reads, AreDroppedAfterTheLastAttempt) {
  Reads reads(1);
  const auto waits = std::make_shared<bool>(true);
  reads.add([waits] {});
  ASSERT_TRUE(reads.ask());
  for (std::size_t i = 1; i < Reads::kMostQuestions; ++i) EXPECT_TRUE(reads.askAgain());
  EXPECT_EQ(waits.use_count(), 2);
  EXPECT_FALSE(reads.askAgain());
  EXPECT_EQ(waits.use_count(), 1);
}

// Both the original request and its retry may get a response.
TEST(Reads, AreReleasedOnlyOnce) {
  Reads reads(1);
  Reader one;
  reads.add(one.call());
  const auto slow = reads.ask();
  const auto again = reads.askAgain();
  for (const auto& question : {again, slow}) {
    reads.confirm({.index = 7, .requestCtx = *question});
    for (const raft::Index applied : {7U, 8U}) reads.apply(applied);
  }
  EXPECT_EQ(one.reads, 1);
}

// A later read gets as many attempts as the first one.
TEST(Reads, LaterBatchGetsAllItsAttempts) {
  Reads reads(1);
  Reader one;
  Reader two;
  reads.add(one.call());
  ASSERT_TRUE(reads.ask());
  for (std::size_t i = 1; i < Reads::kMostQuestions; ++i) ASSERT_TRUE(reads.askAgain());
  reads.add(two.call());
  std::optional<base::Bytes> last;
  for (std::size_t i = 0; i < Reads::kMostQuestions; ++i) {
    last = reads.askAgain();
    ASSERT_TRUE(last) << i;
  }
  reads.confirm({.index = 7, .requestCtx = *last});
  reads.apply(7);
  EXPECT_EQ(one.reads, 0) << "the first read was dropped after its last attempt";
  EXPECT_EQ(two.reads, 1);
}

TEST(Reads, RequestContextsDifferBetweenMembers) {
  Reads one(1);
  Reads two(2);
  one.add([] {});
  two.add([] {});
  EXPECT_NE(one.ask(), two.ask());
}

}  // namespace
}  // namespace server
