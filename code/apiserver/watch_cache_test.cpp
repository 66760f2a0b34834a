#include "apiserver/watch_cache.hpp"

#include <gtest/gtest.h>

#include "apiserver/pods_test.hpp"

namespace apiserver::test {
namespace {

// INV-KUBERNETES-3
TEST(WatchCache, ListsOnceAndThenFollowsTheEvents) {
  Pods pods;
  for (const char* name : {"a", "b", "c"}) pods.put(name, "1");
  WatchCache cache(pods.storage, 2);
  EXPECT_EQ(cache.list(0).error(), Errc::NotFresh);
  pods.beforeCall(2, [&] { pods.put("a", "2"); });
  ASSERT_FALSE(cache.poll());
  EXPECT_EQ(wordsOf(cache.list(0)), "at 4: a=1@2 b=1@3 c=1@4");
  pods.erase("b");
  ASSERT_FALSE(cache.poll());
  EXPECT_EQ(wordsOf(cache.list(6)), "at 6: a=2@5 c=1@4")
      << "the cache must receive every event after the revision of its list";
  EXPECT_EQ(cache.find("a"), (Object{"a", "2", 5}));
  EXPECT_FALSE(cache.find("b"));
  EXPECT_EQ(pods.etcd.takeCalls(), "Range Range Watch ");
}

// INV-KUBERNETES-3
TEST(WatchCache, BecomesFreshThroughAProgressNotification) {
  Pods pods;
  pods.put("web", "1");
  WatchCache cache(pods.storage);
  ASSERT_FALSE(cache.poll());
  pods.putNode();
  pods.putNode();
  ASSERT_FALSE(cache.poll());
  EXPECT_EQ(pods.etcd.takeCalls(), "Range Watch ");

  const std::int64_t required = *pods.storage.currentRevision();
  EXPECT_EQ(cache.list(required).error(), Errc::NotFresh);
  ASSERT_FALSE(cache.poll());
  EXPECT_EQ(wordsOf(cache.list(required)), "at 4: web=1@2");
  EXPECT_EQ(pods.etcd.takeCalls(), "Range Progress ");
}

// INV-KUBERNETES-3
TEST(WatchCache, IsNotFreshWhileItsWatcherCatchesUp) {
  Pods pods({.room = 100});
  WatchCache cache(pods.storage);
  ASSERT_FALSE(cache.poll());
  for (const char* name : {"a", "b", "c", "d"}) pods.put(name, "1");
  pods.putNode();
  int polls = 0;
  for (; !cache.list(6) && polls < 10; ++polls) ASSERT_FALSE(cache.poll());
  EXPECT_GT(polls, 1);
  EXPECT_EQ(wordsOf(cache.list(6)), "at 6: a=1@2 b=1@3 c=1@4 d=1@5");
}

// INV-KUBERNETES-3
TEST(WatchCache, ListsAgainAfterItsWatcherIsCompacted) {
  Pods pods({.room = 100});
  pods.put("old", "1");
  WatchCache cache(pods.storage);
  ASSERT_FALSE(cache.poll());
  for (const char* data : {"1", "2"}) pods.put("web", data);
  pods.erase("old");
  pods.putNode();
  pods.compact(6);
  pods.etcd.nextError = base::Errc::DeadlineExceeded;
  EXPECT_EQ(cache.poll(), base::Errc::DeadlineExceeded);
  EXPECT_EQ(cache.list(0).error(), Errc::NotFresh);
  ASSERT_FALSE(cache.poll());
  EXPECT_EQ(wordsOf(cache.list(6)), "at 6: web=2@4");
}

// Restores a backup of revision 2 under a cache that has reached revision 4, writes once,
// and returns a consistent read from the cache.
std::string readAfterRestore(int bump) {
  Pods pods;
  pods.put("web", "backed-up");
  apply::State backup = pods.etcd.state();
  WatchCache cache(pods.storage);
  EXPECT_FALSE(cache.poll());
  for (const char* name : {"web", "db"}) pods.put(name, "lost");
  EXPECT_FALSE(cache.poll());

  // The effect of --bump-revision and --mark-compacted.
  for (int i = 0; i < bump; ++i) backup.kv.put("unrelated", "");
  if (bump > 0) {
    EXPECT_FALSE(backup.kv.compact(backup.kv.currentRev()));
  }
  pods.etcd.restore(backup);
  pods.put("web", "new");
  EXPECT_FALSE(cache.poll());
  return wordsOf(cache.list(*pods.storage.currentRevision()));
}

TEST(Restore, WithoutABumpLeavesTheCacheWrong) {
  EXPECT_EQ(readAfterRestore(0), "at 4: db=lost@4 web=lost@3");
}

// INV-KUBERNETES-3
TEST(Restore, WithABumpMakesTheCacheListAgain) {
  EXPECT_EQ(readAfterRestore(100), "at 103: web=new@103");
}

}  // namespace
}  // namespace apiserver::test
