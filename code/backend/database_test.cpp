// Tests that a state survives being saved to a file and loaded again.
#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "backend/schema.hpp"
#include "bolt/error.hpp"
#include "bolt/memory_file.hpp"
#include "bolt/writer.hpp"

namespace backend {
namespace {

namespace pb = etcdserverpb;
using namespace apply::test;

Result<Contents> throughAFile(const Database& database) {
  bolt::MemoryFile file;
  EXPECT_FALSE(save(database, file));
  auto loaded = load(file);
  if (!loaded) return loaded.error();
  return contentsOf(*std::move(loaded));
}

// INV-DATABASE_FILE-1
TEST(Database, RoundTripPreservesTheWholeReplicatedState) {
  Contents before;
  raftpb::Index index = 0;
  for (const pb::Request& request : std::vector<pb::Request>{
           pb::LeaseGrantRequest{60, -7}, pb::LeaseGrantRequest{5, 8}, putOf("a", "1"),
           putOf("a", "2", -7), putOf("left", "1", -7), putOf("left", "2"),
           putOf("gone", "1", -7), pb::DeleteRangeRequest{.key = "gone"},
           pb::CompactionRequest{.revision = 4}, pb::LeaseCheckpointRequest{{{-7, 30}}},
           pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace}}) {
    ASSERT_FALSE(
        apply::applyEntry(before.state, entryOf(++index, request))->outcome.refusal);
  }
  const apply::State after = throughAFile(databaseOf(before))->state;
  EXPECT_EQ(after.consistentIndex, 11U)
      << "the file must store the consistent index, or a restart applies entries twice";
  EXPECT_EQ(after.term, 1U);
  EXPECT_EQ(after.kv.compactRev(), 4);
  for (const int revision : {4, 5, 6, 7}) {
    EXPECT_EQ(after.kv.hashByRev(revision), before.state.kv.hashByRev(revision));
  }
  EXPECT_EQ(after.alarms, before.state.alarms);
  ASSERT_EQ(after.leases.size(), 2U);
  EXPECT_EQ(after.leases.at(-7).keys, std::set<std::string>{"a"});
  EXPECT_EQ(after.leases.at(-7).ttl, 60);
  EXPECT_EQ(after.leases.at(-7).remainingTtl, 30);
}

TEST(Database, ACompactionThatWasOnlyScheduledIsFinished) {
  mvcc::Store store;
  for (const char* value : {"1", "2", "3"}) store.put("a", value);
  Database database{.keys = store.bucket()};
  Rows& meta = database.buckets["meta"];
  meta["scheduledCompactRev"] = mvcc::BucketKey{.revision = {.main = 4}}.encode();
  EXPECT_EQ(throughAFile(database)->state.kv.compactRev(), 4);
  meta["finishedCompactRev"] = mvcc::BucketKey{.revision = {.main = 2}}.encode();
  EXPECT_EQ(throughAFile(database)->state.kv.compactRev(), 4);
  EXPECT_EQ(throughAFile(database)->state.kv.size(), 1U);
}

#if STAGE >= AUTH
TEST(Database, PreservesUnknownRowsOfTheAuthBucket) {
  Database database;
  database.buckets["auth"]["new"] = "whatever";
  EXPECT_EQ(databaseOf(*throughAFile(database)).buckets["auth"]["new"], "whatever");
}
#else
TEST(Database, PreservesUnusedUsersAndRoles) {
  Database database;
  database.buckets["authUsers"]["ada"] = "whatever";
  database.buckets["auth"]["authEnabled"] = std::string(1, '\0');
  EXPECT_EQ(databaseOf(*throughAFile(database)).buckets["authUsers"]["ada"], "whatever");
}
#endif

// INV-DATABASE_FILE-4
TEST(Database, RejectsUnsupportedOrDamagedContents) {
  const auto refusal = [](const char* bucket, const char* key, const char* value) {
    return throughAFile({.buckets = {{bucket, {{key, value}}}}}).error();
  };
#if STAGE >= AUTH
  EXPECT_EQ(refusal("authUsers", "ada", "no user"), bolt::Errc::Damaged);
#else
  EXPECT_EQ(refusal("auth", "authEnabled", "\x01"), bolt::Errc::AuthEnabled);
#endif
  EXPECT_EQ(refusal("meta", "storageVersion", "3.8.0"), bolt::Errc::Unknown);
  EXPECT_EQ(refusal("meta", "something new", "1"), bolt::Errc::Unknown);
  EXPECT_EQ(refusal("a new bucket", "k", "v"), bolt::Errc::Unknown);
  EXPECT_EQ(refusal("lease", "id", "no lease"), bolt::Errc::Damaged);
  EXPECT_FALSE(refusal("meta", "storageVersion", "3.7.0"));
  EXPECT_FALSE(refusal("members", "8e9e05c52164694d", "{}"));
}

TEST(Database, ReportsAnInvalidRevisionKeyAsDamage) {
  bolt::MemoryFile file;
  bolt::Writer writer(file);
  writer.add("seventeen letters", mvcc::KeyValue{.key = "a"}.encode());
  writer.endBucket("key");
  ASSERT_FALSE(writer.finish());
  EXPECT_EQ(load(file).error(), bolt::Errc::Damaged);
}

#if STAGE >= PLANTED_BUGS
TEST(Database, ReportsAnUndecodableRecordOrARepeatedRevisionAsDamage) {
  const std::string key = mvcc::BucketKey{.revision = {.main = 2}}.encode();
  const std::string record = mvcc::KeyValue{.key = "a"}.encode();
  const auto errorOf = [](const Rows& rows) {
    bolt::MemoryFile file;
    bolt::Writer writer(file);
    for (const auto& [at, value] : rows) writer.add(at, value);
    writer.endBucket("key");
    EXPECT_FALSE(writer.finish());
    return load(file).error();
  };
  EXPECT_FALSE(errorOf({{key, record}}));
  EXPECT_EQ(errorOf({{key, "\xff"}}), bolt::Errc::Damaged);
  EXPECT_EQ(errorOf({{key, record}, {key + "t", record}}), bolt::Errc::Damaged)
      << "a tombstone at the revision of a put";
}

TEST(Database, AcceptsTheStorageVersionOfEtcd36) {
  EXPECT_TRUE(throughAFile({.buckets = {{"meta", {{"storageVersion", "3.6.0"}}}}}));
}
#endif

}  // namespace
}  // namespace backend
