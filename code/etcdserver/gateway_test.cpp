// Tests of the JSON gateway and the other HTTP routes on the client port.
#include "etcdserver/gateway.hpp"

#include <gtest/gtest.h>

#include <ctime>

#include "base/rounds_test.hpp"
#include "etcdserver/json.hpp"
#include "etcdserver/members_test.hpp"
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
  EXPECT_TRUE(post("/v3/auth/enable", "{}").starts_with("501 "));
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

TEST(Gateway, ErrorNamesTheInvalidFieldOrBody) {
  const auto wrong = [](const char* name) {
    return base::text("invalid value for ", name, "; keys and values are base64");
  };
  EXPECT_EQ(translated("/v3/kv/put", R"({"key":"hello"})"), wrong("key"));
  EXPECT_EQ(translated("/v3/kv/range", R"({"limit":1.5})"), wrong("limit"));
  EXPECT_EQ(translated("/v3/kv/range", R"({"limit":"9223372036854775808"})"),
            wrong("limit"));
  EXPECT_EQ(translated("/v3/kv/txn", R"({"compare":[{"target":"SIZE"}]})"),
            wrong("target"));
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
