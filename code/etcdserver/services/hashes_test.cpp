// Tests the thread that hashes a store, on a store that the test changes directly.
#include "etcdserver/services/hashes.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/crc32c.hpp"
#include "etcdserver/services/diagnostics.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

class HashCalls : public testing::Test {
 protected:
  std::string ask(const std::string& message, bool isOver = false) {
    client = recordingOf();
    client->hasLeft = isOver;
    hashes.ask(recordedCall(client, {kHashKV, message}));
    return client->result();
  }
  pb::HashKVResponse hashAt(std::int64_t revision) {
    EXPECT_EQ(ask(pb::marshal(pb::HashKVRequest{revision})), "ok");
    return client->response<pb::HashKVResponse>();
  }

  SoloMember solo;
  UnreplicatedStore store;
  const Service service{solo.flags, solo.server, store.backend};
  RecordingPtr client;
  Hashes hashes{service};
};

TEST_F(HashCalls, TheThreadContinuesAfterAnAbandonedOrInvalidCall) {
  store.write(putOf("a", "1"));
  store.write(putOf("a", "2"));
  EXPECT_EQ(ask("", true), "dropped");
  EXPECT_EQ(ask("\x0a\x01x"), statusOf(base::Errc::WrongWireType).message);
  EXPECT_EQ(ask(pb::marshal(pb::HashKVRequest{4})),
            statusOf(mvcc::Errc::FutureRev).message);
  store.write(pb::CompactionRequest{0});  // it has no revision whose hash could be kept
  store.write(putOf("a", "3"));
  EXPECT_EQ(hashAt(0).hashRevision, 4);
  EXPECT_EQ(hashAt(2).hashRevision, 2);
}

TEST_F(HashCalls, TheHashesOfTheLastTenCompactionsAreRemembered) {
  std::map<std::int64_t, std::uint32_t> before;
  for (std::int64_t revision = 2; revision <= 12; ++revision) {
    store.write(putOf("a", "1"));
    before[revision] = hashAt(revision).hash;
    store.write(pb::CompactionRequest{revision});
    EXPECT_EQ(hashAt(revision).hash, before[revision]);
  }
  const pb::HashKVResponse oldest = hashAt(3);
  EXPECT_EQ(oldest.hash, before[3]);
  EXPECT_EQ(oldest.compactRevision, 2);
  EXPECT_EQ(oldest.header.revision, 12);
  EXPECT_EQ(ask(pb::marshal(pb::HashKVRequest{2})),
            statusOf(mvcc::Errc::Compacted).message);
}

TEST_F(HashCalls, TheDatabaseHashCoversTheNameAndTheRowsOfEachBucketWithData) {
  store.write(putOf("a", "1"));
  store.write(pb::LeaseGrantRequest{600, 1});
  backend::Database database = store.backend.database();
  std::string bytes = "key";
  for (const auto& [at, kv] : database.keys) bytes += at.encode() + kv.encode();
  for (const char* name : {"auth", "lease"}) {
    bytes += name;
    for (const auto& [key, value] : database.buckets[name]) bytes += key + value;
  }
  client = recordingOf();
  answerHash(service, *recordedCall(client, {kHash}));
  const auto response = client->response<pb::HashKVResponse>();
  EXPECT_EQ(response.hash, base::crc32c(0, bytes));
  EXPECT_EQ(response.header.revision, 2);
}

}  // namespace
}  // namespace etcdserver::test
