// Tests --cors, --host-whitelist, --enable-grpc-gateway and the limit on bodies.
#include "etcdserver/gateway/access_control.hpp"

#include <gmock/gmock.h>

#include "etcdserver/testing/raw_http_test.hpp"
#include "rafthttp/certificates_test.hpp"

namespace etcdserver {
namespace {

using namespace test;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::string fetch(Etcds& etcds, const std::string& start, const std::string& headers) {
  return RawHttp(etcds, start + " HTTP/1.1", R"({"key":"YQ=="})", headers).readUntil();
}

TEST(AccessControl, AllowsEveryOriginAndHostByDefault) {
  Etcds etcds(1);
  for (const char* start : {"OPTIONS /v3/kv/put", "POST /v3/kv/range", "GET /version"}) {
    const std::string response = fetch(etcds, start, "Host: any.example\r\n");
    EXPECT_THAT(response, StartsWith("HTTP/1.1 200 "));
    EXPECT_THAT(response, HasSubstr("\r\nAccess-Control-Allow-Origin: *\r\n"));
    EXPECT_THAT(response, HasSubstr("-Headers: accept, content-type, authorization\r\n"));
  }
  EXPECT_EQ(etcds.get(1), "");  // the preflight request was not executed
}

TEST(AccessControl, NamesOnlyListedOriginsInTheResponse) {
  Etcds etcds(1, {.cors = {"https://a.example", "http://b.example:8080"}});
  for (const char* start : {"OPTIONS /v3/kv/put", "POST /v3/nosuch"}) {
    EXPECT_THAT(fetch(etcds, start, "Host: x\r\norigin: http://b.example:8080\r\n"),
                HasSubstr("Access-Control-Allow-Origin: http://b.example:8080\r\n"));
    for (const char* other : {"Origin: http://b.example\r\n", "Origin: *\r\n", ""}) {
      EXPECT_THAT(fetch(etcds, start, base::text("Host: x\r\n", other)),
                  Not(HasSubstr("Access-Control")));
    }
  }
}

TEST(AccessControl, RejectsUnlistedHostsButNotGrpc) {
  Etcds etcds(1, {.hostWhitelist = {"good.example", "::1"}});
  for (const char* host : {"good.example", "good.example:2379", "[::1]:2379", "[::1]"}) {
    EXPECT_THAT(fetch(etcds, "POST /v3/kv/range", base::text("Host: ", host, "\r\n")),
                StartsWith("HTTP/1.1 200 "));
  }
  for (const char* start : {"POST /v3/kv/put", "GET /health", "OPTIONS /"}) {
    for (const char* host : {"bad.example", "good.example.bad.example:2379"}) {
      EXPECT_THAT(fetch(etcds, start, base::text("Host: ", host, "\r\n")),
                  StartsWith("HTTP/1.1 421 "));
    }
  }
  EXPECT_THAT(fetch(etcds, "GET /version", "").substr(9), StartsWith("4"));
  EXPECT_EQ(etcds.get(1), "");
}

TEST(AccessControl, DoesNotCheckTheHostOverTls) {
  const rafthttp::Authority authority("ca");
  rafthttp::TlsInfo tls = authority.sign("member", "IP:127.0.0.1");
  tls.trustedCaFile.clear();
  Etcds etcds(1, {.clientTls = tls, .hostWhitelist = {"good.example"}});
  httplib::SSLClient curl("127.0.0.1", etcds.port(1));
  curl.enable_server_certificate_verification(false);
  const httplib::Result response = curl.Get("/version");
  EXPECT_EQ(response ? response->status : 0, 200);
}

TEST(AccessControl, DisabledGatewayLeavesGrpcAndHealth) {
  Etcds etcds(1, {.enableGrpcGateway = false});
  for (const char* start : {"POST /v3/kv/put", "POST /v3beta/kv/put"}) {
    EXPECT_THAT(fetch(etcds, start, "Host: x\r\n"), StartsWith("HTTP/1.1 404 "));
  }
  EXPECT_THAT(fetch(etcds, "GET /health", "Host: x\r\n"), StartsWith("HTTP/1.1 200 "));
  EXPECT_EQ(etcds.get(1), "");
}

// The part of the body that fits is a valid request, which must not be executed.
TEST(AccessControl, OversizedBodyGetsCode8InJson) {
  Etcds etcds(1);
  const std::string body = R"({"key":"YQ=="})" + std::string(3'000'000, ' ');
  const std::string response =
      RawHttp(etcds, "POST /v3/kv/put HTTP/1.1", body).readUntil();
  EXPECT_THAT(response, StartsWith("HTTP/1.1 429 "));
  EXPECT_THAT(response,
              HasSubstr(R"("code":8,"message":"grpc: received message larger)"));
  EXPECT_THAT(response, HasSubstr("Access-Control-Allow-Origin"));
  EXPECT_THAT(RawHttp(etcds, "POST /members HTTP/1.1", body).readUntil(),
              StartsWith("HTTP/1.1 413 "));
  EXPECT_EQ(etcds.get(1), "");
}

}  // namespace
}  // namespace etcdserver
