// Confirm a batch of reads and release it: responses arrive late, twice or out of order.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "server/driver/reads.hpp"

namespace {

// A member whose reads are named by single letters.
class Member : public testing::Test {
 protected:
  void addRead(char name) {
    reads.add([this, name] { released_ += name; });
  }

  // Starts a batch, and returns its request ID.
  base::Bytes ask() {
    const auto id = reads.ask();
    EXPECT_TRUE(id) << "the next batch cannot start: confirm() must empty waiting_";
    return id.value_or(base::Bytes());
  }

  void respond(const base::Bytes& id, raft::Index readIndex) {
    reads.confirm({.index = readIndex, .requestCtx = id});
  }

  // Returns the names of the reads that this call releases, in alphabetical order.
  std::string apply(raft::Index applied) {
    reads.apply(applied);
    std::ranges::sort(released_);
    return std::exchange(released_, {});
  }

  server::Reads reads{2};

 private:
  std::string released_;
};

// INV-SERVER-3
TEST_F(Member, ReleasesABatchOnceWhenItsReadIndexIsApplied) {
  addRead('a');
  addRead('b');
  const base::Bytes id = ask();
  EXPECT_EQ(apply(5), "") << "the reads have no read index yet";
  respond(id, 7);
  EXPECT_EQ(apply(6), "") << "the read index is 7, but only entry 6 is applied";
  EXPECT_EQ(apply(7), "ab") << "entry 7 is applied, so both reads must proceed";
  EXPECT_EQ(apply(8), "") << "a read must be called only once";
}

// INV-SERVER-3
TEST_F(Member, KeepsAReadIndexForEachBatch) {
  addRead('a');
  respond(ask(), 7);
  addRead('b');
  respond(ask(), 9);
  EXPECT_EQ(apply(8), "a") << "read a must proceed at index 7, and read b at index 9";
  EXPECT_EQ(apply(12), "b") << "read b must proceed although apply() skipped index 9";
}

TEST_F(Member, AcceptsTheResponseToAnyAttempt) {
  addRead('a');
  const base::Bytes firstAttempt = ask();
  ASSERT_TRUE(reads.askAgain()) << "an unconfirmed batch can be retried";
  respond(firstAttempt, 7);
  ASSERT_EQ(apply(7), "a") << "read a must proceed: its first attempt was only slow";

  addRead('b');
  ask();
  respond(reads.askAgain().value_or(base::Bytes()), 8);
  EXPECT_EQ(apply(8), "b") << "read b must proceed after the response to its retry";
}

// INV-SERVER-3
TEST_F(Member, DoesNotConfirmAReadThatBeganAfterTheRequest) {
  addRead('a');
  const base::Bytes id = ask();
  addRead('b');
  respond(id, 7);
  respond(id, 7);  // the network has duplicated the response
  EXPECT_EQ(apply(7), "a") << "only read a must proceed: b began after the request";
}

// INV-SERVER-3
TEST_F(Member, IgnoresADelayedResponseToAnEarlierBatch) {
  addRead('a');
  const base::Bytes delayed = ask();
  respond(reads.askAgain().value_or(base::Bytes()), 7);
  ASSERT_EQ(apply(7), "a") << "read a must proceed after the response to its retry";

  addRead('b');
  const base::Bytes current = ask();
  respond(delayed, 7);
  EXPECT_EQ(apply(7), "") << "that read index was requested before read b began";
  respond(current, 8);
  EXPECT_EQ(apply(8), "b") << "read b must proceed after the response to its own request";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// INV-SERVER-3
TEST_F(Member, ReleasesEveryBatchWhoseReadIndexIsApplied) {
  char name = 'a';
  for (const raft::Index readIndex : {9U, 7U, 7U, 5U, 0U}) {
    addRead(name++);
    respond(ask(), readIndex);
    if (HasFailure()) return;
  }
  EXPECT_EQ(apply(0), "e") << "read e must proceed: its read index is 0";
  EXPECT_EQ(apply(8), "bcd") << "the reads with the indexes 7, 7 and 5 must proceed";
  EXPECT_EQ(apply(8), "") << "a read must be called only once";
  EXPECT_EQ(apply(9), "a") << "read a must proceed at index 9";
}

TEST_F(Member, ReleasesABatchWhileOtherReadsWait) {
  addRead('a');
  const base::Bytes first = ask();
  addRead('b');
  respond(first, 7);
  const base::Bytes second = ask();
  addRead('c');
  ASSERT_EQ(apply(7), "a") << "read a must proceed while the request for b is in flight";
  respond(second, 7);
  ASSERT_EQ(apply(7), "b") << "read b must proceed, although no new entry was applied";
  respond(ask(), 7);
  EXPECT_EQ(apply(7), "c") << "read c must stay in next_ until its own request starts";
}

TEST_F(Member, UsesOnlyTheFirstResponseToItsOwnAttempts) {
  respond("unknown", 1);
  addRead('a');
  const base::Bytes first = ask();
  const base::Bytes second = reads.askAgain().value_or(base::Bytes());
  (void)reads.askAgain();
  respond("unknown", 1);
  respond({}, 1);
  EXPECT_EQ(apply(1), "") << "a response with an unknown or empty ID confirms nothing";
  respond(second, 7);
  respond(first, 9);
  EXPECT_EQ(apply(7), "a") << "read a must proceed: its second attempt returned index 7";
  EXPECT_EQ(apply(9), "") << "a second response must not release the read again";
}

}  // namespace
