// Tests the Maintenance service.
#include "etcdserverpb/maintenance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bolt/memory_file.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "etcdserver/testing/members_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/monitoring/store_metrics.hpp"
#include "etcdserver/services/maintenance.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "server/membership/cluster_entries.hpp"
#endif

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

#if STAGE >= PLANTED_BUGS
// The complete responses of the Maintenance service, and the metrics of the store.

pb::StatusResponse statusResponseOf(SoloMember& member) {
  return member.serve(answerStatus, recordingOf())->response<pb::StatusResponse>();
}

TEST(MaintenanceStatus, ReportsTheSizeWithTheLeasesAndThePagesOfAnEmptyFile) {
  SoloMember member({.flags = {.quotaBytes = 1'000'000}});
  member.write(putOf("a", "1"));
  member.write(pb::LeaseGrantRequest{600, 7});
  const raft::Index applied = member.server.applied();
  const pb::StatusResponse status = statusResponseOf(member);
  EXPECT_EQ(responseHeaderText(status.header), "7/1/2/2");
  const auto records = static_cast<std::int64_t>(*member.store.stateBytes());
  EXPECT_EQ(status.dbSize, 4 * 4096 + records + 64);
  EXPECT_EQ(status.dbSizeInUse, status.dbSize);
  EXPECT_EQ(status.dbSizeQuota, 1'000'000);
  EXPECT_GE(status.raftIndex, applied);
  EXPECT_GE(status.raftAppliedIndex, applied);
  EXPECT_EQ(status.raftTerm, 2U);
  EXPECT_EQ(status.version, "3.6.0");
  EXPECT_EQ(status.storageVersion, "3.6.0");
  EXPECT_FALSE(status.isLearner || status.downgradeInfo.enabled);
  EXPECT_TRUE(status.errors.empty());
}

TEST(MaintenanceStatus, ReportsTheVersionsAndTheDowngradeThatAnEtcdHasLogged) {
  for (const auto& [cluster, own] :
       {std::pair(server::kEtcd35, "3.6.0"), {server::kNewestEtcd, "3.7.0"}}) {
    const server::test::FakePeer leader("3.6.17");
    SoloMember member(
        {.flags = {.limits = {.isEtcdMember = true}}, .urlsOfVoter9 = {leader.url()}});
    member.step(
        {.type = raftpb::MessageType::MsgApp,
         .from = 9,
         .term = 99,
         .logTerm = 1,
         .index = 2,
         .entries = {{.term = 99, .index = 3, .data = server::versionEntry(cluster, 1)}},
         .commit = 3});
    ASSERT_TRUE(eventually([&] { return member.server.versions().isRecorded(); }));
    const pb::StatusResponse status = statusResponseOf(member);
    EXPECT_EQ(status.version, own);
    EXPECT_EQ(status.storageVersion, server::toString({cluster}));
    EXPECT_FALSE(status.downgradeInfo.enabled);

    const RecordingPtr backup = member.serve(answerSnapshot, recordingOf());
    std::string file;
    for (const std::string& each : backup->seen().messages) {
      const auto piece = *pb::unmarshal<pb::SnapshotResponse>(each);
      EXPECT_EQ(piece.version, cluster == server::kEtcd35 ? "" : "3.7.0");
      file += piece.blob;
    }
    EXPECT_EQ(file.find("storageVersion3.7.0") == std::string::npos,
              cluster == server::kEtcd35);

    const std::string enableDowngrade =
        std::string("\xb2\x51\x09\x08\x01\x12\x05") + "3.4.0";
    member.step({.type = raftpb::MessageType::MsgApp,
                 .from = 9,
                 .term = 99,
                 .logTerm = 99,
                 .index = 3,
                 .entries = {{.term = 99, .index = 4, .data = enableDowngrade}},
                 .commit = 4});
    EXPECT_TRUE(
        eventually([&] { return statusResponseOf(member).downgradeInfo.enabled; }));
    EXPECT_EQ(statusResponseOf(member).downgradeInfo.targetVersion, "3.4.0");
  }
}

TEST(MaintenanceStatus, IdentifiesALearner) {
  const server::test::FakePeer leader("3.6.0");
  SoloMember member({.urlsOfVoter9 = {leader.url()}, .isLearner = true});
  EXPECT_TRUE(eventually([&] { return statusResponseOf(member).isLearner; }));
  EXPECT_EQ(statusResponseOf(member).leader, 9U);
}

TEST(MaintenanceCalls, WithoutALeaderOnlyALinearizableMemberListFails) {
  SoloWithoutLeader member;
  EXPECT_EQ(statusResponseOf(member).errors,
            std::vector<pb::Text>{"etcdserver: no leader"});
  const auto list = [&](std::string request) {
    return member.serve(answerMemberList, expiredRecordingOf(std::move(request)));
  };
  EXPECT_EQ(list("")->response<pb::MemberListResponse>().members.size(), 2U);
  EXPECT_EQ(list(pb::marshal(pb::MemberListRequest{true}))->status(), kTimedOutStatus);
  EXPECT_EQ(list(kUndecodable)->status().code, Code::Internal);
}

TEST(MaintenanceCalls, DefragmentFailsIfTheMemberStopsDuringACompaction) {
  SoloMember member;
  member.store.deferCompactions(1);
  for (const char* value : {"1", "2", "3", "4"}) member.write(putOf("a", value));
  member.write(pb::CompactionRequest{5});
  member.server.stop();
  EXPECT_EQ(member.serve(answerDefragment, recordingOf())->status(), kStoppedStatus);
}

TEST(SnapshotStream, CountsDownInPiecesOf32KiBAndOmitsLeaseCheckpoints) {
  SoloMember member;
  member.write(pb::LeaseGrantRequest{600, 7});
  member.write(pb::LeaseCheckpointRequest{{{7, 20}}});
  member.write(putOf("a", std::string(100'000, 'v').c_str()));
  const RecordingPtr client = member.serve(answerSnapshot, recordingOf());
  std::vector<pb::SnapshotResponse> pieces;
  for (const std::string& each : client->seen().messages) {
    pieces.push_back(*pb::unmarshal<pb::SnapshotResponse>(each));
  }
  ASSERT_GT(pieces.size(), 4U);
  pieces.pop_back();  // the checksum
  bolt::MemoryFile file;
  for (const auto& piece : pieces) file.bytes += piece.blob;
  std::size_t remaining = file.bytes.size();
  for (const auto& piece : pieces) {
    EXPECT_TRUE(!piece.blob.empty() && piece.blob.size() <= 32U << 10U);
    EXPECT_EQ(piece.remainingBytes, remaining -= piece.blob.size());
    EXPECT_EQ(piece.version, "3.6.0");
  }
  backend::Backend restored;
  ASSERT_FALSE(restored.restoreFile(file));
  EXPECT_EQ(restored.read([](auto& state) { return state.leases.at(7).remainingTtl; }),
            0);
}

TEST(SnapshotStream, StopsAsSoonAsTheClientHasLeft) {
  SoloMember member;
  member.write(putOf("a", std::string(100'000, 'v').c_str()));
  const RecordingPtr early = recordingOf();
  early->hasLeft = true;
  answerSnapshot(member.service, *recordedCall(early));
  EXPECT_TRUE(early->seen().messages.empty());
  for (const std::size_t accepted : {0U, 2U}) {
    const RecordingPtr client = recordingOf();
    client->maxMessages = accepted;
    answerSnapshot(member.service, *recordedCall(client));
    EXPECT_EQ(client->failedSends.load(), 1);
    EXPECT_FALSE(client->seen().status) << "an incomplete file must not end with OK";
  }
}

// The example of FIPS 180.
TEST(Sha256, OfSeveralPartsIsThatOfTheWholeText) {
  Sha256 sum;
  sum.add("a");
  sum.add("bc");
  EXPECT_EQ(
      sum.take(),
      std::string("\xba\x78\x16\xbf\x8f\x01\xcf\xea\x41\x41\x40\xde\x5d\xae\x22\x23"
                  "\xb0\x03\x61\xa3\x96\x17\x7a\x9c\xb4\x10\xff\x61\xf2\x00\x15\xad",
                  Sha256::kSize));
}

TEST(StoreMetrics, ReportSizesRevisionsAndWatchers) {
  SoloMember member;
  backend::Backend store;
  store.apply(entryOf(1, putOf("a", "1")));
  store.apply(entryOf(2, putOf("b", "1")));
  store.apply(entryOf(3, pb::CompactionRequest{2}));
  store.withWatchers([](watch::WatchableStore& all, const mvcc::Store& kv) {
    all.open(1);
    for (const std::int64_t start : {0, 2, 2}) {
      all.ask(kv, 1, {pb::WatchCreateRequest{.key = "a", .startRevision = start}});
    }
  });
  const auto metricsWith = [&](std::int64_t quota) {
    const raftdaemon::Flags flags{.quotaBytes = quota};
    return storeMetricsOf({flags, member.server, store, &member.primary});
  };
  const std::string metrics = metricsWith(1);
  const std::pair<const char*, std::uint64_t> expected[] = {
      {"etcd_mvcc_db_total_size_in_bytes", *store.stateBytes()},
      {"etcd_mvcc_db_total_size_in_use_in_bytes", *store.stateBytes()},
      {"etcd_debugging_mvcc_current_revision", 3},
      {"etcd_debugging_mvcc_compact_revision", 2},
      {"etcd_server_quota_backend_bytes", 1},
      {"etcd_debugging_mvcc_watch_stream_total", 1},
      {"etcd_debugging_mvcc_watcher_total", 3},
      {"etcd_debugging_mvcc_slow_watcher_total", 2},
      {"etcd_debugging_auth_revision", 1}};
  for (const auto& [name, value] : expected) {
    EXPECT_THAT(metrics, testing::HasSubstr(base::text("\n", name, " ", value, "\n")));
  }
  EXPECT_EQ(metricsWith(-1).find("quota_backend_bytes"), std::string::npos)
      << "there is no quota";
}
#endif

}  // namespace
}  // namespace etcdserver
