// Deleted yesterday: the watcher's outbox is full when the key is deleted.
#include <gtest/gtest.h>

#include "watch/watched_test.hpp"

namespace {

// INV-WATCH-2
TEST(Watcher, IsCancelledIfItsEventsAreCompacted) {
  watch::test::Watched store({.room = 100});
  store.watch({.key = "a"});
  store.put("a", "1");
  store.erase({"a"});
  store.put("other", "");
  ASSERT_FALSE(store.kv.compact(4));
  EXPECT_EQ(store.read(), "0: a=1@2; 0 canceled before 4; ")
      << "the deletion was compacted, so the watcher must be cancelled";
  EXPECT_EQ(store.watch({.key = "other", .startRevision = 4}), "1 created; 1: other=@4; ")
      << "a watcher must be able to start at the revision of the compaction";
  EXPECT_EQ(store.watch({.key = "a", .startRevision = 3}),
            "2 created; 2 canceled before 4; ")
      << "a watcher that starts before the compaction must be cancelled too";
}

}  // namespace
