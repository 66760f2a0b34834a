// The health check that load balancers use.
#include "raftdaemon/health.hpp"

#include "kv/api_test.hpp"

namespace kv {
namespace {

TEST_F(Api, ReportsHealthInEtcdsFormat) {
  ASSERT_EQ(put("color", "blue"), 204);
  const auto answer = client().Get("/health");
  EXPECT_EQ(answer->status, 200);
  EXPECT_EQ(answer->body, "{\"health\":\"true\",\"reason\":\"\"}\n");
}

TEST_F(Api, IsUnhealthyWithoutALeader) {
  ASSERT_EQ(put("color", "blue"), 204);
  const std::string second = R"({"peerURLs": ["http://127.0.0.1:2"]})";  // never answers
  ASSERT_EQ(client().Post("/members", second, "")->status, 201);
  while (server().status().softState.lead != raft::kNone) csp::yield();
  const auto answer = client().Get("/health");
  EXPECT_EQ(answer->status, 503);
  EXPECT_EQ(answer->body, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n");
  EXPECT_EQ(client().Get("/health?serializable=true")->status, 200)
      << "a serializable check needs no leader";
}

}  // namespace
}  // namespace kv
