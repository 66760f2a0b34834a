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
#include <random>
#include <vector>

namespace {

// INV-SERVER-3
TEST(Reads, ProceedExactlyWhenTheyMayInRandomHistories) {
  std::mt19937 random(1);
  for (int round = 0; round < 300; ++round) {
    server::Reads reads(2);
    std::vector<int> calls;            // how often each read was called
    std::vector<raft::Index> indexes;  // the read index of each confirmed read
    // Each request's ID, and the number of reads that began before its first attempt.
    std::vector<std::pair<base::Bytes, std::size_t>> requests = {{"", 0}, {"unknown", 0}};
    raft::Index applied = 0;
    std::string history;
    for (int step = 0; step < 50 && requests.size() < reads.kMostQuestions; ++step) {
      const auto action = random() % 5;
      if (action == 0) {
        history += "read " + std::to_string(calls.size()) + "; ";
        reads.add([&calls, i = calls.size()] { ++calls[i]; });
        calls.push_back(0);
      } else if (action == 1 && indexes.size() < calls.size()) {
        const bool isRetry = indexes.size() < requests.back().second;
        history +=
            (isRetry ? "retry #" : "ask #") + std::to_string(requests.size()) + "; ";
        const auto id = isRetry ? reads.askAgain() : reads.ask();
        ASSERT_TRUE(id) << history << "exactly the confirmed reads must leave the queues";
        requests.emplace_back(*id, isRetry ? requests.back().second : calls.size());
      } else if (action == 2 || action == 3) {
        const std::size_t n = random() % requests.size();
        const raft::Index index = applied / 2 + random() % 6;
        history += "#" + std::to_string(n) + " returns " + std::to_string(index) + "; ";
        reads.confirm({.index = index, .requestCtx = requests[n].first});
        indexes.resize(std::max(indexes.size(), requests[n].second), index);
      } else if (action == 4) {
        if (random() % 4 == 0) applied += 1 + random() % 4;
        history += "apply " + std::to_string(applied) + "; ";
        reads.apply(applied);
        for (std::size_t i = 0; i < calls.size(); ++i) {
          ASSERT_EQ(calls[i], i < indexes.size() && indexes[i] <= applied ? 1 : 0)
              << history << "read " << i
              << " must proceed once, when the index of its batch's first response is "
                 "applied";
        }
      }
    }
  }
}

}  // namespace
