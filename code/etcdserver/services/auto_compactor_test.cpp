// Tests the flags of automatic compaction, and its effect on a cluster.
#include <gmock/gmock.h>

#include <list>
#include <string>

#include "etcdserver/testing/members_test.hpp"
#include "raftdaemon/compaction_flags.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/services/auto_compactor.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

TEST(AutoCompactionFlags, FollowEtcdsRules) {
  struct Case {
    const char* mode;
    const char* retention;
    std::int64_t millis;
    std::int64_t revisions;
  };
  for (const Case& each : {Case{"periodic", "2", 7'200'000, 0},
                           {"periodic", "+1h30m", 5'400'000, 0},
                           {"periodic", "17520h", 63'072'000'000, 0},
                           {"periodic", "9223372036854775807", 3'153'600'000'000, 0},
                           {"periodic", "10us", 1, 0},
                           {"periodic", "0m", 0, 0},
                           {"periodic", "", 0, 0},
                           {"revision", "1000", 0, 1000},
                           {"revision", "0s", 0, 0}}) {
    raftdaemon::Flags flags;
    const auto problem = raftdaemon::setAutoCompaction(each.mode, each.retention, flags);
    EXPECT_EQ(problem.error + problem.warning, "") << each.retention;
    EXPECT_EQ(flags.autoCompactionMillis, each.millis) << each.retention;
    EXPECT_EQ(flags.autoCompactionRevisions, each.revisions) << each.retention;
  }
  raftdaemon::Flags flags;
  for (const char* invalid :
       {"-1", "-1h", "1.5", "1d", "+", "h", "99999999999999999999"}) {
    EXPECT_NE(raftdaemon::setAutoCompaction("periodic", invalid, flags).error, "");
  }
  EXPECT_THAT(raftdaemon::setAutoCompaction("revision", "5m", flags).warning,
              testing::HasSubstr("is a duration"));
}

TEST(AutoCompactor, CompactsAllMembersAndContinuesUnderTheNextLeader) {
  Etcds etcds(3, {.autoCompactionMillis = 100}, false, 1min);
  const auto isCompacted = [&](NodeId id) {
    return etcds.store(id).readKeys([](const mvcc::Store& kv) {
      return kv.currentRev() > 1 && kv.compactRev() == kv.currentRev();
    });
  };
  const NodeId first = etcds.leader();
  const NodeId other = first % 3 + 1;
  etcds.put(other, "a", "1");
  EXPECT_TRUE(eventually([&] { return isCompacted(other) && isCompacted(first); }));
  etcds.stop(first);
  etcds.put(other, "a", "2");
  EXPECT_TRUE(eventually([&] { return isCompacted(other); }));
  EXPECT_EQ(etcds.status(other, kRange, pb::RangeRequest{.key = "a", .revision = 2}).code,
            Code::OutOfRange);
  EXPECT_EQ(etcds.get(other), "a=2 ");
}

#if STAGE >= PLANTED_BUGS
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
  for (const char* fact :
       {"10 ms", "5 revisions", "etcdserver: server stopped", "no quorum"}) {
    EXPECT_EQ(countOf(fact, lines), 1U) << fact;
  }
  EXPECT_EQ(countOf("keeps", lines), 2U);
  EXPECT_EQ(countOf("2 failed", lines), 2U);
}
#endif

}  // namespace
}  // namespace etcdserver
