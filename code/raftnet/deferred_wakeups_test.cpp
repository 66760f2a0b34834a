// Tests when deferred wake-ups happen, and that a Batcher gets a whole batch through
// them.
#include "raftnet/deferred_wakeups.hpp"

#include <gtest/gtest.h>

#include <string>

#include "csp/channel.hpp"
#include "raftnet/batcher.hpp"

namespace raftnet {
namespace {

using namespace std::chrono_literals;

struct Wakeups : testing::Test {
  void wake(char name) {
    DeferredWakeups::wakeSoon([this, name] { woken += name; });
  }

  std::string woken;
};

TEST_F(Wakeups, HappenOnceAndInOrderAtTheEndOfTheScope) {
  {
    const DeferredWakeups deferred;
    wake('a');
    wake('b');
    EXPECT_EQ(woken, "");
  }
  EXPECT_EQ(woken, "ab");
  wake('c');
  EXPECT_EQ(woken, "abc");
}

TEST_F(Wakeups, AreFlushedEarlyOnlyIfTheyAreOverdue) {
  for (const csp::Duration maxDelay : {csp::Duration(1h), csp::Duration(0s)}) {
    woken.clear();
    DeferredWakeups deferred(maxDelay);
    wake('a');
    deferred.flushIfOverdue();
    EXPECT_EQ(woken, maxDelay == 0s ? "a" : "");
    deferred.flush();
    EXPECT_EQ(woken, "a");
  }
}

TEST_F(Wakeups, BelongToTheInnermostScopeOfTheirOwnThread) {
  const DeferredWakeups outer;
  wake('a');
  csp::Thread([this] { wake('b'); }).join();
  {
    const DeferredWakeups inner;
    wake('c');
  }
  wake('d');
  EXPECT_EQ(woken, "bc");
}

// A worker that is not asleep yet needs no wake-up, so the test may need several rounds.
TEST_F(Wakeups, KeepAWorkerAsleepUntilItsBatchIsComplete) {
  const auto sizes = csp::Channel<std::size_t>::make(3);
  Batcher<std::string> batcher(1, 100, SIZE_MAX,
                               [&](auto jobs) { sizes.send(jobs.size()); });
  std::size_t first = 0;
  for (int round = 0; round < 100 && first < 3; ++round) {
    {
      const DeferredWakeups deferred;
      for (int i = 0; i < 3; ++i) {
        std::this_thread::sleep_for(5ms);
        batcher.add("job");
      }
    }
    first = *sizes.recv();
    for (std::size_t served = first; served < 3;) served += *sizes.recv();
  }
  EXPECT_EQ(first, 3U);
}

}  // namespace
}  // namespace raftnet
