// Tests the digest of a store, and the decoders for the responses of peers.
#include "etcdserver/peers/digests.hpp"

#include <gtest/gtest.h>

#include <random>

#include "base/text.hpp"

namespace etcdserver {
namespace {

// Members of different releases compare this number, so it must never change.
TEST(StoreDigest, HasAFixedDefinition) {
  mvcc::Store kv;
  kv.put("a", "1");
  kv.put("b", "2", 7);
  kv.deleteRange({.key = "a"});
  EXPECT_EQ(sumAt(kv, 4), (Digest{4, -1, 0x2'0A6F'8436}));
}

TEST(StoreDigest, ChangesWithAnOldValue) {
  mvcc::Store one;
  mvcc::Store other;
  one.put("account", "1000");
  other.put("account", "9000");
  for (mvcc::Store* kv : {&one, &other}) kv->put("later", "1");
  EXPECT_NE(sumAt(one, 3)->value, sumAt(other, 3)->value);
}

// etcd 3.4.23 removes all tombstones up to the compaction revision.
mvcc::Store asSentByAnOlderEtcd(const mvcc::Store& kv) {
  mvcc::Bucket bucket;
  for (const auto& [at, record] : kv.bucket()) {
    if (!at.isTombstone || at.revision.main > kv.compactRev()) bucket.emplace(at, record);
  }
  return {std::move(bucket), kv.compactRev()};
}

TEST(StoreDigest, DependsNeitherOnLaterWritesNorOnHowAMemberGotItsData) {
  std::mt19937 random(1);
  mvcc::Store kv;
  mvcc::Store sliced;
  sliced.deferRemoval(true);
  for (int step = 0; step < 1000; ++step) {
    const mvcc::Store before = kv;
    const std::string key = base::text(random() % 4);
    const bool deletes = random() % 2 == 0;
    for (mvcc::Store* each : {&kv, &sliced}) {
      if (deletes) each->deleteRange({key, "9"});
      if (!deletes) each->put(key, base::text(step));
    }
    ASSERT_EQ(sumAt(kv, before.currentRev()), sumAt(before, before.currentRev()));
    const std::int64_t at = kv.currentRev() - static_cast<std::int64_t>(random() % 9);
    if (at > 0 && !kv.compact(at)) {
      ASSERT_FALSE(sliced.compact(at));
      ASSERT_EQ(sumAt(sliced, at), std::nullopt);
    }
    const std::optional<Digest> sum = sumAt(kv, kv.currentRev());
    ASSERT_TRUE(sum);
    ASSERT_EQ(sumAt({sliced.bucket(), sliced.compactRev()}, kv.currentRev()), sum);
    ASSERT_EQ(sumAt(asSentByAnOlderEtcd(kv), kv.currentRev()), sum);
    if (!sliced.compactSlice(3)) {
      ASSERT_EQ(sumAt(sliced, kv.currentRev()), sum);
    }
  }
}

TEST(StoreDigest, IsAbsentOutsideTheHistoryAndFarInThePast) {
  mvcc::Store kv;
  const base::Bytes mebibyte(std::string(1U << 20U, 'x'));
  for (int i = 0; i < 34; ++i) kv.put("a", mebibyte);
  ASSERT_FALSE(kv.compact(2));
  for (const std::int64_t revision : {1, 2, 36}) EXPECT_FALSE(sumAt(kv, revision));
  EXPECT_TRUE(sumAt(kv, 34));
}

TEST(HashAt, IsAbsentWhereACompactedStoreHasNoKeys) {
  mvcc::Store kv;
  EXPECT_TRUE(hashAt(kv, 1));
  kv.put("a", "1");
  ASSERT_FALSE(kv.compact(2));
  kv.deleteRange({.key = "a"});
  EXPECT_EQ(hashAt(kv, 2), (Digest{2, 2, *kv.hashByRev(2)}));
  for (const std::int64_t revision : {-1, 0, 1, 3, 4}) EXPECT_FALSE(hashAt(kv, revision));
}

TEST(PeerResponses, ASumSurvivesItsEncoding) {
  for (const PeerReport& report :
       {PeerReport{{9, 5, 0, 1}}, PeerReport{{9, 5, 0, 1}, Digest{4, -1, UINT64_MAX}}}) {
    EXPECT_EQ(decodeSumResponse(encodeSumResponse(report)), report);
  }
}

TEST(PeerResponses, EtcdOmitsZerosAndTheHashedRevision) {
  const char* const body = R"({"header":{"revision":9},"hash":4294967295})";
  EXPECT_EQ(decodeHashResponse(body, 7)->digest, (Digest{7, 0, 4294967295}));
  EXPECT_EQ(decodeHashResponse(body, 0)->digest, (Digest{9, 0, 4294967295}));
}

TEST(PeerResponses, MalformedOnesAreRejected) {
  for (const char* body :
       {"", "[]", "7", "{}", "404 page not found", R"({"header":1})",
        R"({"header":{"revision":"9"},"revision":"9"})",
        R"({"header":{"revision":9},"hash":[],"revision":9,"sum":3})"}) {
    EXPECT_EQ(decodeHashResponse(body, 1), std::nullopt) << body;
    EXPECT_EQ(decodeSumResponse(body), std::nullopt) << body;
  }
}

std::string etcdMetricsWith(const char* applied, const char* authRevision) {
  return base::text("# HELP etcd_debugging_auth_revision 5\n",
                    "etcd_debugging_auth_revision ", authRevision, "\n",
                    "etcd_server_id{server_id=\"ab\"} 1\n",
                    "etcd_server_proposals_applied_total ", applied, "\n");
}

TEST(PeerResponses, MetricsGiveTheEarlierIndexAndTheLaterRevision) {
  const std::string first = etcdMetricsWith("1.234567e+06", "1");
  const std::string second = etcdMetricsWith("1.234568e+06", "2");
  EXPECT_EQ(positionInMetrics(first, second, 0xab),
            (Position{.applied = 1'234'567, .authRevision = 2}));
  EXPECT_EQ(positionInMetrics(first, second, 0xa), std::nullopt);
  for (const char* value : {"", "NaN", "+Inf", "-1", "1e99", "1e999", "2x"}) {
    const std::string odd = etcdMetricsWith(value, value);
    EXPECT_EQ(positionInMetrics(odd, odd, 0xab), Position()) << value;
  }
  for (std::size_t size = 0; size < first.size(); ++size) {
    const auto position = positionInMetrics(first.substr(0, size), second, 0xab);
    EXPECT_TRUE(!position || !position->applied) << "truncated to " << size;
  }
}

}  // namespace
}  // namespace etcdserver
