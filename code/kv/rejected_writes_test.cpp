// Tests which requests raftkv rejects while its data is deleted.
#include <gtest/gtest.h>

#include "kv/routes_test.hpp"

namespace kv {
namespace {

using raftdaemon::test::expectLike;

// A base class, so that the flag outlives the HTTP server of Routes.
struct DeletionFlag {
  csp::Atomic<bool> isDeleted = false;
};

class RoutesWithoutData : protected DeletionFlag, public Routes {
  raftnet::HttpServer::Handle makeApi() override {
    return newApi(flags_, *server_, store_, [this] { return isDeleted.load(); });
  }
};

TEST_F(RoutesWithoutData, RejectOnlyWrites) {
  start(1);
  EXPECT_EQ(send("PUT", "/kv/a", "1"), "204 ");
  isDeleted = true;
  expectLike(send("PUT", "/kv/a", "2"), "507 this member rejects writes, because *");
  expectLike(send("DELETE", "/kv/a"), "507 this member rejects writes, because *");
  EXPECT_EQ(send("GET", "/kv/a"), "200 1");
  expectLike(send("GET", "/snapshot"), "200 *");
  expectLike(send("POST", "/members", R"({"peerURLs": ["unix:2"], "isLearner": true})"),
             "201 *");
  isDeleted = false;
  EXPECT_EQ(send("DELETE", "/kv/a"), "204 ");
}

}  // namespace
}  // namespace kv
