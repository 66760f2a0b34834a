// Tests of encoding and decoding. The check `api` tests compatibility with real etcd.
#include "etcdserverpb/codec.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserverpb/raft_internal.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserverpb/names.hpp"
#endif

namespace etcdserverpb {
namespace {

using namespace std::string_literals;

TxnRequest nested(int times) {
  TxnRequest r;
  for (int i = 0; i < times; ++i) r = {{}, {{std::move(r)}}, {}};
  return r;
}

TEST(Tables, EncodingOmitsZeroFields) {
  EXPECT_EQ(marshal(PutRequest{.key = "k", .value = "vv", .prevKv = true}),
            "\x0a\x01k\x12\x02vv\x20\x01");
  EXPECT_EQ(marshal(PutRequest()), "");
  EXPECT_EQ(marshal(PutResponse()), "\x0a\x00"s)
      << "a nested message is encoded even if it is empty";
}

TEST(Tables, KeyValueEncodingMatchesTheStoresEncoding) {
  const KeyValue kv{"k", 2, 300, 4, std::string(200, 'v'), -7};
  EXPECT_EQ(marshal(kv), kv.encode());
  EXPECT_EQ(*unmarshal<KeyValue>(kv.encode()), kv);
}

TEST(Tables, NestedRequestSurvivesARoundTrip) {
  const PutRequest large{.key = "k", .value = std::string(20'000, 'v'), .lease = -1};
  const TxnRequest txn{{{.target = CompareTarget::Mod, .key = "k", .rangeEnd = "l"}},
                       {{large}, {nested(2)}},
                       {{RangeRequest{.sortOrder = SortOrder::Descend}}, {}}};
  const std::string bytes =
      marshal(InternalRaftRequest{.header = {.id = 9}, .request = txn});
  const auto read = unmarshal<InternalRaftRequest>(bytes, {.isStrict = true});
  ASSERT_TRUE(read);
  const auto& again = std::get<TxnRequest>(read->request);
  EXPECT_EQ(std::get<PutRequest>(again.success.at(0).request).value, large.value);
  EXPECT_EQ(again.compare.at(0).rangeEnd, "l");
  EXPECT_EQ(again.failure.size(), 2U);
  EXPECT_EQ(marshal(*read), bytes);
}

TEST(Tables, LastAlternativeOfAOneofWins) {
  const auto op = unmarshal<RequestOp>(marshal(RequestOp{PutRequest{.key = "a"}}) +
                                       marshal(RequestOp{RangeRequest{.key = "b"}}));
  EXPECT_EQ(std::get<RangeRequest>(op->request).key, "b");
}

// INV-APPLY-4
TEST(Tables, UnknownFieldIsSkippedUnlessDecodingIsStrict) {
  const std::string bytes = "\x38\x01\x0a\x01k";
  EXPECT_EQ(unmarshal<PutRequest>(bytes)->key, "k");
  EXPECT_EQ(unmarshal<PutRequest>(bytes, {.isStrict = true}).error(), unknownField(7));
}

TEST(Tables, RejectsMalformedInputAndInputOverTheLimits) {
  EXPECT_EQ(unmarshal<PutRequest>("\x08\x01").error(), base::Errc::WrongWireType);
  EXPECT_EQ(unmarshal<PutRequest>("\x0a\x05k").error(), base::Errc::UnexpectedEof);
  EXPECT_TRUE(unmarshal<TxnRequest>(marshal(nested(128))));
  EXPECT_EQ(unmarshal<TxnRequest>(marshal(nested(200))).error(),
            base::Errc::NestedTooDeep);
  const std::string five = marshal(nested(2));
  EXPECT_TRUE(unmarshal<TxnRequest>(five, {.mostMessages = 5}));
  EXPECT_EQ(unmarshal<TxnRequest>(five, {.mostMessages = 4}).error().message(),
            "etcdserver: too many operations in txn request");
}

#if STAGE >= JOIN_ETCD
TEST(Tables, EveryStringMustBeUtf8) {
  const auto errorOf = [](const std::string& role, Rules rules = {}) {
    const InternalRaftRequest entry{.auth = AuthUserGrantRoleRequest{"ada", role}};
    return unmarshal<InternalRaftRequest>(marshal(entry), rules).error();
  };
  for (const std::string& valid : {"jos\xc3\xa9"s, "\0"s, "\xf4\x8f\xbf\xbf"s}) {
    EXPECT_FALSE(errorOf(valid));
  }
  // Latin-1, a truncated character, an overlong form, a surrogate, and U+110000.
  for (const char* invalid :
       {"jos\xe9", "\xe2\x82", "\xc0\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80"}) {
    EXPECT_EQ(errorOf(invalid), Errc::InvalidUtf8);
    EXPECT_FALSE(errorOf(invalid, {.allowsInvalidUtf8 = true}));
  }
  EXPECT_EQ(unmarshal<User>(marshal(User{.roles = {"a", "\xe9"}})).error(),
            Errc::InvalidUtf8);
  EXPECT_TRUE(unmarshal<PutRequest>(marshal(PutRequest{.key = "\xe9"})));
}

#endif

#if STAGE >= PLANTED_BUGS
// Tests the codec against bytes that are written out, and the limits of the decoder.

struct PackedNumbers {
  std::vector<std::uint64_t> numbers = {};

  static void fields(auto& m, auto field) { field(1, "numbers", m.numbers); }
};

TEST(WireFormat, AVarintGrowsByOneByteForEverySevenBits) {
  EXPECT_EQ(marshal(CompactionRequest{127}), "\x08\x7f");
  EXPECT_EQ(marshal(CompactionRequest{128}), "\x08\x80\x01");
  EXPECT_EQ(marshal(CompactionRequest{16'384}), "\x08\x80\x80\x01");
  EXPECT_EQ(marshal(CompactionRequest{-1}), "\x08" + std::string(9, '\xff') + "\x01");
}

TEST(WireFormat, RepeatedNumbersArePackedIntoOneField) {
  const PackedNumbers message{{0, 127, 128, 300}};
  const std::string bytes = "\x0a\x06\x00\x7f\x80\x01\xac\x02"s;
  EXPECT_EQ(marshal(message), bytes);
  EXPECT_EQ(unmarshal<PackedNumbers>(bytes)->numbers, message.numbers);
  EXPECT_EQ(marshal(PackedNumbers()), "");
}

TEST(WireFormat, PackedAndUnpackedNumbersMayAlternate) {
  EXPECT_EQ(unmarshal<PackedNumbers>("\x08\x01\x0a\x02\x02\x03\x08\x04")->numbers,
            (std::vector<std::uint64_t>{1, 2, 3, 4}));
}

TEST(WireFormat, APackedFieldThatEndsInsideANumberIsRejected) {
  EXPECT_EQ(unmarshal<PackedNumbers>("\x0a\x02\x01\x80").error(),
            base::Errc::UnexpectedEof);
}

TEST(WireFormat, AMessageThatOccursTwiceIsMerged) {
  const auto response = unmarshal<PutResponse>("\x12\x03\x0a\x01k\x12\x02\x20\x05");
  ASSERT_TRUE(response && response->prevKv);
  EXPECT_EQ(response->prevKv->key, "k");
  EXPECT_EQ(response->prevKv->version, 5);
}

TEST(WireFormat, TheDepthLimitCountsNestedMessagesButNotSiblings) {
  const std::string siblings = marshal(RangeResponse{.kvs = {{"a"}, {"b"}, {"c"}}});
  EXPECT_TRUE(unmarshal<RangeResponse>(siblings, {.maxDepth = 2}));
  EXPECT_EQ(unmarshal<RangeResponse>(siblings, {.maxDepth = 1}).error(),
            base::Errc::NestedTooDeep);
}

TEST(WireFormat, LenientDecodingSkipsUnknownFieldsOnlyInsideTheOutermostMessage) {
  const Rules strict{.isStrict = true};
  const Rules lenient{.isStrict = true, .isLenientInside = true};
  // The header has field 9, or field 1 with the wrong wire type, before the revision 7.
  const std::string unknown = "\x0a\x04\x48\x01\x18\x07";
  const std::string mistyped = "\x0a\x05\x0a\x01x\x18\x07";
  EXPECT_EQ(unmarshal<PutResponse>(unknown, strict).error(), unknownField(9));
  EXPECT_EQ(unmarshal<PutResponse>(mistyped, strict).error(), base::Errc::WrongWireType);
  for (const std::string& bytes : {unknown, mistyped}) {
    const auto response = unmarshal<PutResponse>(bytes, lenient);
    ASSERT_TRUE(response);
    EXPECT_EQ(response->header.revision, 7);
  }
  EXPECT_EQ(unmarshal<PutResponse>("\x48\x01", lenient).error(), unknownField(9));
  EXPECT_EQ(unmarshal<PutResponse>("\x08\x01", lenient).error(),
            base::Errc::WrongWireType);
  EXPECT_EQ(unknownField(9).message(), "field 9 is unknown");
}

TEST(EnumeratorNames, AValueWithoutANameIsShownAsItsNumber) {
  EXPECT_EQ(nameOf(AlarmType::None), "NONE");
  EXPECT_EQ(nameOf(AlarmType::Corrupt), "CORRUPT");
  EXPECT_EQ(nameOf(static_cast<AlarmType>(3)), "3");
  EXPECT_EQ(nameOf(static_cast<AlarmType>(-1)), "-1");
}
#endif

}  // namespace
}  // namespace etcdserverpb
