// Tests /livez, /readyz, and the exclusions of /health.
#include <gmock/gmock.h>

#include "etcdserver/testing/members_test.hpp"

namespace etcdserver {
namespace {

using namespace test;

// Returns the status and the body of the response.
std::string probe(Etcds& etcds, const std::string& path) {
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_read_timeout(60s);
  const httplib::Result response = curl.Get(path);
  return response ? base::text(response->status, " ", response->body) : "no response";
}

TEST(Probes, ListTheirChecksOnlyOnRequest) {
  Etcds etcds(1);
  EXPECT_EQ(probe(etcds, "/livez"), "200 ok\n");
  EXPECT_EQ(probe(etcds, "/readyz"), "200 ok\n");
  EXPECT_EQ(probe(etcds, "/livez?verbose"), "200 [+]serializable_read ok\nok\n");
  EXPECT_EQ(probe(etcds, "/readyz/non_learner?verbose=true&exclude=non_learner"),
            "200 [+]non_learner ok\nok\n");
  EXPECT_EQ(probe(etcds,
                  "/readyz?exclude=non_learner&verbose&exclude=unknown"
                  "&exclude=data_corruption"),
            "200 [+]serializable_read ok\n[+]linearizable_read ok\nok\n");
  for (const char* path : {"/livez/non_learner", "/readyz/", "/readyzz"}) {
    EXPECT_THAT(probe(etcds, path), testing::StartsWith("404"));
  }
  httplib::Client curl("127.0.0.1", etcds.port(1));
  EXPECT_EQ(curl.Post("/livez", "", "text/plain")->status, 405);
}

TEST(Probes, OnlyTheCorruptAlarmMakesAMemberUnready) {
  Etcds etcds(1);
  const auto raise = [&](pb::AlarmType type) {
    return etcds.status(1, kAlarm, pb::AlarmRequest{pb::AlarmAction::Activate, 1, type});
  };
  ASSERT_EQ(raise(pb::AlarmType::NoSpace), Status());
  EXPECT_EQ(probe(etcds, "/readyz"), "200 ok\n");
  ASSERT_EQ(raise(pb::AlarmType::Corrupt), Status());
  EXPECT_EQ(probe(etcds, "/livez"), "200 ok\n");
  EXPECT_THAT(probe(etcds, "/readyz"),
              testing::StartsWith(
                  "503 [-]data_corruption failed: alarm activated: CORRUPT\n[+]"));
  EXPECT_EQ(probe(etcds, "/readyz?exclude=data_corruption"), "200 ok\n");
  EXPECT_THAT(probe(etcds, "/health?exclude=NOSPACE"), testing::StartsWith("503"));
  EXPECT_THAT(probe(etcds, "/health?exclude=NOSPACE&exclude=CORRUPT"),
              testing::StartsWith("200"));
}

TEST(Probes, MemberWithoutAQuorumIsLiveButNotReady) {
  Etcds etcds(3);
  etcds.kill(2);
  etcds.kill(3);
  csp::Atomic<bool> isWaiting = true;
  csp::Thread readiness([&] {
    EXPECT_THAT(probe(etcds, "/readyz"),
                testing::HasSubstr("[-]linearizable_read failed: etcdserver: "));
    isWaiting = false;
  });
  etcds.depose();
  EXPECT_EQ(probe(etcds, "/livez"), "200 ok\n");
  EXPECT_EQ(probe(etcds, "/readyz?exclude=linearizable_read"), "200 ok\n");
  EXPECT_TRUE(isWaiting);
  etcds.server(1).stop();  // ends the read before its timeout
  readiness.join();
}

}  // namespace
}  // namespace etcdserver
