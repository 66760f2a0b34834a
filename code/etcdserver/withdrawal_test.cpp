// Tests that a client port does not propose an old JSON write whose client has left.
#include <gmock/gmock.h>
#include <sys/socket.h>

#include <string>
#include <string_view>
#include <thread>

#include "etcdserver/ports.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

// Only the gRPC port sees the first byte, which does not yet identify the protocol.
TEST(HalfClosedJsonPut, IsServedUnlessItsFirstByteIsOld) {
  using grpc::test::ByHand;
  SoloMember member({.flags = {.listenClientUrl = "http://127.0.0.1:0"}});
  SoloPart<Ports> ports(member, raftnet::HttpServer::Handle([](raftnet::HttpCall) {}));
  const std::string url = base::text("http://127.0.0.1:", ports.port());
  const std::string_view put =
      "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 14\r\n\r\n"
      R"({"key":"YQ=="})";
  const auto sendWithFin = [](const ByHand& client, std::string_view bytes) {
    ::send(client.socket.get(), bytes.data(), bytes.size(), MSG_MORE);
    ::shutdown(client.socket.get(), SHUT_WR);
    return client.readUntil("\r\n");
  };
  const ByHand old(url);
  const ByHand patient(url);
  const ByHand young(url);
  ASSERT_TRUE(old.send(put.substr(0, 1)) && patient.send(put.substr(0, 1)));
  std::this_thread::sleep_for(raftnet::kMinAbandonedAge + 100ms);

  EXPECT_THAT(sendWithFin(old, put.substr(1)), testing::StartsWith("HTTP/1.1 499"));
  EXPECT_EQ(member.service.revision(), 1);
  ASSERT_TRUE(patient.send(put.substr(1)));
  EXPECT_THAT(patient.readUntil("\r\n"), testing::StartsWith("HTTP/1.1 200"));
  const csp::TimePoint start = csp::Clock::now();
  const std::string response = sendWithFin(young, put);
  if (csp::Clock::now() - start <
      raftnet::kMinAbandonedAge / 2) {  // else it was not young
    EXPECT_THAT(response, testing::StartsWith("HTTP/1.1 200"));
  }
}

}  // namespace
}  // namespace etcdserver::test
