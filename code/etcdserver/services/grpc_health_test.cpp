// Tests gRPC's Health service.
#include "etcdserver/services/grpc_health.hpp"

#include <gtest/gtest.h>

#include "etcdserver/testing/talk_test.hpp"

namespace etcdserver {
namespace {

using namespace test;

struct ServiceName {
  std::string name = {};

  static void fields(auto& m, auto field) { field(1, "service", m.name); }
};

struct ServingStatus {
  int status = 0;

  static void fields(auto& m, auto field) { field(1, "status", m.status); }
};

TEST(GrpcHealth, KnowsOnlyTheServiceWithTheEmptyName) {
  Etcds etcds(1);
  EXPECT_EQ(etcds.ask<ServingStatus>(1, kHealthCheck, ServiceName()).status, 1);
  EXPECT_EQ(etcds.status(1, kHealthCheck, ServiceName{"nosuch"}),
            (Status{Code::NotFound, "unknown service"}));
  EXPECT_EQ(etcds.client(1)->call(kHealthList, "").messages,
            std::vector<std::string>{"\x0a\x04\x12\x02\x08\x01"});
}

TEST(GrpcHealth, WatchSendsTheStatusAndStaysOpenUntilTheMemberStops) {
  Etcds etcds(1);
  Talk<ServingStatus> known(etcds.client(1), kHealthWatch, ServiceName());
  Talk<ServingStatus> unknown(etcds.client(1), kHealthWatch, ServiceName{"nosuch"});
  known.finish();
  EXPECT_EQ(known.next().status, 1);
  EXPECT_EQ(unknown.next().status, 3);
  etcds.put(1, "a", "1");
  EXPECT_TRUE(known.isOpen());
  EXPECT_TRUE(unknown.isOpen());
  etcds.server(1).stop();
  EXPECT_EQ(known.end().code, Code::Unavailable);
}

}  // namespace
}  // namespace etcdserver
