// The limits on the memory of slow watchers, and on the work under the caller's lock.
#include <gtest/gtest.h>

#include <map>
#include <tuple>

#include "watch/watched_test.hpp"

namespace watch {
namespace {

using test::Watched;

// Streams 1 to 20 watch the key "a". Their outboxes may hold 1,000 bytes together.
struct ManyStreams {
  ManyStreams() {
    for (StreamId id = 1; id <= 20; ++id) {
      watchable.open(id);
      watchable.ask(kv, id, {pb::WatchCreateRequest{.key = "a"}});
      std::ignore = read(id);
    }
  }
  void put() {
    kv.put("a", "v");
    watchable.notify(kv);
  }
  std::string read(StreamId id) { return test::wordsOf(watchable.take(kv, id)); }

  mvcc::Store kv;
  WatchableStore watchable{1000};
};

TEST(SlowStreams, ShareOneLimitLoseNothingAndRecoverTwice) {
  ManyStreams streams;
  for (int round = 0; round < 2; ++round) {
    std::string all = "0:";
    for (int i = 0; i < 30; ++i) {
      streams.put();
      const std::string event = base::text(" a=v@", streams.kv.currentRev());
      ASSERT_EQ(streams.read(20), "0:" + event + "; ")
          << "a client that reads must keep receiving events";
      all += event;
    }
    EXPECT_GE(streams.watchable.queuedEventBytes(), 1000U);
    EXPECT_LT(streams.watchable.queuedEventBytes(), 1200U);
    for (StreamId id = 1; id < 20; ++id) EXPECT_EQ(streams.read(id), all + "; ");
    EXPECT_EQ(streams.watchable.queuedEventBytes(), 0U);
    EXPECT_EQ(streams.watchable.census().unsynced, 0U);
  }
}

TEST(SlowStreams, ReleaseTheirShareWhenTheyAreClosed) {
  ManyStreams streams;
  streams.put();
  for (StreamId id = 1; id < 20; ++id) streams.watchable.close(id);
  EXPECT_EQ(streams.read(20), "0: a=v@2; ");
  streams.put();
  EXPECT_EQ(streams.watchable.census().unsynced, 0U);
}

void putKeys(Watched& store, int count) {
  store.kv.together([&] {
    for (int i = 0; i < count; ++i) store.kv.put(base::text("k", i), "v");
  });
  store.watchable.notify(store.kv);
}

TEST(LargeRevision, IsBuiltOutsideTheCallAndSurvivesACompaction) {
  Watched store;
  putKeys(store, 1001);
  store.watch({.key = "k", .rangeEnd = "l", .prevKv = true});
  store.watch({.key = "unrelated"});
  store.erase({"k", "l"});
  EXPECT_EQ(store.watchable.queuedEventBytes(), 0U);
  EXPECT_EQ(store.watchable.census().unsynced, 1U);
  store.ask({pb::WatchProgressRequest()});
  Slice slice = store.watchable.takeSlice(store.kv, 1);
  EXPECT_TRUE(slice.responses.empty());
  store.put("k", "later");
  ASSERT_FALSE(store.kv.compact(4));
  slice.large.value().readInto(slice.responses);
  ASSERT_EQ(slice.responses.size(), 1U);
  EXPECT_EQ(slice.responses[0].header.revision, 3);
  EXPECT_EQ(slice.responses[0].events.size(), 1001U);
  EXPECT_EQ(slice.responses[0].events.back().prevKv.value().value, "v");
  EXPECT_EQ(store.read(), "0: k=later@4; -1 at 4; ");
}

TEST(LargeRevision, ReachesEveryWatcherOnceAndInOrder) {
  for (const std::size_t room : {1000U, 100'000'000U}) {
    Watched store({.room = room});
    store.put("k", "before");
    putKeys(store, 1200);
    store.put("k", "after");
    for (int i = 0; i < 60; ++i) {
      store.ask({pb::WatchCreateRequest{"k", i == 0 ? "k1" : "l", 2 + i % 3}});
    }
    std::map<std::int64_t, std::map<std::int64_t, int>> events;  // by watcher, revision
    while (store.watchable.isBehind(1)) {
      std::size_t taken = 0;
      for (const pb::WatchResponse& r : store.watchable.take(store.kv, 1)) {
        auto& seen = events[r.watchId];
        for (const pb::Event& event : r.events) {
          ASSERT_TRUE(seen.empty() || seen.rbegin()->first <= event.kv.modRevision);
          ++seen[event.kv.modRevision];
        }
        taken += r.events.size();
      }
      ASSERT_LT(taken, room == 1000 ? 1300U : 66'000U);
    }
    for (int i = 0; i < 60; ++i) {
      std::map<std::int64_t, int> expected = {{2, 1}, {3, i == 0 ? 1 : 1200}, {4, 1}};
      expected.erase(expected.begin(), expected.find(2 + i % 3));
      EXPECT_EQ(events[i], expected) << "watcher " << i;
    }
  }
}

TEST(LargeRevision, ForManyWatchersIsSplitOverSeveralSlices) {
  Watched store({.room = 100'000'000});
  for (int i = 0; i < 60; ++i) store.watch({.key = "k", .rangeEnd = "l"});
  putKeys(store, 1200);
  EXPECT_EQ(store.watchable.take(store.kv, 1).size(), 54U);  // 65,536 / 1,200
  EXPECT_EQ(store.watchable.take(store.kv, 1).size(), 6U);
}

TEST(CatchUp, IsLimitedByRecordsAndNotByRevisions) {
  Watched store;
  for (int i = 0; i < 3; ++i) putKeys(store, 600);
  store.watch({.key = "unrelated", .startRevision = 2});
  EXPECT_TRUE(store.watchable.isBehind(1));
  EXPECT_EQ(store.read(), "");
  EXPECT_FALSE(store.watchable.isBehind(1));
}

}  // namespace
}  // namespace watch
