// Tests the time of a lease's first checkpoint, which the manual lists as a difference
// from etcd. Other schedules are safe too, so this file does not count towards a mark.
#include <gtest/gtest.h>

#include "lease/leader_test.hpp"

namespace lease {
namespace {

constexpr Millis kOneSecond = 1000;
constexpr Millis kOneMinute = 60 * kOneSecond;

// Runs a round every second from the election at time 0, and grants a one-hour lease at
// `granted`. Returns the lease's age at its first checkpoint, or -1 if none comes.
Millis ageAtFirstCheckpoint(Millis granted) {
  test::Leader leader;
  for (Millis now = 0; now < granted + 30 * kOneMinute; now += kOneSecond) {
    if (now == granted) leader.commit(pb::LeaseGrantRequest{.ttl = 3600, .id = 7});
    if (leader.at(now).starts_with("7 has")) return now - granted;
  }
  return -1;
}

TEST(FirstCheckpoint, ComesFiveToTenMinutesAfterTheGrant) {
  EXPECT_EQ(ageAtFirstCheckpoint(5 * kOneMinute), 5 * kOneMinute);
  EXPECT_EQ(ageAtFirstCheckpoint(kOneSecond), 10 * kOneMinute - kOneSecond)
      << "the lease is one second too young for the checkpoint of minute 5";
  for (Millis granted = 0; granted < 11 * kOneMinute; granted += 13 * kOneSecond) {
    const Millis age = ageAtFirstCheckpoint(granted);
    EXPECT_GE(age, 5 * kOneMinute) << "granted at " << granted << " ms";
    EXPECT_LT(age, 10 * kOneMinute) << "granted at " << granted << " ms";
  }
}

}  // namespace
}  // namespace lease
