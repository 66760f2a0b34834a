// Which queues get workers when other queues keep theirs.
#include "raftnet/worker_pool.hpp"

#include <gtest/gtest.h>

#include <list>
#include <string>

#include "csp/select.hpp"
#include "raftnet/batcher.hpp"

namespace raftnet {
namespace {

// A queue whose jobs block until the test finishes them.
class BlockingQueue {
 public:
  BlockingQueue(const std::shared_ptr<WorkerPool>& pool, WorkClass workClass, int jobs,
                std::size_t maxWorkers = 100)
      : batcher_(pool, {workClass, maxWorkers}, [this](const auto&) {
          started_.send({});
          (void)finished_.recv();
        }) {
    add(jobs);
  }
  ~BlockingQueue() { finished_.close(); }

  void add(int jobs) {
    for (int i = 0; i < jobs; ++i) batcher_.add("job");
  }
  void finishOne() { finished_.send({}); }

  // Returns whether exactly `count` further jobs start.
  bool starts(int count) {
    const auto startsWithin = [this](std::chrono::milliseconds time) {
      return csp::select(csp::recv(started_, [] { return true; }),
                         csp::recv(csp::after(time), [] { return false; }));
    };
    for (int i = 0; i < count; ++i) {
      if (!startsWithin(std::chrono::seconds(30))) return false;
    }
    return !startsWithin(std::chrono::milliseconds(20));
  }

 private:
  const csp::Channel<csp::Unit> started_ = csp::Channel<csp::Unit>::make(1000);
  const csp::Channel<csp::Unit> finished_ = csp::Channel<csp::Unit>::make(1000);
  Batcher<std::string> batcher_;
};

TEST(WorkerPool, EachClassKeepsItsWorkersWhileTheOthersAreBlocked) {
  const auto pool = std::make_shared<WorkerPool>(PoolLimits{1, 2, 3});
  for (int round = 0; round < 2; ++round) {
    BlockingQueue backups(pool, WorkClass::Slow, 50);
    EXPECT_TRUE(backups.starts(4));
    BlockingQueue writes(pool, WorkClass::Consensus, 50);
    EXPECT_TRUE(writes.starts(3));
    BlockingQueue reads(pool, WorkClass::Short, 50);
    EXPECT_TRUE(reads.starts(2));
    EXPECT_EQ(pool->threads(), 9U);
  }
}

TEST(WorkerPool, EveryQueueGetsOneWorkerAndThenTheNextSharedOne) {
  const auto pool = std::make_shared<WorkerPool>(PoolLimits{.maxSlowWorkers = 1});
  BlockingQueue backups(pool, WorkClass::Slow, 2);
  ASSERT_TRUE(backups.starts(2));
  BlockingQueue changes(pool, WorkClass::Slow, 2);
  EXPECT_TRUE(changes.starts(1));
  backups.add(5);
  backups.finishOne();
  EXPECT_TRUE(changes.starts(1));
  EXPECT_TRUE(backups.starts(0));
  changes.finishOne();
  EXPECT_TRUE(backups.starts(1));
}

// Each queue's own worker stays busy, so further jobs need the one shared worker.
TEST(WorkerPool, AQueueGetsTheFreedSharedWorkerEachTimeItIsBlocked) {
  const auto pool = std::make_shared<WorkerPool>(PoolLimits{.maxSlowWorkers = 1});
  BlockingQueue backups(pool, WorkClass::Slow, 2);
  ASSERT_TRUE(backups.starts(2));
  BlockingQueue changes(pool, WorkClass::Slow, 1);
  ASSERT_TRUE(changes.starts(1));
  const auto handOver = [](BlockingQueue& from, BlockingQueue& to) {
    to.add(1);
    EXPECT_TRUE(to.starts(0));
    from.finishOne();
    return to.starts(1);
  };
  for (int round = 0; round < 2; ++round) {
    ASSERT_TRUE(handOver(backups, changes)) << round;
    ASSERT_TRUE(handOver(changes, backups)) << round;
  }
}

TEST(WorkerPool, AQueueStaysWithinItsOwnLimit) {
  const auto pool = std::make_shared<WorkerPool>();
  BlockingQueue queue(pool, WorkClass::Slow, 10, 2);
  EXPECT_TRUE(queue.starts(2));
  queue.finishOne();
  EXPECT_TRUE(queue.starts(1));
}

TEST(WorkerPool, QueuesThatAreUsedInTurnShareOneThread) {
  const auto pool = std::make_shared<WorkerPool>();
  EXPECT_EQ(pool->threads(), 0U);
  for (int i = 0; i < 20; ++i) BlockingQueue(pool, WorkClass::Slow, 1);
  EXPECT_EQ(pool->threads(), 1U);
}

TEST(WorkerPool, ServesEveryJobOnceUnderContention) {
  const auto pool = std::make_shared<WorkerPool>(PoolLimits{1, 1, 1});
  csp::Atomic<std::size_t> served = 0;
  std::list<csp::Thread> producers;
  for (std::size_t i = 0; i < 6; ++i) {
    producers.emplace_back([&, i] {
      Batcher<std::string> queue(pool, {static_cast<WorkClass>(i % 3), 3, i, 5},
                                 [&](const auto& jobs) { served += jobs.size(); });
      for (int job = 0; job < 2000; ++job) queue.add("j");
    });
  }
  for (csp::Thread& producer : producers) producer.join();
  EXPECT_EQ(served, 12'000U);
  EXPECT_LE(pool->threads(), 9U);
}

}  // namespace
}  // namespace raftnet
