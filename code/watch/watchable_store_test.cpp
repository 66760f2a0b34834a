// Tests synced watchers, slow watchers, and watchers whose revision is compacted.
#include "watch/watchable_store.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <tuple>

#include "base/loop_limit_test.hpp"
#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "etcdserverpb/codec.hpp"
#include "watch/naive.hpp"
#include "watch/watched_test.hpp"

namespace watch {
namespace {

using test::kEnd;
using test::Watched;

TEST(Naive, AFullQueueSilentlyDropsEvents) {
  NaiveWatcher watcher(2);
  for (const std::int64_t revision : {2, 3, 4}) watcher.notify(revision);
  EXPECT_EQ(watcher.take(), (std::vector<std::int64_t>{2, 3}));
  watcher.notify(5);
  EXPECT_EQ(watcher.take(), std::vector<std::int64_t>{5});  // revision 4 was lost
}

// INV-WATCH-1
TEST(Watcher, ReceivesLaterChangesOfItsKeysUntilCanceled) {
  Watched store;
  store.put("a", "0");
  EXPECT_EQ(store.watch({.key = "a", .rangeEnd = "c"}), "0 created; ")
      << "a watcher without a start revision must not receive past events";
  store.put("a", "1");
  store.put("c", "2");
  store.put("b", "3");
  EXPECT_EQ(store.watchable.takeReady(), std::set<StreamId>{1});
  EXPECT_EQ(store.read(), "0: a=1@3 b=3@5; ")
      << "a watcher must receive each change in its key range once, and no others";
  store.erase({"a", kEnd});
  store.ask({pb::WatchCancelRequest{0}});
  store.put("a", "4");
  EXPECT_EQ(store.read(), "0: -a@6 -b@6; 0 canceled; ")
      << "a watcher must receive deletions, and nothing after it is canceled";
}

// INV-WATCH-1
TEST(Watcher, CanStartAtAPastOrFutureRevision) {
  Watched store;
  store.put("a", "1");
  store.put("a", "2");
  EXPECT_EQ(store.watch({.key = "a", .startRevision = 2}), "0 created; 0: a=1@2 a=2@3; ")
      << "a watcher must receive the history from its start revision on";
  EXPECT_EQ(store.watch({.key = "a", .startRevision = 5}), "1 created; ");
  store.put("a", "3");
  store.put("a", "4");
  EXPECT_EQ(store.read(), "0: a=3@4 a=4@5; 1: a=4@5; ")
      << "each watcher must receive each event once, and none before its start revision";
}

// INV-WATCH-1, INV-WATCH-4
TEST(Watcher, CatchesUpFromTheStoreEachTimeItFallsBehind) {
  Watched store({.room = 150});
  store.watch({.key = "a"});
  for (const char* value : {"1", "2", "3", "4", "5"}) store.put("a", value);
  EXPECT_EQ(store.watchable.census().unsynced, 1U)
      << "a watcher whose outbox is full must become unsynced";
  EXPECT_EQ(store.read(), "0: a=1@2 a=2@3; ");
  EXPECT_EQ(store.read(), "0: a=3@4 a=4@5; ")
      << "a watcher that fell behind must resume at the first revision that it missed";
  EXPECT_EQ(store.read(), "0: a=5@6; ");
  EXPECT_FALSE(store.watchable.isBehind(1));
  for (const char* value : {"6", "7", "8"}) store.put("a", value);
  EXPECT_EQ(store.read(), "0: a=6@7 a=7@8; ");
  EXPECT_EQ(store.read(), "0: a=8@9; ");
}

// INV-WATCH-2: etcd#17529.
TEST(Watcher, CompactedWatcherIsCanceledEvenIfItsOutboxIsFull) {
  Watched store({.room = 150});
  store.watch({.key = "a"});
  for (const char* value : {"1", "2", "3", "4"}) store.put("a", value);
  ASSERT_FALSE(store.kv.compact(5));
  EXPECT_EQ(store.read(), "0: a=1@2 a=2@3; 0 canceled before 5; ")
      << "a watcher whose missed events are compacted must be canceled, and told so";
  EXPECT_EQ(store.watchable.census().watchers, 0U);
}

// INV-WATCH-2: etcd#18089.
TEST(Watcher, ReceivesADeletionAtTheCompactionRevision) {
  Watched store;
  store.put("a", "1");
  store.erase({"a"});
  ASSERT_FALSE(store.kv.compact(3));
  EXPECT_EQ(store.watch({.key = "a", .startRevision = 3, .prevKv = true}),
            "0 created; 0: -a@3; ")
      << "a watch may start at the compaction revision, and must see a deletion there";
}

// INV-WATCH-1, INV-WATCH-2
TEST(Watcher, ResumesAfterASnapshotUnlessCompacted) {
  Watched store;
  store.watch({.key = "a"});
  for (const char* value : {"1", "2"}) store.kv.put("a", value);
  EXPECT_TRUE(store.watchable.notify(store.kv));
  EXPECT_EQ(store.read(), "0: a=1@2 a=2@3; ")
      << "a watcher must receive every revision that a snapshot skipped over";
  for (const char* value : {"3", "4"}) store.kv.put("a", value);
  ASSERT_FALSE(store.kv.compact(5));
  EXPECT_TRUE(store.watchable.notify(store.kv));
  EXPECT_EQ(store.read(), "0 canceled before 5; ");
}

TEST(Watcher, AppliesFiltersAndReturnsPreviousValues) {
  Watched store;
  store.watch({.key = "a", .filters = {pb::FilterType::NoPut}});
  store.watch({.key = "a", .filters = {pb::FilterType::NoDelete}, .prevKv = true});
  store.put("a", "1");
  store.put("a", "2");
  store.erase({"a"});
  store.put("a", "3");
  EXPECT_EQ(store.read(), "1: a=1@2 a=2@3(1) a=3@5; 0: -a@4; ");
}

TEST(Watcher, GetsALargeRevisionWholeOrInFragments) {
  Watched store({.room = 1, .fragment = 200});
  for (const char* key : {"a", "b", "c"}) store.put(key, "1");
  store.watch({.key = "a", .rangeEnd = kEnd});
  store.watch({.key = "a", .rangeEnd = kEnd, .fragment = true});
  store.erase({"a", kEnd});
  EXPECT_EQ(store.read(), "0: -a@5 -b@5 -c@5; ");
  EXPECT_EQ(store.read(), "1: -a@5 -b@5 ...; 1: -c@5; ");
}

TEST(Watcher, FillsEveryFragmentUpToTheLimit) {
  Watched store({.fragment = 200});  // two small events fit
  store.watch({.key = "a", .rangeEnd = kEnd, .fragment = true});
  const std::string oversized(300, 'v');
  store.put("a", oversized.c_str());
  for (const char* key : {"b", "c", "d", "e"}) store.put(key, "1");
  EXPECT_EQ(store.read(),
            "0: a=" + oversized + "@2 ...; 0: b=1@3 c=1@4 ...; 0: d=1@5 e=1@6; ");
  store.erase({"a", kEnd});
  EXPECT_EQ(store.read(), "0: -a@7 -b@7 ...; 0: -c@7 -d@7 ...; 0: -e@7; ");
}

TEST(Watcher, InvalidRequestsAreRejectedWithEtcdsMessages) {
  Watched store;
  EXPECT_EQ(store.watch({.key = "a", .watchId = 1}), "1 created; ");
  EXPECT_EQ(store.watch({.key = "a"}), "0 created; ");
  EXPECT_EQ(store.watch({.rangeEnd = kEnd}), "2 created; ");
  EXPECT_EQ(store.watch({.key = "a", .watchId = 2}),
            "-1 mvcc: duplicate watch ID provided on the WatchStream; ");
  EXPECT_EQ(store.watch({.key = "b", .rangeEnd = "b"}),
            "-1 mvcc: watcher range is empty; ");
  EXPECT_EQ(store.watch({.key = "a", .startRevision = -1}),
            "-1 etcdserver: mvcc: required revision has been compacted; ");
}

// INV-WATCH-4
TEST(Watcher, IsRejectedAtTheMemoryLimitForWatchers) {
  Watched store;
  const pb::WatchCreateRequest large{.key = std::string(kMostBytes / 16, 'k')};
  for (int i = 0; i < 7; ++i) store.watch(large);
  EXPECT_EQ(store.watch(large), "-1 etcdserver: too many requests; ");
  store.watchable.close(1);
  store.watchable.open(1);
  EXPECT_EQ(store.watch(large), "0 created; ");
}

// INV-WATCH-3: etcd#15220.
TEST(Progress, WaitsForUnsyncedWatchers) {
  Watched store({.room = 150});
  store.watch({.key = "a"});
  for (const char* value : {"1", "2", "3"}) store.put("a", value);
  store.ask({pb::WatchProgressRequest()});
  EXPECT_EQ(store.read(), "0: a=1@2 a=2@3; ")
      << "a progress notification must not overtake events that are still unsent";
  EXPECT_EQ(store.read(), "0: a=3@4; -1 at 4; ");
  EXPECT_EQ(store.read(), "");
  store.watch({.key = "a", .startRevision = 9});
  store.ask({pb::WatchProgressRequest()});
  EXPECT_EQ(store.read(), "");
}

// INV-WATCH-3
TEST(Progress, IsSentToIdleWatchersInOrderWithEvents) {
  Watched store;
  store.watch({.key = "a", .progressNotify = true});
  store.watch({.key = "a", .filters = {pb::FilterType::NoPut}});
  store.put("a", "1");
  store.watchable.notifyProgress(store.kv);
  store.put("b", "2");
  store.watchable.notifyProgress(store.kv);
  store.put("a", "3");
  EXPECT_EQ(store.read(), "0: a=1@2; 0 at 3; 0: a=3@4; ");
}

TEST(Filters, DecodeFromPackedAndUnpackedEncodings) {
  const pb::WatchCreateRequest both{
      .filters = {pb::FilterType::NoPut, pb::FilterType::NoDelete}};
  using namespace std::string_literals;
  EXPECT_EQ(pb::marshal(both), "\x2a\x02\x00\x01"s);
  for (const auto& bytes : {pb::marshal(both), "\x28\x00\x28\x01"s}) {
    EXPECT_EQ(pb::unmarshal<pb::WatchCreateRequest>(bytes)->filters, both.filters);
  }
  EXPECT_FALSE(pb::unmarshal<pb::WatchCreateRequest>("\x2a\x01\x80"));
}

// Checks that `r` continues without a gap after `seen`, the last revision that the client
// has received for the watcher of `key`. `keys` holds the key changed at each revision.
void expectNoGap(const pb::WatchResponse& r, const std::string& keys, char key,
                 std::int64_t& seen) {
  const auto next = [&] { return keys.find(key, static_cast<std::size_t>(seen) + 1); };
  for (const pb::Event& event : r.events) {
    ASSERT_EQ(static_cast<std::size_t>(event.kv.modRevision), next())
        << "a watcher must receive its key's revisions in order, without a gap or a "
           "repeat";
    seen = event.kv.modRevision;
  }
  if (r.created || r.canceled) return;
  ASSERT_GE(r.header.revision, seen);
  ASSERT_GT(next(), static_cast<std::size_t>(r.header.revision))
      << "a response must not report a revision whose events are still unsent";
  seen = r.header.revision;
}

// INV-WATCH-1, INV-WATCH-2, INV-WATCH-3
TEST(Watchers, HaveNoGapHoweverSlowlyTheyRead) {
  for (std::uint64_t seed = 1; seed <= base::rounds(40U); ++seed) {
    base::Random dice(seed);
    Watched store({.room = 1 + dice.below(900)});
    std::string keys = "--";
    std::map<std::int64_t, std::int64_t> seen;  // by watcher
    const auto keyOf = [](std::int64_t id) { return static_cast<char>('a' + id % 3); };
    const auto read = [&] {
      for (const pb::WatchResponse& r : store.watchable.take(store.kv, 1)) {
        for (auto& [id, its] : seen) {
          if (r.watchId == id || r.watchId == kAll) expectNoGap(r, keys, keyOf(id), its);
        }
        if (r.canceled) seen.erase(r.watchId);
      }
    };
    for (std::int64_t step = 1; step < 700; ++step) {
      keys += keyOf(dice.below(3));
      store.put(keys.substr(keys.size() - 1).c_str(), "");
      const std::int64_t past = std::max<std::int64_t>(1, step - dice.below(300));
      if (dice.below(50) == 0) {
        seen[step] = past;
        store.ask(
            {pb::WatchCreateRequest{{keyOf(step)}, "", past + 1, true, {}, false, step}});
      }
      if (dice.below(200) == 0) std::ignore = store.kv.compact(past);
      if (dice.below(20) == 0) store.ask({pb::WatchProgressRequest()});
      if (dice.below(5) == 0) store.watchable.notifyProgress(store.kv);
      if (dice.below(4) == 0) read();
    }
    base::LoopLimit limit("a watcher that keeps reading must catch up");
    for (read(); store.watchable.isBehind(1); ++limit) read();
    for (const auto& [id, its] : seen) {
      ASSERT_EQ(keys.find(keyOf(id), static_cast<std::size_t>(its) + 1), keys.npos)
          << seed;
    }
  }
}

#if STAGE >= PLANTED_BUGS
using namespace test;

// Catching up in a restored store that has no record of its current revision.

// An older etcd also removes a tombstone at the compaction revision. Here a key was put
// at revision 2 and deleted at revision 3, so the compaction at 3 left no record.
TEST(CatchUp, SyncsAWatcherAlthoughTheLastTombstoneIsMissing) {
  Watched store;
  store.kv = mvcc::Store(mvcc::Bucket(), 3);
  ASSERT_EQ(store.kv.currentRev(), 3);
  store.watchable.notify(store.kv);

  EXPECT_EQ(store.watch({.key = "a", .startRevision = 3}), "0 created; ");
  EXPECT_FALSE(store.watchable.isBehind(1));
  store.ask({pb::WatchProgressRequest{}});
  EXPECT_EQ(store.read(), "-1 at 3; ");
  store.put("a", "1");
  EXPECT_EQ(store.read(), "0: a=1@4; ");
}

TEST(Progress, IsNotSentToAStreamWithoutWatchers) {
  Watched store;
  store.ask({pb::WatchProgressRequest()});
  EXPECT_EQ(store.read(), "");
}

TEST(Progress, IsNotSentToAWatcherThatStartsInTheFuture) {
  Watched store;
  store.watch({.key = "a", .startRevision = 9, .progressNotify = true});
  for (int round = 0; round < 2; ++round) store.watchable.notifyProgress(store.kv);
  EXPECT_EQ(store.read(), "");
}

TEST(Progress, IsNotAddedToAFullOutbox) {
  Watched store({.room = 150});
  store.watch({.key = "a"});
  store.watch({.key = "idle", .progressNotify = true});
  for (const char* value : {"1", "2"}) store.put("a", value);
  for (int round = 0; round < 2; ++round) store.watchable.notifyProgress(store.kv);
  EXPECT_EQ(store.read(), "0: a=1@2 a=2@3; ");
}

TEST(Watcher, WithoutAStartRevisionIsSyncedAtOnce) {
  Watched store;
  store.ask({pb::WatchCreateRequest{.key = "a"}});
  EXPECT_EQ(store.watchable.census().unsynced, 0U);
}

TEST(Watcher, ThatStartsInTheFutureKeepsItsStartAfterASnapshot) {
  Watched store;
  store.watch({.key = "a", .startRevision = 9});
  for (const char* value : {"1", "2"}) store.kv.put("a", value);
  store.watchable.notify(store.kv);
  EXPECT_EQ(store.watchable.census().unsynced, 0U);
  EXPECT_EQ(store.read(), "");
}

TEST(Watcher, FallsBehindInsteadOfQueueingAnEventAboveTheOutboxLimit) {
  Watched store;
  store.watch({.key = "a"});
  store.watchable.limitOutboxes(100);
  store.put("a", std::string(200, 'v').c_str());
  EXPECT_EQ(store.watchable.queuedEventBytes(), 0U);
  EXPECT_EQ(store.watchable.census().unsynced, 1U);
}
#endif

}  // namespace
}  // namespace watch
