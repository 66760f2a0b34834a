// Tests the chunks, options and errors of RangeStream.
#include <gtest/gtest.h>

#include "etcdserver/services/watches.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {
namespace {

struct RangeStreamChunk {
  pb::RangeResponse range = {};

  static void fields(auto& m, auto field) { field(1, "range_response", m.range); }
};

TEST(RangeStreamOptions, ThatEtcdDoesNotStreamAreUnimplemented) {
  SoloMember member;
  const auto statusFor = [&](pb::RangeRequest r) {
    r.key = "a";
    return member.serve(answerRangeStream, recordingOf(pb::marshal(r)))->status();
  };
  using enum pb::SortOrder;
  const Status order{Code::Unimplemented,
                     "RangeStream does not support custom sort orders"};
  EXPECT_EQ(statusFor({.sortOrder = Ascend}), Status());
  EXPECT_EQ(statusFor({.sortOrder = None, .sortTarget = pb::SortTarget::Value}),
            Status());
  EXPECT_EQ(statusFor({.sortOrder = Ascend, .sortTarget = pb::SortTarget::Value}), order);
  EXPECT_EQ(statusFor({.sortOrder = Descend}), order);
  const Status filter{Code::Unimplemented,
                      "RangeStream does not support revision filters"};
  EXPECT_EQ(statusFor({.minModRevision = 1}), filter);
  EXPECT_EQ(statusFor({.maxModRevision = 1}), filter);
  EXPECT_EQ(statusFor({.minCreateRevision = 1}), filter);
  EXPECT_EQ(statusFor({.maxCreateRevision = 1}), filter);
  EXPECT_EQ(member.serve(answerRangeStream, recordingOf(kUndecodable))->status().code,
            Code::Internal);
  EXPECT_EQ(member.store.statistics.counts().ranges, 2U) << "only reads that were served";
}

TEST(RangeStreamOptions, WithoutALeaderOnlyASerializableRangeIsServed) {
  SoloWithoutLeader member;
  const auto statusFor = [&](const char* key, bool serializable) {
    const pb::RangeRequest r{.key = key, .serializable = serializable};
    return member.serve(answerRangeStream, expiredRecordingOf(pb::marshal(r)))->status();
  };
  EXPECT_EQ(statusFor("a", true), Status());
  EXPECT_EQ(statusFor("a", false), kTimedOutStatus);
  EXPECT_EQ(statusFor("", false).code, Code::InvalidArgument);
}

TEST(RangeStreamChunks, EndAtOneMebibyteAndOnlyTheLastHasTheTotals) {
  SoloMember member;
  backend::Backend store;
  constexpr std::size_t kMebibyte = 1U << 20U;
  raft::Index index = 0;
  for (const auto& [key, recordBytes] : {std::pair("a", kMebibyte),
                                         {"b", kMebibyte - 1},
                                         {"c", 1},
                                         {"d", 1},
                                         {"e", 1},
                                         {"f", 1}}) {
    store.apply(entryOf(++index, putOf(key, std::string(recordBytes - 1, 'v').c_str())));
  }
  const Service service{member.flags, member.server, store};
  const std::string request =
      pb::marshal(pb::RangeRequest{.key = "a", .rangeEnd = "z", .limit = 5});
  const RecordingPtr client = recordingOf(request);
  answerRangeStream(service, *recordedCall(client));
  std::vector<std::string> chunks;
  for (const std::string& bytes : client->seen().messages) {
    const pb::RangeResponse r = pb::unmarshal<RangeStreamChunk>(bytes)->range;
    std::string keys;
    for (const auto& kv : r.kvs) keys += kv.key;
    chunks.push_back(base::text(keys, " ", responseHeaderText(r.header), " count ",
                                r.count, r.more ? " more" : ""));
  }
  EXPECT_EQ(chunks, (std::vector<std::string>{"a 0/0/0/0 count 0", "bc 0/0/0/0 count 0",
                                              "de 7/1/7/2 count 6 more"}));
  const auto held =
      std::static_pointer_cast<backend::Reservation>(client->seen().held.at(0));
  EXPECT_LT(held->requestedBytes(), apply::responseCost(kMebibyte))
      << "the range is never encoded as a whole";

  const RecordingPtr leaving = recordingOf(request);
  leaving->maxMessages = 0;
  answerRangeStream(service, *recordedCall(leaving));
  EXPECT_EQ(leaving->failedSends.load(), 1);
}

}  // namespace
}  // namespace etcdserver::test
