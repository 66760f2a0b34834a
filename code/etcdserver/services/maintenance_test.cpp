// Tests of the Maintenance service.
#include "etcdserverpb/maintenance.hpp"

#include <gtest/gtest.h>

#include "bolt/memory_file.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/testing/members_test.hpp"

namespace etcdserver {
namespace {

using namespace test;

TEST(Maintenance, ReportsStatusAndMemberList) {
  Etcds etcds(1);
  etcds.put(1, "a", "1");
  etcds.status(1, kAlarm,
               pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::Corrupt});
  const auto status = etcds.ask<pb::StatusResponse>(1, kStatus, pb::EmptyRequest());
  EXPECT_EQ(status.header.revision, 2);
  EXPECT_EQ(status.leader, 1U);
  EXPECT_EQ(status.dbSizeQuota, 2LL << 30U);
  EXPECT_EQ(status.errors, std::vector<pb::Text>{"memberID:1 alarm:CORRUPT "});
  const auto list =
      etcds.ask<pb::MemberListResponse>(1, kMemberList, pb::MemberListRequest{true});
  EXPECT_EQ(list.members.at(0).clientUrls.at(0), "http://client1");
  EXPECT_EQ(etcds.status(1, kDefragment, pb::EmptyRequest()), Status());
}

TEST(Maintenance, HashAtACompactedRevisionPredatesTheCompaction) {
  Etcds etcds(1);
  const auto hash = [&](std::int64_t revision) {
    return etcds.ask<pb::HashKVResponse>(1, kHashKV, pb::HashKVRequest{revision});
  };
  mvcc::Store same;
  for (const char* value : {"1", "2", "3", "4"}) {
    etcds.put(1, "a", value);
    same.put("a", value);
  }
  for (const int revision : {3, 4}) {
    etcds.status(1, kCompact, pb::CompactionRequest{revision});
    EXPECT_EQ(hash(revision).hash, *same.hashByRev(revision));
    EXPECT_EQ(hash(revision).compactRevision, same.compactRev());
    ASSERT_FALSE(same.compact(revision));
    EXPECT_EQ(hash(0).hash, *same.hashByRev());
    EXPECT_EQ(hash(0).hashRevision, 5);
  }
  EXPECT_EQ(etcds.status(1, kHashKV, pb::HashKVRequest{2}).code, Code::OutOfRange);
}

TEST(Maintenance, SnapshotIsTheDatabaseFileAndItsChecksum) {
  Etcds etcds(1);
  for (const char* key : {"a", "b", "c"}) etcds.put(1, key, std::string(500'000, *key));
  const grpc::Reply reply = etcds.client(1)->call(kSnapshot, "");
  ASSERT_EQ(reply.status, Status());
  std::vector<pb::SnapshotResponse> pieces;
  for (const auto& m : reply.messages)
    pieces.push_back(*pb::unmarshal<pb::SnapshotResponse>(m));
  bolt::MemoryFile file;
  for (std::size_t i = 0; i + 1 < pieces.size(); ++i) file.bytes += pieces[i].blob;
  EXPECT_EQ(pieces[0].remainingBytes + pieces[0].blob.size(), file.bytes.size());
  Sha256 sum;
  sum.add(file.bytes);
  EXPECT_EQ(pieces.back().blob, sum.take());
  backend::Backend restored;
  ASSERT_FALSE(restored.restoreFile(file));
  EXPECT_TRUE(restored.read(keysOf) == etcds.get(1));
}

}  // namespace
}  // namespace etcdserver
