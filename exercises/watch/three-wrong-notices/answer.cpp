// Three wrong progress notifications: your tests go here.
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

// Your turn.
