// Tests the conversions between JSON and messages, and the gateway's routing.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.hpp"
#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/gateway/json_routes.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/codec.hpp"
#include "etcdserverpb/lease_calls.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;

class JsonMapping : public testing::Test {
 protected:
  using Cases = std::vector<std::pair<std::string, std::string>>;

  static std::variant<grpc::Request, grpc::Status> posted(const std::string& path,
                                                          const std::string& body) {
    return translate({.method = "POST", .path = path, .query = {}, .body = body});
  }

  // Each case has a body, and the encoded request or the error message.
  static void expectRequests(const std::string& path, const Cases& cases) {
    for (const auto& [body, expected] : cases) {
      const auto result = posted(path, body);
      const auto* request = std::get_if<grpc::Request>(&result);
      EXPECT_EQ(request ? request->message : std::get<grpc::Status>(result).message,
                expected)
          << body;
    }
  }

  // Returns by how many bytes the estimated length exceeds that of `json`.
  template <class T>
  static std::ptrdiff_t excessOf(const T& value, const std::string& json) {
    std::string written;
    EXPECT_TRUE(appendJson(written, value));
    EXPECT_EQ(written, json);
    EXPECT_EQ(toJson(value).dump(), json);
    return static_cast<std::ptrdiff_t>(jsonLengthOf(value)) - std::ssize(json);
  }
};

TEST_F(JsonMapping, AnIntegerHasAtMostTwentyDigitsAndNoFraction) {
  const Cases cases = {{"0", "0"},
                       {"7", "7"},
                       {"-120", "-120"},
                       {"0.5e1", "5"},
                       {"1200e-2", "12"},
                       {"12e+2", "1200"},
                       {"0e99", "0"},
                       {"1e19", "10000000000000000000"},
                       {"0.01e21", "10000000000000000000"},
                       {"1e20", ""},
                       {"120e-2", ""},
                       {"00", ""},
                       {"-", ""},
                       {".5e1", ""},
                       {"1.e1", ""},
                       {"1e+", ""},
                       {"1e+-1", ""},
                       {"1x", ""}};
  for (const auto& [number, digits] : cases) {
    EXPECT_EQ(integerDigits(number), digits) << number;
  }
}

TEST_F(JsonMapping, AnObjectEndsAtItsMatchingBraceOutsideStrings) {
  const Cases cases = {{"", "|"},
                       {" \t\r\n{} \n{} ", "{}|{} "},
                       {R"({"a":{"b":{}}}})", R"({"a":{"b":{}}}|})"},
                       {R"({"{":"\"}"}x)", R"({"{":"\"}"}|x)"},
                       {R"({"a":"\\"}x)", R"({"a":"\\"}|x)"},
                       {R"({\}x)", R"({\}|x)"},
                       {R"({"a":{})", R"({"a":{}|)"},
                       {R"({"a\)", R"({"a\|)"},
                       {"[{}] {}", "[{}] {}|"}};
  for (const auto& [text, parts] : cases) {
    std::string_view rest = text;
    const std::string_view object = takeJsonObject(rest);
    EXPECT_EQ(base::text(object, "|", rest), parts);
  }
}

TEST_F(JsonMapping, TheParserKeepsEveryKindOfValue) {
  const Cases cases = {
      {"", "{}"},
      {R"([null,true,false,-1,18446744073709551615,0.5,2.0,"a",[[]],{"b":{}}])",
       R"([null,true,false,-1,18446744073709551615,0.5,2,"a",[[]],{"b":{}}])"},
      {R"({"a":[1],"b":2})", R"({"a":[1],"b":2})"},
      {R"({"a":1,)", "null"},
      {"{} x", "null"}};
  for (const auto& [body, tree] : cases) EXPECT_EQ(parseRequest(body).dump(), tree);
}

TEST_F(JsonMapping, Base64FollowsRfc4648AndPaddingIsOptional) {
  const Cases encodings = {{"", ""},        {"f", "Zg=="},        {"fo", "Zm8="},
                           {"foo", "Zm9v"}, {"foob", "Zm9vYg=="}, {"\xfb\xff", "+/8="}};
  for (const auto& [bytes, text] : encodings) {
    EXPECT_EQ(toBase64(bytes), text);
    EXPECT_EQ(fromBase64(text).value_or("invalid"), bytes);
    EXPECT_EQ(fromBase64(text.substr(0, text.find('='))).value_or("invalid"), bytes);
  }
  EXPECT_EQ(fromBase64("Zm9v\r\nYg==\r\n").value_or("invalid"), "foob");
  for (const char* invalid : {"Z", "Zm9vY", "Zg==Zg==", "Zm9v    ", "Zm9*"}) {
    EXPECT_FALSE(fromBase64(invalid)) << invalid;
  }
}

TEST_F(JsonMapping, EachKindOfFieldAcceptsOnlyItsOwnValues) {
  const std::string invalid = "invalid value for ";
  const std::string notInteger = "; expected an integer that fits the field";
  const std::string notName = "sort_order; expected one of the names in etcd's API";
  const auto sortedBy = [](int order) {
    return pb::marshal(pb::RangeRequest{.sortOrder = static_cast<pb::SortOrder>(order)});
  };
  expectRequests(
      "/v3/kv/range",
      {{R"({"keysOnly":true,"count_only":false})",
        pb::marshal(pb::RangeRequest{.keysOnly = true})},
       {R"({"keys_only":"true"})", invalid + "keys_only; expected true or false"},
       {R"({"keys_only":[]})", invalid + "keys_only; expected true or false"},
       {R"({"sort_order":"NONE"})", sortedBy(0)},
       {R"({"sort_order":"1"})", sortedBy(1)},
       {R"({"sort_order":7})", sortedBy(7)},
       {R"({"sort_order":"ascend"})", invalid + notName},
       {R"({"sort_order":{}})", invalid + notName},
       {R"({"limit":[1]})", invalid + "limit" + notInteger},
       {R"({"key":1234})", invalid + "key; keys and values are base64"},
       {R"({"limit":"x","revision":"x"})", invalid + "limit" + notInteger},
       {R"({"keysonly":1,"Key":1})", ""}});
  expectRequests("/v3/cluster/member/update",
                 {{R"({"ID":"18446744073709551615","peerURLs":["a:1","b:2"]})",
                   pb::marshal(pb::MemberRequest{UINT64_MAX, {"a:1", "b:2"}})},
                  {R"({"ID":-1})", invalid + "ID" + notInteger},
                  {R"({"peerURLs":"a:1"})", invalid + "peerURLs"},
                  {R"({"peerURLs":["a:1",2]})", invalid + "peerURLs"}});
  expectRequests("/v3/auth/role/add", {{R"({"name":1})", invalid + "name"}});
}

TEST_F(JsonMapping, AComparisonHasOneOperandBesideItsOtherFields) {
  const std::string twice = "; set a field once, and only one of alternatives";
  const pb::Compare full{
      .target = pb::CompareTarget::Lease, .key = "a", .lease = 1, .rangeEnd = "b"};
  expectRequests(
      "/v3/kv/txn",
      {{R"({"compare":[{"target":"LEASE","key":"YQ==","lease":1,"range_end":"Yg=="}]})",
        pb::marshal(pb::TxnRequest{{full}, {}, {}})},
       {R"({"compare":[{"lease":1,"version":1}]})", "invalid value for version" + twice},
       {R"({"success":[{"request_put":{"lease":1,"lease":1}}]})",
        "invalid value for lease" + twice},
       {R"({"success":[{"request_put":1}]})", "invalid value for request_put"}});
}

TEST_F(JsonMapping, TheEstimatedLengthIsTightIfNumbersHaveAllTheirDigits) {
  EXPECT_EQ(excessOf(std::int64_t{INT64_MIN}, R"("-9223372036854775808")"), 0);
  EXPECT_EQ(excessOf(std::string("f"), R"("Zg==")"), 0);
  EXPECT_EQ(excessOf(std::string("foo"), R"("Zm9v")"), 0);
  EXPECT_EQ(excessOf(std::optional<std::string>("foob"), R"("Zm9vYg==")"), 0);
  // The estimate counts a comma after the last element too.
  EXPECT_EQ(excessOf(std::vector<std::string>{"f", "fo"}, R"(["Zg==","Zm8="])"), 1);
  EXPECT_EQ(excessOf(pb::LeaseStatus{INT64_MIN}, R"({"ID":"-9223372036854775808"})"), 1);
}

TEST_F(JsonMapping, OnlyLongNumbersAreQuotedAndOnlyBytesAreEncoded) {
  EXPECT_GE(excessOf(std::uint32_t{7}, "7"), 0);
  EXPECT_GE(excessOf(true, "true"), 0);
  EXPECT_GE(excessOf(pb::AlarmType::NoSpace, R"("NOSPACE")"), 0);
  EXPECT_GE(excessOf(pb::Text("foo"), R"("foo")"), 0);
  EXPECT_GE(excessOf(pb::LeaseStatus(), "{}"), 0);
  std::string written;
  EXPECT_FALSE(appendJson(written, pb::AlarmType::None));
  EXPECT_FALSE(appendJson(written, std::vector<std::string>()));
  EXPECT_FALSE(appendJson(written, std::optional<std::string>()));
  EXPECT_EQ(written, "");
}

TEST_F(JsonMapping, EachStatusCodeHasItsHttpStatus) {
  using enum grpc::Code;
  const std::vector<std::pair<grpc::Code, int>> cases = {
      {Canceled, 499},          {Unknown, 500},
      {InvalidArgument, 400},   {DeadlineExceeded, 504},
      {NotFound, 404},          {PermissionDenied, 403},
      {ResourceExhausted, 429}, {FailedPrecondition, 400},
      {OutOfRange, 400},        {Unimplemented, 501},
      {Internal, 500},          {Unavailable, 503},
      {DataLoss, 500},          {Unauthenticated, 401}};
  for (const auto& [code, status] : cases) EXPECT_EQ(jsonError({code}).status, status);
}

TEST_F(JsonMapping, LeasesAreAlsoServedUnderTheirOlderPrefix) {
  for (const char* path :
       {"/v3/lease/revoke", "/v3/kv/lease/revoke", "/v3beta/kv/lease/revoke"}) {
    EXPECT_EQ(std::get<grpc::Request>(posted(path, "")).method, kLeaseRevoke);
  }
  EXPECT_EQ(std::get<grpc::Status>(posted("/v3/kv/watch", "")).code,
            grpc::Code::NotFound);
  const auto get =
      translate({.method = "GET", .path = "/v3/kv/range", .query = {}, .body = ""});
  EXPECT_EQ(std::get<grpc::Status>(get).code, grpc::Code::Unimplemented);
}

TEST_F(JsonMapping, AnEmptyBodyIsAnEmptyRequestExceptInAStream) {
  EXPECT_TRUE(std::get<grpc::Request>(posted("/v3/kv/range", " ")).hasMessage);
  EXPECT_TRUE(std::get<grpc::Request>(posted("/v3/watch", "{}")).hasMessage);
  EXPECT_FALSE(std::get<grpc::Request>(posted("/v3/watch", " ")).hasMessage);
}

TEST_F(JsonMapping, ACallNeedsALeaderIfItsHttpRequestDoes) {
  raftnet::HttpRequest request{"POST", "/v3/watch", {}, ""};
  for (const bool needsLeader : {false, true}) {
    request.needsLeader = needsLeader;
    EXPECT_EQ(std::get<grpc::Request>(translate(request)).needsLeader, needsLeader);
  }
}

}  // namespace
}  // namespace etcdserver
