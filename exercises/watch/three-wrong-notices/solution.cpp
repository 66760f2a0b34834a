// Three wrong progress notifications: too early, too late, and before the start revision.
#include <gtest/gtest.h>

#include "watch/watched_test.hpp"

using watch::test::Watched;
const etcdserverpb::WatchRequest kProgress{etcdserverpb::WatchProgressRequest()};

TEST(Progress, IsSentOnRequest) {
  Watched store;
  store.watch({.key = "a"});
  store.put("b", "1");
  store.ask(kProgress);
  EXPECT_EQ(store.read(), "-1 at 2; ");
}

TEST(Progress, ComesAfterEarlierEvents) {
  Watched store({.room = 100});
  store.watch({.key = "a"});
  store.put("a", "1");
  store.put("a", "2");
  store.ask(kProgress);
  EXPECT_EQ(store.read(), "0: a=1@2; ");
}

TEST(Progress, ComesBeforeLaterEvents) {
  Watched store;
  store.watch({.key = "a", .progressNotify = true});
  store.put("a", "1");
  store.watchable.notifyProgress(store.kv);
  store.watchable.notifyProgress(store.kv);
  store.put("a", "2");
  EXPECT_EQ(store.read(), "0: a=1@2; 0 at 2; 0: a=2@3; ");
}

TEST(Progress, IsNotSentBeforeTheStartRevision) {
  Watched store;
  store.watch({.key = "a", .startRevision = 9});
  store.ask(kProgress);
  EXPECT_EQ(store.read(), "");
}
