// Tests of the explorer itself: it finds the schedule that breaks a faulty program,
// replays that schedule, and prunes no schedule that has a different outcome.
#include "explore/explore.hpp"

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <mutex>
#include <set>
#include <vector>

#include "base/check.hpp"
#include "csp/channel.hpp"
#include "csp/machine.hpp"
#include "csp/wait_until.hpp"
#include "explore/depth_first.hpp"
#include "explore/order.hpp"
#if STAGE >= RUN_LOOP
#include "explore/pct.hpp"
#endif
#include "explore/retold.hpp"
#include "explore/scheduler.hpp"
#include "explore/test.hpp"

namespace {

using csp::Atomic;
using csp::Mutex;
using explore::Verdict;

void addOneEach() {
  Atomic<int> sum = 0;
  const auto add = [&] { sum.store(sum.load() + 1); };
  csp::Thread other(add);
  add();
  other.join();
  RAFT_CHECK(sum.load() == 2, "no update is lost");
}

TEST(Explore, FindsTheScheduleThatLosesAnUpdate) {
  const Verdict verdict = explore::explore(&addOneEach);
  EXPECT_EQ(verdict.failure, "no update is lost");
  EXPECT_EQ(verdict.preemptions, 1);
  EXPECT_EQ(explore::replay(&addOneEach, verdict.order).failure, verdict.failure);
  EXPECT_EQ(explore::replay(&addOneEach, "0").failure, "");
}

TEST(Explore, InterceptsTheOperatorsAndWeakCasOfAnAtomic) {
  const auto addOneEach = [] {
    Atomic<int> sum = 0;
    csp::Thread other([&] { sum = sum + 1; });
    int seen = sum;
    while (!sum.compare_exchange_weak(seen, seen + 1)) {
    }
    other.join();
    RAFT_CHECK(sum.fetch_sub(2) == 2, "no update is lost");
  };
  EXPECT_EQ(explore::explore(addOneEach).failure, "no update is lost");
}

TEST(Explore, ABoundOfZeroNeverInterruptsAThread) {
  const Verdict verdict = explore::explore(&addOneEach, {.preemptions = 0});
  EXPECT_EQ(verdict.failure, "");
  EXPECT_TRUE(verdict.isWhole);
}

TEST(Explore, NamesTheBlockedThreadsOfADeadlock) {
  const Verdict verdict = explore::explore([] {
    Mutex left;
    Mutex right;
    csp::Thread other([&] {
      const std::lock_guard first(right);
      const std::lock_guard second(left);
    });
    {
      const std::lock_guard first(left);
      const std::lock_guard second(right);
    }
    other.join();
  });
  EXPECT_EQ(verdict.failure,
            "deadlock: main waits for a mutex, thread 1 waits for a mutex");
}

TEST(Explore, FindsALostWakeUp) {
  const Verdict verdict = explore::explore([] {
    Mutex mutex;
    csp::Condition changed;
    csp::Thread other([&] { changed.notify_one(); });
    std::unique_lock lock(mutex);
    changed.wait(lock);  // no predicate, so an earlier notification is lost
    lock.unlock();
    other.join();
  });
  EXPECT_EQ(verdict.failure, "deadlock: main waits for a condition");
}

TEST(Explore, DetectsAUseAfterFree) {
  const Verdict verdict = explore::explore([] {
    auto* const flag = new Atomic<int>(0);
    csp::Thread other([=] {
      flag->exchange(1);
      flag->notify_one();
    });
    flag->wait(0);
    delete flag;  // the other thread may not have notified yet
    other.join();
  });
  EXPECT_EQ(verdict.failure, "use after free of a shared object");
}

TEST(Explore, ReportsEndlessPollingAsALivelock) {
  const Verdict verdict = explore::explore([] {
    const Atomic<int> never = 0;
    while (never.load() == 0) csp::yield();
  });
  EXPECT_EQ(verdict.failure, "livelock: threads poll without progress");
}

TEST(Explore, ReportsACrashAsAFailure) {
  const Verdict verdict = explore::explore([] {
    Atomic<int*> place = nullptr;
    int value = 1;
    csp::Thread other([&] { place.store(&value); });
    *const_cast<volatile int*>(place.load()) = 2;
    other.join();
  });
  EXPECT_EQ(verdict.failure, "the program crashes");
}

TEST(Explore, MayAdvanceTheClockAtAnyPoint) {
  const Verdict verdict = explore::explore([] {
    const auto start = csp::Clock::now();
    Mutex mutex;
    csp::Condition never;
    csp::Thread sleeper([&] {
      std::unique_lock lock(mutex);
      never.wait_until(lock, start + std::chrono::seconds(1));
    });
    RAFT_CHECK(csp::Clock::now() == start, "time stands still");
    sleeper.join();
  });
  EXPECT_EQ(verdict.failure, "time stands still");
  EXPECT_EQ(verdict.preemptions, 2);  // one runs the sleeper, one advances the clock
}
#if STAGE >= RUN_LOOP

TEST(Explore, RandomSchedulesFindTheLostUpdate) {
  const Verdict verdict = explore::sample(&addOneEach, 1, 1000);
  EXPECT_EQ(verdict.failure, "no update is lost");
  EXPECT_EQ(explore::replay(&addOneEach, verdict.order).failure, verdict.failure);
  EXPECT_EQ(explore::sample(&addOneEach, 1, 1000).order, verdict.order);
}
#endif

// A reference search that tries every schedule within the bound, without pruning.
class EveryOrder final : public explore::Chooser {
 public:
  explicit EveryOrder(int preemptions) : preemptions_(preemptions) {
    path_.reserve(10'000);
  }

  int choose(const explore::Fork& fork) override {
    if (depth_ == path_.size())
      path_.push_back({.ways = fork.ways, .free = fork.expected});
    return path_[depth_++].way;
  }

  bool next() {
    depth_ = 0;
    while (!path_.empty()) {
      ++path_.back().way;
      int spent = 0;
      for (const Step& step : path_) spent += step.way >= step.free ? 1 : 0;
      if (path_.back().way < path_.back().ways && spent <= preemptions_) return true;
      path_.pop_back();
    }
    return false;
  }

 private:
  struct Step {
    int ways;
    int free;
    int way = 0;
  };

  int preemptions_;
  std::vector<Step> path_;
  std::size_t depth_ = 0;
};

// Three threads read and write two variables. `outcome` encodes their final values.
int outcome = 0;
void threeWriters() {
  Atomic<int> x = 0;
  Atomic<int> y = 0;
  csp::Thread second([&] { y.store(x.load() + 1); });
  csp::Thread third([&] { x.store(y.exchange(3) + 2); });
  x.fetch_add(4);
  y.fetch_add(x.load());
  second.join();
  third.join();
  outcome = x.load() * 100 + y.load();
}

TEST(Explore, PruningLosesNoOutcome) {
  for (int preemptions = 0; preemptions <= 2; ++preemptions) {
    std::set<int> all;
    EveryOrder every(preemptions);
    do {
      ASSERT_EQ(explore::scheduler().run(&threeWriters, every), explore::End::Done);
      all.insert(outcome);
    } while (every.next());

    std::set<int> found;
    explore::DepthFirst pruned(preemptions);
    do {
      if (explore::scheduler().run(&threeWriters, pruned) == explore::End::Done)
        found.insert(outcome);
    } while (pruned.next());
    EXPECT_EQ(found, all) << preemptions;
    EXPECT_GT(all.size(), preemptions == 0 ? 1u : 3u);
  }
}

TEST(Explore, TriesEveryResultOfARandomChoice) {
  const Verdict verdict = explore::explore([] {
    const int first = static_cast<int>(csp::roll(2));
    const int second = static_cast<int>(csp::roll(2));
    RAFT_CHECK(first + second < 2, "not both");
  });
  EXPECT_EQ(verdict.failure, "not both");
}

TEST(Explore, RecoversFromAProgramWithTooManyThreads) {
  const Verdict many = explore::explore([] {
    std::vector<csp::Thread> threads;
    for (int i = 0; i < 8; ++i) threads.emplace_back([] {});
    for (csp::Thread& each : threads) each.join();
  });
  EXPECT_EQ(many.failure, "a program may have at most eight threads");
  EXPECT_EQ(explore::explore([] { csp::Thread([] {}).join(); }).failure, "");
}

TEST(Explore, PollingWithProgressIsNotALivelock) {
  const Verdict verdict = explore::explore([] {
    Atomic<int> turn = 0;
    for (int i = 0; i < 70; ++i) {
      (void)csp::soon([] { return false; });
      turn.store(i);
    }
  });
  EXPECT_EQ(verdict.failure, "");
}

TEST(Order, IsEncodedAndDecoded) {
  EXPECT_EQ(explore::orderOf({}), "0");
  EXPECT_EQ(explore::orderOf({0, 0, 1, 2, 0, 1, 0}), "2ab1a");
  EXPECT_EQ(explore::waysOf("2ab1a"), (std::vector<int>{0, 0, 1, 2, 0, 1}));
  EXPECT_EQ(explore::waysOf("2A"), std::nullopt);
}

TEST(Retold, RecordsEachStepOfASchedule) {
  const auto program = [] {
    const auto letters = csp::Channel<int>::make(0, "letters");
    explore::Thread sender("sender", [&] { letters.send(7); });
    letters.recv();
  };
  explore::Retold retold("A letter", "0");
  ASSERT_EQ(explore::scheduler().run(program, retold), explore::End::Done);
  EXPECT_EQ(retold.json(), R"({"title":"A letter",
"lanes":[{"id":"main","label":"main"},{"id":"sender","label":"sender"}],
"channels":[],
"events":[
{"seq":1,"kind":"park","lane":"main","channel":"letters"},
{"seq":2,"kind":"handoff","lane":"sender","to":"main","channel":"letters","text":"7"},
{"seq":3,"kind":"wake","lane":"main","channel":"letters"}
]})");
}

void expectTheSum() {
  Atomic<int> sum = 0;
  const auto add = [&] { sum.store(sum.load() + 1); };
  explore::Thread other("other", add);
  add();
  other.join();
  EXPECT_EQ(sum.load(), 2) << "an update is lost";
}

TEST(Explored, ReportsAnExpectationThatFailsInOneSchedule) {
  EXPECT_NONFATAL_FAILURE(explore::test::everyOrder(&expectTheSum), "an update is lost");
}

TEST(Explored, SoonReturnsWhetherTheConditionBecameTrue) {
  explore::test::everyOrder([] {
    const auto letters = csp::Channel<int>::make();
    bool isSent = false;
    explore::Thread sender("sender", [&] {
      letters.send(1);
      isSent = true;
    });
    EXPECT_FALSE(csp::soon([&] { return isSent; }))
        << "no thread has received the value yet";
    letters.recv();
    EXPECT_TRUE(csp::soon([&] { return isSent; }));
  });
}

}  // namespace
