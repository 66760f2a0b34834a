// The failure that passes on replay: a reported schedule must repeat its run.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/check.hpp"
#include "csp/machine.hpp"
#include "explore/explore.hpp"
#include "explore/schedule.hpp"

namespace {

// Fails only if the writer starts between two reads and is preempted between its writes.
void readsAnIntermediateValue() {
  csp::Atomic<int> value = 0;
  csp::Thread writer([&] {
    value.store(1);
    value.store(2);
  });
  const int first = value.load();
  const int second = value.load();
  writer.join();
  RAFT_CHECK(first != 0 || second != 1, "the reader never sees 0 and then 1");
}

// INV-EVERY_ORDER-1
TEST(ReplayedSchedule, FailsAsInTheSearch) {
  const explore::SearchResult found = explore::explore(&readsAnIntermediateValue);
  ASSERT_EQ(found.preemptions, 2) << "the search finds this failure with two preemptions";
  EXPECT_EQ(explore::replay(&readsAnIntermediateValue, found.schedule).failure,
            "the reader never sees 0 and then 1")
      << "the search reported the schedule " << found.schedule;
}

// INV-EVERY_ORDER-1
TEST(ReplayedSchedule, HasTheChoicesOfTheRun) {
  const std::vector<std::vector<int>> runs = {{0, 0, 1}, {2}, {0, 1, 0, 0, 1}, {0, 2, 1}};
  for (const std::vector<int>& choices : runs) {
    const std::string schedule = explore::encodeSchedule(choices);
    EXPECT_EQ(explore::decodeSchedule(schedule), choices)
        << "the string was " << schedule;
  }
}

TEST(ReplayedSchedule, KeepsItsFormat) {
  EXPECT_EQ(explore::encodeSchedule({0, 0, 1, 0, 0, 0, 2}), "2a3b")
      << "the string must have the format that explore/schedule.hpp describes";
}

}  // namespace
