// Tests when a sleeping thread polls first.
#include "csp/poll_policy.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace csp {
namespace {

using namespace std::chrono_literals;

class Polls : public testing::Test {
 protected:
  // Starts `count` sleeps, one in every `gap`, and returns how many of them have polled.
  int sleep(int count, std::chrono::microseconds gap = 200us) {
    int polls = 0;
    for (int i = 0; i < count; ++i) {
      now += gap;
      if (!policy.begin(now)) continue;
      ++polls;
      policy.end(now, now + PollPolicy::kMaxPollTime);
    }
    return polls;
  }
  void pollLate(std::chrono::milliseconds duration) {
    ASSERT_TRUE(policy.begin(now));
    policy.end(now, now + duration);
    now += duration;
  }

  PollPolicy policy;
  PollPolicy::TimePoint now;
};

TEST_F(Polls, NeverHappenOnAnIdleMember) {
  for (int heartbeat = 0; heartbeat < 100; ++heartbeat) {
    EXPECT_EQ(sleep(1, 100ms) + sleep(40, 20us), 0);
  }
}

TEST_F(Polls, BeginWhenTheProcessIsBusyAndEndAtTheFirstGap) {
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(sleep(1, 4ms) + sleep(PollPolicy::kMinBusySleeps - 1), 0);
    EXPECT_EQ(sleep(50), 50);
  }
}

TEST_F(Polls, AreLimitedToOneThread) {
  sleep(PollPolicy::kMinBusySleeps);
  ASSERT_TRUE(policy.begin(now));
  EXPECT_FALSE(policy.begin(now));
  policy.end(now, now);
  EXPECT_TRUE(policy.begin(now));
}

TEST_F(Polls, PauseAfterAPollHasLostItsCore) {
  sleep(PollPolicy::kMinBusySleeps);
  pollLate(2ms);
  EXPECT_EQ(sleep(199), 0);
  EXPECT_EQ(sleep(1), 1) << "40 ms have passed";
  pollLate(1h);
  EXPECT_EQ(sleep(1999, 1ms), 0);
  EXPECT_EQ(sleep(1, 1ms), 1) << "a suspended process pauses for only two seconds";
}

}  // namespace
}  // namespace csp
