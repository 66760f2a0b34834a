// Long reads and long writes do not block each other, and compactions run in slices.
#include <gtest/gtest.h>

#include <functional>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"
#include "bolt/memory_file.hpp"
#include "csp/select.hpp"

namespace backend {
namespace {

using namespace apply::test;
namespace pb = etcdserverpb;

constexpr int kManyKeys = 1500;
const pb::RangeRequest kAllKeys{.key = "k", .rangeEnd = "l"};
const pb::DeleteRangeRequest kDeleteAll{.key = "k", .rangeEnd = "l"};

// Calls a function in the middle of a read: after the search, before the copying.
class Interruption final : public apply::ResponseBudget {
 public:
  explicit Interruption(std::function<void()> action) : action_(std::move(action)) {}

 private:
  bool tryReserve(std::size_t /*bytes*/) override {
    if (action_) std::exchange(action_, {})();
    return true;
  }

  std::function<void()> action_;
};

bool isReady(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

// A backend with more keys than a small request may visit.
struct Filled {
  Filled() {
    for (int i = 0; i < kManyKeys; ++i) apply(putOf("k" + std::to_string(i), "old"));
  }
  void apply(pb::Request request) { backend.apply(entryOf(++index, std::move(request))); }
  void deleteAndCompactAll() {
    apply(kDeleteAll);
    apply(putOf("other", "1"));
    apply(pb::CompactionRequest{.revision = backend.view().currentRev()});
  }
  bolt::MemoryFile file() const {
    bolt::MemoryFile saved;
    EXPECT_FALSE(backend.saveFile()(saved));
    return saved;
  }
  void finishCompaction() {
    while (backend.compactSlice()) {
    }
  }

  Backend backend;
  raftpb::Index index = 0;
};

TEST(Views, ALargeReadIsUnchangedByADeleteACompactionAndASnapshot) {
  pb::RangeRequest sorted = kAllKeys;
  sorted.sortOrder = pb::SortOrder::Descend;
  sorted.limit = 3;
  const auto bytesOf = [](const apply::Outcome& outcome) {
    const auto* txn = std::get_if<pb::TxnResponse>(&outcome.response);
    if (txn != nullptr) return pb::marshal(*txn);
    return pb::marshal(std::get<pb::RangeResponse>(outcome.response));
  };
  for (const pb::Request& request :
       std::vector<pb::Request>{kAllKeys, sorted, txnOf({}, {{sorted}, {kAllKeys}})}) {
    Filled member;
    EXPECT_FALSE(member.backend.querySmall(request));
    const std::string expected = bytesOf(member.backend.query(request));
    Interruption writes([&] {  // would deadlock if the read held a lock
      member.deleteAndCompactAll();
      EXPECT_FALSE(member.backend.restoreFile(member.file()));
    });
    EXPECT_TRUE(bytesOf(member.backend.query(request, &writes)) == expected);
    EXPECT_EQ(member.backend.read(keysOf), "other=1 ");
  }
}

TEST(Views, ReadersSeeAllOfALargeDeleteOrNoneOfIt) {
  Filled member;
  csp::Thread applier([&] { member.apply(kDeleteAll); });
  for (std::int64_t count = kManyKeys; count != 0;) {
    const auto found =
        std::get<pb::RangeResponse>(member.backend.query(kAllKeys).response);
    count = found.count;
    EXPECT_EQ(count, found.header.revision == kManyKeys + 1 ? kManyKeys : 0);
  }
  applier.join();
}

// The applying thread holds lock_ for the whole of a large entry, as read() does here.
TEST(Views, ReadsAndTheStateHashDoNotNeedTheLockOfTheApplyingThread) {
  Filled member;
  member.backend.read([&](const apply::State& /*state*/) {
    EXPECT_TRUE(member.backend.querySmall(pb::RangeRequest{.key = "k1"}));
    EXPECT_FALSE(member.backend.query(kAllKeys).refusal);
    EXPECT_TRUE(member.backend.stateHash());
    EXPECT_EQ(member.backend.snapshotCount(), kManyKeys / 2U);
  });
}

TEST(BackendSize, FollowsDeletionsAndCompactions) {
  Filled member;
  const std::uint64_t full = member.backend.stateBytes().value();
  member.apply(kDeleteAll);
  EXPECT_EQ(member.backend.snapshotCount(), std::uint64_t{kManyKeys});
  member.apply(pb::CompactionRequest{.revision = member.backend.view().currentRev()});
  EXPECT_EQ(member.backend.view().size(), std::size_t{kManyKeys})
      << "only the tombstones remain";
  EXPECT_EQ(member.backend.snapshotCount(), 0U);
  for (int i = 0; i < 10; ++i) member.apply(putOf("other", "1"));
  EXPECT_EQ(member.backend.snapshotCount(), 5U);
  member.deleteAndCompactAll();
  EXPECT_LT(member.backend.stateBytes(), full / 100);
}

TEST(DeferredCompaction, EndsWithTheStateOfAnImmediateOneEveryTime) {
  Filled deferred, immediate;
  deferred.backend.deferCompactions(100);
  for (int round = 0; round < 2; ++round) {
    for (Filled* member : {&deferred, &immediate}) {
      for (int i = 0; i < 300; ++i) member->apply(putOf("k", "new"));
      member->deleteAndCompactAll();
    }
    const auto finished = deferred.backend.whenCompacted();
    EXPECT_TRUE(isReady(deferred.backend.compactionPending));
    EXPECT_FALSE(isReady(immediate.backend.compactionPending));
    EXPECT_FALSE(isReady(finished));
    EXPECT_EQ(deferred.backend.stateHash(), std::nullopt);
    EXPECT_EQ(deferred.backend.view().hashByRev(), immediate.backend.view().hashByRev());
    deferred.finishCompaction();
    EXPECT_TRUE(isReady(finished));
    EXPECT_TRUE(isReady(deferred.backend.whenCompacted()));
    EXPECT_EQ(deferred.backend.stateHash(), immediate.backend.stateHash());
    EXPECT_TRUE(deferred.file().bytes == immediate.file().bytes);
  }
}

TEST(DeferredCompaction, OnlyASmallStoreRunsASliceWhileItAppliesTheEntry) {
  Filled member;
  member.backend.deferCompactions(100);
  member.deleteAndCompactAll();
  EXPECT_EQ(member.backend.view().size(), 2U * kManyKeys + 1);
  member.backend.compactSlice(7);
  EXPECT_EQ(member.backend.view().size(), 2U * kManyKeys + 1 - 7);
  member.finishCompaction();
  member.deleteAndCompactAll();
  EXPECT_EQ(member.backend.view().size(), 1U);
}

// A size that fell gradually would make the server write one snapshot after another.
TEST(DeferredCompaction, TheReportedSizeFallsOnlyAtTheEnd) {
  Filled member;
  member.backend.deferCompactions(100);
  for (int round = 0; round < 2; ++round) {
    member.deleteAndCompactAll();
    const std::uint64_t before = member.backend.view().bucket().bytes();
    while (member.backend.compactSlice()) ASSERT_EQ(member.backend.stateBytes(), before);
    EXPECT_LT(member.backend.stateBytes(), before / 100);
    for (int i = 0; i < 1100; ++i) member.apply(putOf("k", "new"));
  }
}

TEST(DeferredCompaction, AWaiterDoesNotWaitForALaterCompaction) {
  Filled member;
  member.backend.deferCompactions(100);
  member.apply(pb::CompactionRequest{.revision = 150});
  const auto first = member.backend.whenCompacted();
  EXPECT_TRUE(member.backend.compactSlice());
  member.deleteAndCompactAll();
  const auto second = member.backend.whenCompacted();
  EXPECT_TRUE(member.backend.compactSlice());
  EXPECT_TRUE(isReady(first));
  EXPECT_FALSE(isReady(second));
}

TEST(DeferredCompaction, IsFinishedByTheMemberThatLoadsTheFile) {
  Filled member;
  member.backend.deferCompactions(100);
  member.apply(pb::CompactionRequest{.revision = 2});
  member.finishCompaction();
  member.deleteAndCompactAll();
  const Rows meta = member.backend.database().buckets.at("meta");
  EXPECT_EQ(mvcc::BucketKey::decode(meta.at("finishedCompactRev"))->revision.main, 2);
  Backend restarted;
  ASSERT_FALSE(restarted.restoreFile(member.file()));
  EXPECT_EQ(restarted.view().compactRev(), kManyKeys + 3);
  member.finishCompaction();
  EXPECT_EQ(restarted.stateHash(), member.backend.stateHash());
}

TEST(DeferredCompaction, ASnapshotEndsItAndTheNextOneIsDeferredToo) {
  Filled member;
  member.backend.deferCompactions(100);
  member.apply(pb::CompactionRequest{.revision = kManyKeys});
  const auto finished = member.backend.whenCompacted();
  ASSERT_FALSE(member.backend.restoreFile(member.file()));
  EXPECT_TRUE(isReady(finished));
  member.deleteAndCompactAll();
  EXPECT_TRUE(member.backend.compactSlice());
}

}  // namespace
}  // namespace backend
