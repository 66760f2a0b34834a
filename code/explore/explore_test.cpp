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
#include "explore/schedule.hpp"
#if STAGE >= RUN_LOOP
#include "explore/pct.hpp"
#endif
#include "explore/scheduler.hpp"
#include "explore/test.hpp"
#include "explore/traced_replay.hpp"

namespace {

using csp::Atomic;
using csp::Mutex;
using explore::SearchResult;

void addOneEach() {
  Atomic<int> sum = 0;
  const auto add = [&] { sum.store(sum.load() + 1); };
  csp::Thread other(add);
  add();
  other.join();
  RAFT_CHECK(sum.load() == 2, "no update is lost");
}

TEST(Explore, FindsTheScheduleThatLosesAnUpdate) {
  const SearchResult result = explore::explore(&addOneEach);
  EXPECT_EQ(result.failure, "no update is lost");
  EXPECT_EQ(result.preemptions, 1);
  EXPECT_EQ(explore::replay(&addOneEach, result.schedule).failure, result.failure);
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
  const SearchResult result = explore::explore(&addOneEach, {.preemptions = 0});
  EXPECT_EQ(result.failure, "");
  EXPECT_TRUE(result.isComplete);
}

TEST(Explore, NamesTheBlockedThreadsOfADeadlock) {
  const SearchResult result = explore::explore([] {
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
  EXPECT_EQ(result.failure,
            "deadlock: main waits for a mutex, thread 1 waits for a mutex");
}

TEST(Explore, FindsALostWakeUp) {
  const SearchResult result = explore::explore([] {
    Mutex mutex;
    csp::Condition changed;
    csp::Thread other([&] { changed.notify_one(); });
    std::unique_lock lock(mutex);
    changed.wait(lock);  // no predicate, so an earlier notification is lost
    lock.unlock();
    other.join();
  });
  EXPECT_EQ(result.failure, "deadlock: main waits for a condition");
}

TEST(Explore, DetectsAUseAfterFree) {
  const SearchResult result = explore::explore([] {
    auto* const flag = new Atomic<int>(0);
    csp::Thread other([=] {
      flag->exchange(1);
      flag->notify_one();
    });
    flag->wait(0);
    delete flag;  // the other thread may not have notified yet
    other.join();
  });
  EXPECT_EQ(result.failure, "use after free of a shared object");
}

TEST(Explore, ReportsEndlessPollingAsALivelock) {
  const SearchResult result = explore::explore([] {
    const Atomic<int> never = 0;
    while (never.load() == 0) csp::yield();
  });
  EXPECT_EQ(result.failure, "livelock: threads poll without progress");
}

TEST(Explore, ReportsACrashAsAFailure) {
  const SearchResult result = explore::explore([] {
    Atomic<int*> pointer = nullptr;
    int value = 1;
    csp::Thread other([&] { pointer.store(&value); });
    *const_cast<volatile int*>(pointer.load()) = 2;
    other.join();
  });
  EXPECT_EQ(result.failure, "the program crashes");
}

TEST(Explore, MayAdvanceTheClockAtAnyPoint) {
  const SearchResult result = explore::explore([] {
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
  EXPECT_EQ(result.failure, "time stands still");
  EXPECT_EQ(result.preemptions, 2);  // one runs the sleeper, one advances the clock
}
#if STAGE >= RUN_LOOP

TEST(Explore, RandomSchedulesFindTheLostUpdate) {
  const SearchResult result = explore::sample(&addOneEach, 1, 1000);
  EXPECT_EQ(result.failure, "no update is lost");
  EXPECT_EQ(explore::replay(&addOneEach, result.schedule).failure, result.failure);
  EXPECT_EQ(explore::sample(&addOneEach, 1, 1000).schedule, result.schedule);
}
#endif

// A reference search that tries every schedule within the bound, without pruning.
class ReferenceSearch final : public explore::Chooser {
 public:
  explicit ReferenceSearch(int preemptions) : preemptions_(preemptions) {
    path_.reserve(10'000);
  }

  int choose(const explore::Decision& decision) override {
    if (depth_ == path_.size())
      path_.push_back({.choices = decision.ways, .free = decision.expected});
    return path_[depth_++].choice;
  }

  bool next() {
    depth_ = 0;
    while (!path_.empty()) {
      ++path_.back().choice;
      int spent = 0;
      for (const Step& step : path_) spent += step.choice >= step.free ? 1 : 0;
      if (path_.back().choice < path_.back().choices && spent <= preemptions_)
        return true;
      path_.pop_back();
    }
    return false;
  }

 private:
  struct Step {
    int choices;
    int free;
    int choice = 0;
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
    ReferenceSearch reference(preemptions);
    do {
      ASSERT_EQ(explore::scheduler().run(&threeWriters, reference), explore::End::Done);
      all.insert(outcome);
    } while (reference.next());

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
  const SearchResult result = explore::explore([] {
    const int first = static_cast<int>(csp::roll(2));
    const int second = static_cast<int>(csp::roll(2));
    RAFT_CHECK(first + second < 2, "not both");
  });
  EXPECT_EQ(result.failure, "not both");
}

TEST(Explore, RecoversFromAProgramWithTooManyThreads) {
  const SearchResult many = explore::explore([] {
    std::vector<csp::Thread> threads;
    for (int i = 0; i < 8; ++i) threads.emplace_back([] {});
    for (csp::Thread& each : threads) each.join();
  });
  EXPECT_EQ(many.failure, "a program may have at most eight threads");
  EXPECT_EQ(explore::explore([] { csp::Thread([] {}).join(); }).failure, "");
}

TEST(Explore, PollingWithProgressIsNotALivelock) {
  const SearchResult result = explore::explore([] {
    Atomic<int> turn = 0;
    for (int i = 0; i < 70; ++i) {
      (void)csp::soon([] { return false; });
      turn.store(i);
    }
  });
  EXPECT_EQ(result.failure, "");
}

TEST(Schedule, IsEncodedAndDecoded) {
  EXPECT_EQ(explore::encodeSchedule({}), "0");
  EXPECT_EQ(explore::encodeSchedule({0, 0, 1, 2, 0, 1, 0}), "2ab1a");
  EXPECT_EQ(explore::decodeSchedule("2ab1a"), (std::vector<int>{0, 0, 1, 2, 0, 1}));
  EXPECT_EQ(explore::decodeSchedule("2A"), std::nullopt);
}

TEST(TracedReplay, RecordsEachStepOfASchedule) {
  const auto program = [] {
    const auto letters = csp::Channel<int>::make(0, "letters");
    explore::Thread sender("sender", [&] { letters.send(7); });
    letters.recv();
  };
  explore::TracedReplay traced("A letter", "0");
  ASSERT_EQ(explore::scheduler().run(program, traced), explore::End::Done);
  EXPECT_EQ(traced.json(), R"({"title":"A letter",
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
  EXPECT_NONFATAL_FAILURE(explore::test::checkSchedules(&expectTheSum),
                          "an update is lost");
}

TEST(Explored, SoonReturnsWhetherTheConditionBecameTrue) {
  explore::test::checkSchedules([] {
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
