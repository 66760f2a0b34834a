// Tests of the JSON gateway and the other HTTP routes on the client port.
#include "etcdserver/gateway/gateway.hpp"

#include <gtest/gtest.h>

#include <ctime>

#include "base/rounds_test.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/testing/raw_http_test.hpp"
#include "rafthttp/http.hpp"

namespace etcdserver {
namespace {

using namespace test;

std::string said(const httplib::Result& answer) {
  return answer ? base::text(answer->status, " ", answer->body) : "nothing";
}

std::string translated(const char* path, std::string body) {
  const auto asked =
      translate({.method = "POST", .path = path, .query = {}, .body = std::move(body)});
  const auto* call = std::get_if<grpc::Request>(&asked);
  return call ? call->message : std::get<Status>(asked).message;
}

TEST(Gateway, ServesPutsRangesAndErrorsInJson) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  curl.set_keep_alive(true);
  const auto post = [&](const char* path, const std::string& body) {
    return said(curl.Post(path, body, "text/plain"));
  };
  const std::string header = R"(200 {"header":{"cluster_id":"7","member_id":"1",)"
                             R"("revision":"2","raft_term":"2"})";
  EXPECT_EQ(post("/v3/kv/put", R"({"key": "YQ==", "value": "MQ=="})"), header + "}\n");
  EXPECT_EQ(post("/v3beta/kv/range", R"({"key": "YQ=="})"),
            header + R"(,"kvs":[{"key":"YQ==","create_revision":"2","mod_revision":"2",)"
                     R"("version":"1","value":"MQ=="}],"count":"1"})"
                     "\n");
  EXPECT_EQ(post("/v3/kv/put", ""),
            R"(400 {"error":"etcdserver: key is not provided","code":3,)"
            R"("message":"etcdserver: key is not provided"})"
            "\n");
#if STAGE >= AUTH
  EXPECT_TRUE(post("/v3/auth/enable", "{}").ends_with("user does not exist\"}\n"));
#else
  EXPECT_TRUE(post("/v3/auth/enable", "{}").starts_with("501 "));
#endif
  // Under a sanitizer, the largest request would exceed the request timeout.
  const std::size_t most = 1'570'000;
  const auto largest = toBase64(std::string(std::min(most, base::rounds(most)), 'x'));
  EXPECT_TRUE(post("/v3/kv/put", R"({"key":"YQ","value":")" + largest + "\"}")
                  .starts_with("200 "));
}

TEST(Gateway, HealthVersionAndMetricsAreAtTheSamePort) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  EXPECT_EQ(said(curl.Get("/version")),
            R"(200 {"etcdserver":"3.6.0","etcdcluster":"3.6.0"})"
            "\n");
  EXPECT_NE(said(curl.Get("/metrics")).find("\netcd_debugging_mvcc_current_revision 1\n"),
            std::string::npos);
  EXPECT_EQ(curl.Get("/health")->status, 200);
  etcds.status(1, kAlarm,
               pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace});
  EXPECT_EQ(said(curl.Get("/health")),
            R"(503 {"health":"false","reason":"ALARM NOSPACE"})"
            "\n");
  EXPECT_EQ(curl.Get("/health?exclude=NOSPACE")->status, 200);
}

TEST(Gateway, AcceptsAlternativeJsonSpellings) {
  const std::string wanted =
      pb::marshal(pb::RangeRequest{.key = "\xfb\xff",
                                   .rangeEnd = "b",
                                   .limit = -1,
                                   .sortOrder = pb::SortOrder::Descend});
  for (const char* body :
       {R"({"key":"+/8=","range_end":"Yg==","limit":"-1","sort_order":"DESCEND"})",
        R"({"key":"-_8","rangeEnd":"Yg\n==","limit":-1,)"
        R"("sortOrder":2,"revision":null,"x":[]})"}) {
    EXPECT_EQ(translated("/v3/kv/range", body), wanted) << body;
  }
}

TEST(Gateway, AcceptsIntegersWithAFractionOrExponentExactly) {
  const std::map<std::string, std::int64_t> numbers = {
      {"30.0", 30},
      {"3e1", 30},
      {"300E-1", 30},
      {"-0.15e+2", -15},
      {"-0.0", 0},
      {"9007199254740993.0", 9'007'199'254'740'993},
      {"9.223372036854775807e18", INT64_MAX}};
  for (const auto& [text, number] : numbers) {
    for (const std::string& json : {text, '"' + text + '"'}) {
      EXPECT_EQ(translated("/v3/kv/range", R"({"limit":)" + json + "}"),
                pb::marshal(pb::RangeRequest{.limit = number}))
          << json;
    }
  }
}

TEST(Gateway, IgnoresBytesAfterTheRequest) {
  for (const char* rest : {" x", "}", R"({"key":"Yg=="})"}) {
    EXPECT_EQ(translated("/v3/kv/range", base::text(R"( {"x":"}","key":"YQ=="})", rest)),
              pb::marshal(pb::RangeRequest{"a"}));
  }
}

TEST(Gateway, RejectsRepeatedFieldsAndSeveralAlternatives) {
  for (const char* body : {R"({"compare":[{"version":0,"value":"YQ=="}]})",
                           R"({"success":[{"request_put":{},"request_range":{}}]})",
                           R"({"success":[],"success":[{}]})",
                           R"({"compare":[{"range_end":"YQ==","rangeEnd":"YQ=="}]})"}) {
    EXPECT_TRUE(translated("/v3/kv/txn", body).ends_with("only one of alternatives"))
        << body;
  }
  EXPECT_EQ(translated("/v3/kv/txn", R"({"compare":[{"version":1,"value":null}]})"),
            pb::marshal(pb::TxnRequest{{{.version = 1}}, {}, {}}));
}

TEST(Gateway, ReportsThatAuthenticationIsOff) {
  Etcds etcds(1);
  EXPECT_EQ(
      etcds.status(1, kAuthenticate, pb::EmptyRequest()),
      (Status{Code::FailedPrecondition, "etcdserver: authentication is not enabled"}));
  httplib::Client curl("127.0.0.1", etcds.port(1));
  const auto post = [&](const char* path) { return said(curl.Post(path, "{}", "")); };
  EXPECT_TRUE(post("/v3/auth/authenticate").ends_with("is not enabled\"}\n"));
  EXPECT_TRUE(post("/v3/auth/status").ends_with("},\"authRevision\":\"1\"}\n"));
  EXPECT_TRUE(post("/v3/nosuch").starts_with("404 "));
}

TEST(Gateway, HashCoversKeysAndAlarmsButNotTheLog) {
  Etcds one(1);
  const auto hash = [&] {
    return one.ask<pb::HashKVResponse>(1, kHash, pb::EmptyRequest()).hash;
  };
  const std::uint32_t empty = hash();
  EXPECT_NE(empty, 0U);  // JSON would omit the field
  one.status(1, kDeleteRange, pb::DeleteRangeRequest{"nosuch"});
  EXPECT_EQ(hash(), empty);
  one.put(1, "a", "1");
  const std::uint32_t withKey = hash();
  EXPECT_NE(withKey, empty);
  one.status(1, kAlarm,
             pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace});
  EXPECT_NE(hash(), withKey);
}

TEST(Gateway, DebugVarsShowTheRaftStatus) {
  Etcds etcds(1);
  httplib::Client curl("127.0.0.1", etcds.port(1));
  const Json variables = Json::parse(curl.Get("/debug/vars")->body);
  EXPECT_EQ(variables.at("raft.status").at("raftState"), "StateLeader");
  EXPECT_FALSE(variables.at("cmdline").empty());
  EXPECT_EQ(curl.Post("/debug/vars")->status, 405);
}

TEST(Gateway, CompressedGrpcMessageLearnsTheSupportedEncoding) {
  Etcds etcds(1);
  const RawHttp client(etcds);
  client.send(RawHttp::preface() + RawHttp::headers(1, kRange) +
              RawHttp::frame(RawHttp::Data, 1, 1, {"\1\0\0\0\1x", 6}));
  auto headers = client.responseHeaders();
  EXPECT_EQ(headers["grpc-status"], "12");
  EXPECT_EQ(headers["grpc-accept-encoding"], "identity");
}

TEST(Gateway, ErrorNamesTheInvalidFieldOrBody) {
  EXPECT_EQ(translated("/v3/kv/put", R"({"key":"hello"})"),
            "invalid value for key; keys and values are base64");
  for (const char* limit : {"1.5", "15e-1", "1e19", R"("9223372036854775808")", R"("")",
                            R"("030")", R"("+3")", R"("3.")", R"("3e")", R"("3 ")",
                            "1.00000000000000000001", R"("1e9999999999")", "true"}) {
    EXPECT_EQ(translated("/v3/kv/range", base::text(R"({"limit":)", limit, "}")),
              "invalid value for limit; expected an integer that fits the field")
        << limit;
  }
  EXPECT_EQ(translated("/v3/kv/txn", R"({"compare":[{"target":"SIZE"}]})"),
            "invalid value for target; expected one of the names in etcd's API");
  std::string manyNames = "{";
  for (int i = 0; i < 100; ++i) manyNames += base::text("\"", i, "\":1,");
  for (const std::string& body :
       {std::string("key=a"), std::string("[]"), manyNames + "\"\":1}",
        "{\"x\":" + std::string(10'000, '[') + std::string(10'000, ']') + "}"}) {
    EXPECT_EQ(translated("/v3/kv/txn", body), "the body is not a valid JSON request");
  }
}

std::string repeated(const std::string& text, std::size_t count) {
  std::string all;
  for (std::size_t i = 0; i < count; ++i) all += text;
  return all;
}

TEST(Gateway, AcceptsJsonUpToEachLimit) {
  const auto nested = [](std::size_t depth) {
    return std::string(depth, '[') + std::string(depth, ']');
  };
  const auto object = [](std::size_t fields) {
    return "{" + repeated(R"("a":[],)", fields - 1) + R"("b":{"c":1}})";
  };
  const auto list = [](std::size_t size) {
    return "[" + repeated("0,", size - 1) + "0]";
  };
  EXPECT_FALSE(parseRequest(nested(527)).is_null());
  EXPECT_TRUE(parseRequest(nested(528)).is_null());
  EXPECT_FALSE(parseRequest(object(64)).is_null());
  EXPECT_TRUE(parseRequest(object(65)).is_null());
  EXPECT_FALSE(parseRequest(list(399'998)).is_null());
  EXPECT_TRUE(parseRequest(list(399'999)).is_null());
}

// Each body is compared with a flat list of numbers that has at least as many tokens. The
// times are CPU times, so other processes do not affect them.
TEST(Gateway, ParsesEveryShapeOfJsonInLinearTime) {
  const auto timeOf = [](const std::string& value) {
    const std::clock_t start = std::clock();
    EXPECT_NE(translated("/v3/kv/txn", R"({"success":)" + value + "}"),
              "the body is not a valid JSON request");
    return std::clock() - start;
  };
  const std::string objects = "[" + repeated("{},", 6000) + "{}]";
  std::string fields;
  for (int i = 0; i < 8; ++i) fields += base::text(",\"", i, "\":0");
  const std::clock_t flat = timeOf("[" + repeated("0,", 30'000) + "0]");
  for (const std::string& value :
       {objects, "[" + repeated(R"({"a":0,"a":{}},)", 3000) + "{}]",
        repeated(R"({"a":)", 500) + objects + repeated(fields + "}", 500)}) {
    ASSERT_LT(timeOf(value), 10 * flat) << value.substr(0, 20);
  }
}

}  // namespace
}  // namespace etcdserver
