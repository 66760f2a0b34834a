// Tests the outcomes of entries, rejected requests, and entries that must stop a member.
#include "apply/apply.hpp"

#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "apply/write.hpp"
#endif

namespace apply {
namespace {

using namespace test;
using namespace std::string_literals;
using pb::AlarmAction;
using pb::AlarmType;

Error refusalOf(State& state, const pb::Request& request) {
  return applyRequest(state, request).refusal;
}

TEST(Apply, ReturnsTheRequestIdAndTheOutcome) {
  State state;
  const Applied done = *applyEntry(state, entryOf(5, putOf("a", "1")));
  EXPECT_EQ(done.id, 105U);
  EXPECT_EQ(std::get<pb::PutResponse>(done.outcome.response).header.revision, 2);
  const Applied refused = *applyEntry(state, entryOf(6, putOf("a", "2", 7)));
  EXPECT_EQ(refused.id, 106U);
  EXPECT_EQ(refused.outcome.refusal.message(), "etcdserver: requested lease not found");
  EXPECT_EQ(state.consistentIndex, 6U) << "a rejected entry advances the index too";
}

// INV-APPLY-3
TEST(Apply, SkipsAnEntryThatWasAlreadyApplied) {
  State state;
  for (const raftpb::Index index : {1U, 2U, 1U, 2U, 3U}) {
    ASSERT_TRUE(applyEntry(state, entryOf(index, putOf("a", "1"))));
  }
  EXPECT_EQ(state.kv.range({.key = "a"})->front().version, 3)
      << "an entry at or below the consistent index must not be applied again";
}

// INV-APPLY-4
TEST(Apply, FailsOnUnknownFieldsAndTruncatedEntries) {
#if STAGE >= AUTH
  const std::vector<std::pair<std::string, std::string>> unknown = {
      {"\xca\x3e\x00"s, "field 1001 is unknown"},  // in no version of etcd
      {"\x22\x05\x0a\x01k"s, "unexpected EOF"}};
#else
  const std::vector<std::pair<std::string, std::string>> unknown = {
      {"\xc2\x3e\x00"s, "field 1000 is unknown"},            // AuthEnable
      {"\x22\x05\x0a\x01k\x38\x01"s, "field 7 is unknown"},  // in a put
      {"\x22\x05\x0a\x01k"s, "unexpected EOF"}};
#endif
  for (const auto& [data, why] : unknown) {
    State state;
    EXPECT_EQ(applyEntry(state, {.index = 1, .data = data}).error().message(), why)
        << "a member must reject an entry that it cannot decode completely";
    EXPECT_EQ(state.consistentIndex, 0U);
    EXPECT_EQ(keysOf(state), "");
  }
}

TEST(Apply, V2AndClusterVersionEntriesChangeNoKey) {
  State state;
  const std::string toTheOldStore = "\x08\x07\x12\x03PUT\x1a\x02/0\x22\x03\x0a\x01k";
  const std::string clusterVersion =
      "\xa2\x51\x07\x0a\x05"
      "3.6.0";
  EXPECT_TRUE(applyEntry(state, {.index = 1, .data = toTheOldStore}));
  EXPECT_TRUE(applyEntry(state, {.index = 2, .data = clusterVersion}));
  EXPECT_TRUE(applyEntry(state, {.index = 3}));
  EXPECT_EQ(state.kv.currentRev(), 1);
}

// INV-APPLY-1
TEST(Alarm, NoSpaceRejectsPutsButAllowsDeletesAndCompactions) {
  State state;
  state.kv.put("a", "1");
  applyRequest(state, pb::AlarmRequest{AlarmAction::Activate, 1, AlarmType::NoSpace});
  applyRequest(state, pb::AlarmRequest{AlarmAction::Activate, 2, AlarmType::NoSpace});
  EXPECT_EQ(refusalOf(state, putOf("b", "2")), pb::Errc::NoSpace);
  EXPECT_EQ(refusalOf(state, txnOf({}, {}, {{txnOf({}, {{putOf("b", "2")}})}})),
            pb::Errc::NoSpace);
  EXPECT_EQ(refusalOf(state, pb::LeaseGrantRequest{60, 7}), pb::Errc::NoSpace);
  EXPECT_FALSE(refusalOf(state, txnOf({}, {{pb::DeleteRangeRequest{.key = "a"}}})));
  EXPECT_FALSE(refusalOf(state, pb::CompactionRequest{.revision = 3}));

  applyRequest(state, pb::AlarmRequest{AlarmAction::Deactivate, 1, AlarmType::NoSpace});
  EXPECT_EQ(refusalOf(state, putOf("b", "2")), pb::Errc::NoSpace)
      << "member 2 still has a NOSPACE alarm";
  applyRequest(state, pb::AlarmRequest{AlarmAction::Deactivate, 2, AlarmType::NoSpace});
  EXPECT_FALSE(refusalOf(state, putOf("b", "2")));
}

TEST(Alarm, CorruptRejectsKeyRequestsButListsAlarms) {
  State state;
  applyRequest(state, pb::AlarmRequest{AlarmAction::Activate, 1, AlarmType::Corrupt});
  EXPECT_EQ(refusalOf(state, pb::RangeRequest{.key = "a"}), pb::Errc::Corrupt);
  EXPECT_EQ(refusalOf(state, pb::DeleteRangeRequest{.key = "a"}), pb::Errc::Corrupt);
  const auto listed = [&](AlarmType type) {
    const Outcome outcome = applyRequest(state, pb::AlarmRequest{.alarm = type});
    return std::get<pb::AlarmResponse>(outcome.response).alarms.size();
  };
  EXPECT_EQ(listed(AlarmType::None), 1U);
  EXPECT_EQ(listed(AlarmType::NoSpace), 0U);
}

// INV-APPLY-1
TEST(Lease, RevokeDeletesKeysInOneRevisionInKeyOrder) {
  State state, byHand;
  for (State* each : {&state, &byHand}) {
    ASSERT_FALSE(refusalOf(*each, pb::LeaseGrantRequest{60, 7}));
    for (const char* key : {"c", "a", "left", "gone", "b"}) {
      applyRequest(*each, putOf(key, "1", 7));
    }
    applyRequest(*each, putOf("left", "2"));
    applyRequest(*each, pb::DeleteRangeRequest{.key = "gone"});
    each->kv.put("gone", "back");
  }
  EXPECT_FALSE(refusalOf(state, pb::LeaseRevokeRequest{7}));
  byHand.kv.deleteRange({.key = "a", .end = "d"});
  EXPECT_EQ(keysOf(state), "gone=back left=2 ");
  EXPECT_EQ(state.kv.hashByRev(), byHand.kv.hashByRev());
  EXPECT_EQ(refusalOf(state, pb::LeaseRevokeRequest{7}), pb::Errc::LeaseNotFound);
}

TEST(Lease, RejectsInvalidGrantsAndStoresCheckpoints) {
  State state;
  EXPECT_FALSE(refusalOf(state, pb::LeaseGrantRequest{60, -7}));
  EXPECT_EQ(refusalOf(state, pb::LeaseGrantRequest{5, -7}), pb::Errc::LeaseExists);
  EXPECT_EQ(refusalOf(state, pb::LeaseGrantRequest{9'000'000'001, 8}),
            pb::Errc::LeaseTtlTooLarge);
  applyRequest(state, pb::LeaseCheckpointRequest{{{9, 1}, {-7, 30}}});
  ASSERT_EQ(state.leases.size(), 1U);
  EXPECT_EQ(state.leases[-7].ttl, 60);
  EXPECT_EQ(state.leases[-7].remainingTtl, 30);
}

#if STAGE >= PLANTED_BUGS
// checkPut rejects such a request, but an earlier step of a transaction may delete the
// key after the check.
TEST(Put, ThatKeepsPartsOfAMissingKeyUsesTheValueAndLeaseOfTheRequest) {
  State state;
  ASSERT_FALSE(refusalOf(state, pb::LeaseGrantRequest{60, 7}));
  const pb::PutResponse response = put(state, {.key = "a",
                                               .value = "1",
                                               .lease = 7,
                                               .prevKv = true,
                                               .ignoreValue = true,
                                               .ignoreLease = true});
  EXPECT_FALSE(response.prevKv);
  EXPECT_EQ(keysOf(state), "a=1 ");
  EXPECT_EQ(state.kv.range({.key = "a"})->front().lease, 7);
}

TEST(Put, KeepsTheValueEvenIfTheStoreHasNoLease) {
  State state;
  put(state, putOf("a", "1"));
  put(state, {.key = "a", .ignoreValue = true});
  EXPECT_EQ(keysOf(state), "a=1 ");
}

TEST(Apply, AsksForTheBudgetOfTheOuterRequestIdIfTheEntryHasOne) {
  pb::InternalRaftRequest request{.header = {.id = 5}, .request = putOf("a", "1")};
  request.id = 9;
  State state;
  std::uint64_t asked = 0;
  const auto budgetFor = [&](std::uint64_t id) {
    asked = id;
    return nullptr;
  };
  EXPECT_EQ(applyEntry(state, {.index = 1, .data = pb::marshal(request)}, budgetFor)->id,
            9U);
  EXPECT_EQ(asked, 9U);
}
#endif

}  // namespace
}  // namespace apply
