// A member whose snapshots are database files.
#include "backend/backend.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <tuple>

#include "apply/requests_test.hpp"
#include "base/text.hpp"
#include "bolt/memory_file.hpp"
#include "fs/memory_disk.hpp"
#include "server/storage/member.hpp"
#if STAGE >= PLANTED_BUGS
#include "bolt/error.hpp"
#endif

namespace backend {
namespace {

using namespace apply::test;

// A single-member cluster.
struct Alone {
  explicit Alone(fs::Directory& disk)
      : member(*server::Member::open(disk, 1, backend,
                                     {.snapshotCount = 10, .segmentSize = 1U << 14U})),
        node(member.config()) {
    if (member.isNew()) node.bootstrap({{.id = 1}});
    work();
    std::ignore = node.campaign();
    work();
  }
  void work() {
    ASSERT_FALSE(server::carryOut(node, member, [](const auto&) {}));
  }
  void put(int times) {
    for (int i = 0; i < times; ++i) {
      ASSERT_FALSE(node.propose(entryOf(0, putOf("a", "precious")).data));
      work();
    }
  }
  raft::Index snapshot() const {
    return member.config().storage->snapshot()->metadata.index;
  }
  std::int64_t revision() {
    return backend.read([](const apply::State& state) { return state.kv.currentRev(); });
  }

  Backend backend;
  server::Member member;
  raft::RawNode node;
};

// INV-DATABASE_FILE-2
TEST(Backend, SaveFileCapturesTheStateAtTheTimeOfTheCall) {
  Backend backend, restored;
  backend.apply(entryOf(1, putOf("a", "1")));
  backend.apply(entryOf(2, putOf("a", "2")));
  const auto hash = backend.stateHash();
  const snap::WriteState write = backend.saveFile();
  bolt::MemoryFile file;
  backend.apply(entryOf(3, putOf("a", "3")));
  csp::Thread aside([&] { EXPECT_FALSE(write(file)); });
  backend.apply(entryOf(4, etcdserverpb::CompactionRequest{.revision = 4}));
  aside.join();
  ASSERT_FALSE(restored.restoreFile(file));
  EXPECT_EQ(restored.stateHash(), hash)
      << "a snapshot must not include entries that were applied after it began";
  EXPECT_EQ(restored.read([](const auto& state) { return state.consistentIndex; }), 2U);
}

TEST(Backend, AFailedRestoreKeepsTheOldState) {
  Backend backend;
  backend.apply(entryOf(1, putOf("a", "1")));
  backend.restore("");
  EXPECT_TRUE(backend.restoreFile(bolt::MemoryFile("no database")));
  EXPECT_EQ(backend.read(keysOf), "a=1 ");
}

TEST(Backend, SnapshotsGetRarerAsTheStoreGrows) {
  fs::MemoryDisk disk;
  Alone alone(disk);
  std::set<raft::Index> snapshots;
  for (int i = 0; i < 300; ++i) {
    alone.put(1);
    snapshots.insert(alone.snapshot());
  }
  EXPECT_EQ(snapshots, (std::set<raft::Index>{0, 10, 20, 30, 44, 65, 96, 143, 213}));
}

// INV-DATABASE_FILE-3
TEST(Backend, RecoversFromTheLogIfTheSnapshotFileIsCorrupt) {
  fs::MemoryDisk disk;
  Alone(disk).put(25);
  std::string newest;
  const std::vector<std::string> names = *disk.names();
  for (const std::string& name : names) {
    if (name.ends_with(".snap.db")) newest = name;
  }
  {
    const fs::FilePtr file = *disk.open(newest);
    ASSERT_FALSE(file->write(file->read(0, 1U << 20U)->rfind("precious"), "q"));
  }
  Alone again(disk);
  EXPECT_EQ(again.revision(), 26);
  const Database database = again.backend.database();
  for (const auto& [at, kv] : database.keys) ASSERT_EQ(kv.value, "precious");
}

TEST(Backend, ExitsWithAMessageAtAnUnknownEntry) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  Backend backend([](raftpb::Index entry, Error why) {
    std::fputs(base::text("entry ", entry, ": ", why.message()).c_str(), stderr);
    std::_Exit(1);
  });
#if STAGE >= AUTH
  const raftpb::Entry unknown{.index = 5, .data = std::string("\xca\x3e\x00", 3)};
  EXPECT_EXIT(backend.apply(unknown), testing::ExitedWithCode(1),
              "entry 5: field 1001 is unknown");
#else
  const raftpb::Entry authEnable{.index = 5, .data = std::string("\xc2\x3e\x00", 3)};
  EXPECT_EXIT(backend.apply(authEnable), testing::ExitedWithCode(1),
              "entry 5: field 1000 is unknown");
#endif
}

#if STAGE >= PLANTED_BUGS
// The number of entries between two snapshots, and the queue of summaries.

// Even and odd numbers of later puts make an error of one record visible.
TEST(SnapshotCount, IsHalfOfTheRecordsOutsideTheCompactedRevisionOfAnySize) {
  using namespace apply::test;
  for (int keys = 1; keys <= 20; ++keys) {
    Backend store;
    raftpb::Index index = 0;
    apply::pb::TxnRequest puts;
    for (int i = 0; i < keys; ++i) puts.success.push_back({putOf(base::text(i), "")});
    store.apply(entryOf(++index, puts));
    store.apply(entryOf(++index, apply::pb::CompactionRequest{2}));
    for (raftpb::Index later = 1; later <= 4; ++later) {
      store.apply(entryOf(++index, putOf("later", "")));
      EXPECT_EQ(store.snapshotCount(), later / 2) << keys << " keys";
    }
  }
}

TEST(SummaryQueue, KeepsAThousandChangesAndEndsWithTheCurrentSummary) {
  using namespace apply::test;
  Backend store;
  raftpb::Index index = 0;
  for (std::int64_t revision = 2; revision <= 1003; ++revision) {
    store.apply(entryOf(++index, putOf("a", "")));
    store.apply(entryOf(++index, apply::pb::CompactionRequest{revision}));
  }
  const std::vector<Backend::Summary> summaries = store.takeSummaries();
  ASSERT_EQ(summaries.size(), 1001U);
  EXPECT_EQ(summaries[999].compactRev, 1001);
  EXPECT_EQ(summaries[1000].compactRev, 1003);
  EXPECT_EQ(store.takeSummaries().size(), 1U);
}

TEST(SkipToRevision, KeepsTheKeysAndCompactsAllEarlierRevisions) {
  using namespace apply::test;
  Backend store;
  store.apply(entryOf(1, putOf("a", "1")));
  store.skipToRevision(100);
  EXPECT_EQ(store.view().currentRev(), 100);
  EXPECT_EQ(store.view().compactRev(), 100);
  EXPECT_EQ(store.read(keysOf), "a=1 ");
}

// Lease 7 has a TTL of 10 seconds, which the leader's lessor starts at the time 0.
class LeaseOfALeader : public testing::Test {
 protected:
  LeaseOfALeader() {
    applyNext(etcdserverpb::LeaseGrantRequest{10, 7});
    store_.withLessor([](auto& lessor, auto& leases) { lessor.promote(leases, 1, 0); });
  }

  void applyNext(etcdserverpb::Request request) {
    store_.apply(entryOf(++index_, std::move(request)));
  }
  bool isRevokedAt(lease::Millis now) {
    return store_.withLessor([now](auto& lessor, auto& leases) {
      return std::ranges::any_of(lessor.decide(leases, {.began = now}), [](auto& each) {
        return std::holds_alternative<etcdserverpb::LeaseRevokeRequest>(each);
      });
    });
  }

  Backend store_;
  raft::Index index_ = 0;
};

TEST_F(LeaseOfALeader, IsNotRenewedByARejectedGrantOfTheSameId) {
  applyNext(etcdserverpb::LeaseGrantRequest{10, 7});
  EXPECT_FALSE(isRevokedAt(9'000));
  EXPECT_TRUE(isRevokedAt(11'000));
}

TEST_F(LeaseOfALeader, StillExpiresAfterARejectedRevocation) {
  applyNext(etcdserverpb::AlarmRequest{etcdserverpb::AlarmAction::Activate, 1,
                                       etcdserverpb::AlarmType::Corrupt});
  applyNext(etcdserverpb::LeaseRevokeRequest{7});
  EXPECT_TRUE(isRevokedAt(11'000));
}

TEST(RestoredFile, WithUnknownContentsIsRejectedAndLeavesTheStateUnchanged) {
  bolt::MemoryFile file;
  ASSERT_FALSE(save({.buckets = {{"a new bucket", {{"k", "v"}}}}}, file));
  Backend store;
  store.apply(entryOf(1, putOf("a", "1")));
  EXPECT_EQ(store.restoreFile(file), bolt::Errc::Unknown);
  EXPECT_EQ(store.read([](const apply::State& state) { return keysOf(state); }), "a=1 ");
}
#endif

}  // namespace
}  // namespace backend
