// Tests the threads that watch a store: Hashes, AutoCompactor and EtcdMonitor.
// Each runs on a store that the test changes directly.
#include <gtest/gtest.h>

#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/crc32c.hpp"
#include "etcdserver/peers/etcd_differences.hpp"
#include "etcdserver/peers/mixed_cluster.hpp"
#include "etcdserver/services/auto_compactor.hpp"
#include "etcdserver/services/diagnostics.hpp"
#include "etcdserver/services/hashes.hpp"
#include "etcdserver/testing/call_probe_test.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {
namespace {

class HashCalls : public testing::Test {
 protected:
  std::string ask(const std::string& message, bool isOver = false) {
    probe = newCallProbe();
    probe->isOver = [isOver] { return isOver; };
    hashes.ask(probedCall(probe, {kHashKV, message}));
    return probe->result();
  }
  pb::HashKVResponse hashAt(std::int64_t revision) {
    EXPECT_EQ(ask(pb::marshal(pb::HashKVRequest{revision})), "ok");
    return probe->next<pb::HashKVResponse>();
  }

  SoloMember solo;
  UnreplicatedStore store;
  const Service service{solo.flags, solo.server, store.backend};
  CallProbePtr probe;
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
  probe = newCallProbe();
  answerHash(service, *probedCall(probe, {kHash}));
  const auto response = probe->next<pb::HashKVResponse>();
  EXPECT_EQ(response.hash, base::crc32c(0, bytes));
  EXPECT_EQ(response.header.revision, 2);
}

TEST(AutoCompactorCalls, AreRepeatedUntilTheStoreIsCompacted) {
  CollectedLines log;
  SoloMember solo({.logger = log.logger()});
  UnreplicatedStore store;
  store.write(putOf("a", "1"));
  const auto revisions = csp::Channel<std::int64_t>::make(4);
  const auto handle = [&, attempt = 0](grpc::CallPtr call) mutable {
    const auto request = pb::unmarshal<pb::CompactionRequest>(call->request().message);
    EXPECT_FALSE(call->isOver() || call->postpone() || call->send(""));
    if (++attempt == 2) call->end({Code::Unavailable, "no quorum"});
    if (attempt >= 3) {
      store.write(*request);
      if (attempt == 3) store.write(putOf("a", "2"));
      call->answer("");
    }
    EXPECT_EQ(call->isOver(), attempt != 1);  // the first call is dropped
    revisions.send(request->revision);
  };
  const raftdaemon::Flags byPeriod{.autoCompactionMillis = 10};
  const raftdaemon::Flags byRevisions{.autoCompactionRevisions = 5};
  const raftdaemon::Flags disabled;
  std::list<AutoCompactor> compactors;
  for (const raftdaemon::Flags* flags : {&byPeriod, &byRevisions, &disabled}) {
    compactors.emplace_back(Service{*flags, solo.server, store.backend}, handle);
  }
  for (const std::int64_t expected : {2, 2, 2, 3}) EXPECT_EQ(*revisions.recv(), expected);
  solo.server.stop();
  compactors.clear();

  const std::string lines = log.text();
  for (const char* line :
       {"auto compaction keeps 10 ms of history\n", "auto compaction keeps 5 revisions\n",
        "2 failed and will be retried: etcdserver: server stopped\n",
        "2 failed and will be retried: no quorum\n"}) {
    EXPECT_EQ(countOf(line, lines), 1U) << line;
  }
  EXPECT_EQ(countOf("auto compaction keeps", lines), 2U);
  EXPECT_EQ(countOf("will be retried", lines), 2U);
}

// A store with two revisions, and an EtcdMonitor that records its requests for an alarm.
struct MonitoredStore : UnreplicatedStore {
  // The quota is `spareBytes` above the store's size.
  MonitoredStore(server::Server& member, std::int64_t spareBytes)
      : service{flags, member, backend} {
    for (const char* value : {"1", "2"}) write(putOf("a", value));
    flags.quotaBytes = service.size() + spareBytes;
  }
  void start(bool keepsGrowing = false) {
    monitor.emplace(service, [this, keepsGrowing](grpc::CallPtr call) {
      if (alarms.size() < alarms.capacity()) alarms.send(call->request().message);
      if (keepsGrowing) write(putOf("a", "3"));
    });
  }

  raftdaemon::Flags flags{.limits = {.isEtcdMember = true}};
  const Service service;
  const csp::Channel<std::string> alarms = csp::Channel<std::string>::make(4);
  std::optional<EtcdMonitor> monitor;
};

TEST(EtcdMonitorRounds, WarnOnceAndRaiseTheAlarmOnlyWhenTheStoreGrowsToTheQuota) {
  const server::test::FakePeer etcd("3.6.13");
  CollectedLines log;
  SoloMember solo({.flags = {.limits = {.isEtcdMember = true}}, .logger = log.logger()});
  server::Server& member = solo.server;
  addReportingLearner(member, etcd);

  const pb::AlarmRequest alarm{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace};
  MonitoredStore full(member, 0), growing(member, 0), below(member, 1);
  MonitoredStore unlimited(member, 0), alarmed(member, 0), shrinking(member, 0);
  unlimited.flags.quotaBytes = -1;
  alarmed.write(alarm);
  startStalledCompaction(shrinking.backend);
  for (MonitoredStore* each : {&full, &below, &unlimited, &alarmed, &shrinking}) {
    each->start();
  }
  growing.start(true);
  EXPECT_EQ(*full.alarms.recv(), pb::marshal(alarm));
  const std::string afterFirstRound = log.text();
  EXPECT_TRUE(eventually([&] { return growing.alarms.size() >= 2; }));
  member.stop();
  for (MonitoredStore* each : {&full, &below, &unlimited, &alarmed, &shrinking}) {
    each->monitor.reset();
    EXPECT_EQ(each->alarms.size(), 0U);
  }

  std::vector<std::string> warnings = server::warningsAbout({{3, 6}, 13});
  warnings.emplace_back("an etcd is a member: lease checkpoints are off");
  for (const std::string& warning : warnings) {
    EXPECT_GE(countOf(warning, afterFirstRound), 1U) << warning;
    EXPECT_LE(countOf(warning, log.text()), 6U) << "once for each monitor";
  }
  EXPECT_EQ(countOf("first release of raftetcd, whose", log.text()), 0U);
}

}  // namespace
}  // namespace etcdserver::test
