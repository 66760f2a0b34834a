// Tests which requests a user may send, and why the check happens at apply.
#include "apply/permissions.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "apply/cost.hpp"
#include "apply/naive_auth.hpp"
#include "apply/requests_test.hpp"
#include "apply/users_test.hpp"

namespace apply {
namespace {

using namespace test;

const pb::AuthUserRevokeRoleRequest kRevokeAda{"ada", "dev"};

// The follower that receives ada's write has not yet applied the revocation of her role.
TEST(NaivePermissions, LetARevokedUserWriteThroughASlowFollower) {
  State leader = stateWithUsers();
  const State follower = leader;
  ASSERT_FALSE(manageAs(leader, "root", kRevokeAda).refusal);

  const pb::InternalRaftRequest write{.request = putOf("a", "1")};
  ASSERT_FALSE(naiveAdmit(follower, "ada", write.request));
  EXPECT_FALSE(naiveApply(leader, write).refusal);
  EXPECT_EQ(keysOf(leader), "a=1 ");
}

// INV-AUTH-2
TEST(Permissions, RejectARevokedUserWhoWritesThroughASlowFollower) {
  State leader = stateWithUsers();
  State follower = leader;
  ASSERT_FALSE(manageAs(leader, "root", kRevokeAda).refusal);

  const pb::InternalRaftRequest write{.header = {0, "ada", follower.auth->revision()},
                                      .request = putOf("a", "1")};
  ASSERT_FALSE(manageAs(follower, "root", kRevokeAda).refusal);
  for (State* member : {&leader, &follower}) {
    EXPECT_EQ(applyNext(*member, write).refusal, auth::Errc::AuthOldRevision);
    EXPECT_EQ(sendAs(*member, "ada", write.request), auth::Errc::PermissionDenied);
    EXPECT_EQ(keysOf(*member), "");
  }
}

// One member has the same users and roles but another revision, as in etcd#11651.
TEST(Permissions, MembersWithDifferentRevisionsWouldDiverge) {
  State healthy = stateWithUsers();
  State drifted = healthy;
  ASSERT_FALSE(manageAs(drifted, "root", pb::AuthRoleAddRequest{"x"}).refusal);
  ASSERT_FALSE(manageAs(drifted, "root", pb::AuthRoleDeleteRequest{"x"}).refusal);

  const pb::InternalRaftRequest write{.header = {0, "root", healthy.auth->revision()},
                                      .request = putOf("a", "1")};
  for (State* member : {&healthy, &drifted}) applyNext(*member, write);
  EXPECT_EQ(keysOf(healthy), "a=1 ");
  EXPECT_EQ(keysOf(drifted), "");
}

// Lease 1 has a key that ada may write, and lease 2 also has one that she may not.
State stateWithLeases() {
  State state = stateWithUsers();
  for (const pb::Request& request : std::vector<pb::Request>{
           pb::LeaseGrantRequest{60, 1}, pb::LeaseGrantRequest{60, 2}, putOf("w", "1", 1),
           putOf("b", "1", 2), putOf("r", "1", 2)}) {
    EXPECT_FALSE(sendAs(state, "root", request));
  }
  return state;
}

// INV-AUTH-2
TEST(Permissions, CoverEveryKeyThatARequestMayTouch) {
  const pb::PutRequest allowed = putOf("a", "1"), forbidden = putOf("r", "2");
  const pb::PutRequest returnsW{.key = "w", .prevKv = true};
  const std::vector<std::pair<pb::Request, bool>> table = {
      {allowed, true},
      {forbidden, false},
      {putOf("w", "2"), true},
      {returnsW, false},
      {putOf("a", "1", 1), true},
      {putOf("a", "1", 2), false},
      {pb::RangeRequest{"r"}, true},
      {pb::RangeRequest{"w"}, false},
      {pb::DeleteRangeRequest{"a", "c", true}, true},
      {pb::DeleteRangeRequest{"a", "d"}, false},
      {pb::DeleteRangeRequest{"w"}, true},
      {pb::DeleteRangeRequest{"w", "", true}, false},
      {txnOf({valueIs("r", "1")}, {{allowed}}), true},
      {txnOf({valueIs("w", "1")}, {{allowed}}), false},
      {txnOf({{.key = "a", .rangeEnd = "z"}}, {{allowed}}), false},
      {txnOf({}, {{allowed}}, {{forbidden}}), false},  // although the branch does not run
      {txnOf({}, {{txnOf({}, {{allowed}})}}), true},
      {txnOf({}, {{txnOf({}, {{forbidden}})}}), false},
      {txnOf({}, {{returnsW}}), false},
      {txnOf({}, {{putOf("w", "2", 1)}, {putOf("a", "1", 2)}}), false},
      {pb::LeaseGrantRequest{60, 3}, true},
      {pb::LeaseRevokeRequest{1}, true},
      {pb::LeaseRevokeRequest{2}, false},
      {pb::CompactionRequest{2}, true}};
  const State before = stateWithLeases();
  for (std::size_t row = 0; row < table.size(); ++row) {
    const auto& [request, isPermitted] = table[row];
    State state = before;
    const Error expected = isPermitted ? Error() : auth::Errc::PermissionDenied;
    EXPECT_EQ(sendAs(state, "ada", request), expected)
        << "a request needs permission for exactly the keys that any of its branches may "
           "touch: row "
        << row;
    EXPECT_TRUE(isPermitted || keysOf(state) == keysOf(before)) << "row " << row;
    state = before;
    EXPECT_FALSE(sendAs(state, "root", request)) << "row " << row;
  }
}

TEST(Permissions, ReadsAndLeaseQueriesNeedReadAccess) {
  const State state = stateWithLeases();
  const auth::AuthInfo ada{"ada", state.auth->revision()};
  EXPECT_FALSE(checkRead(*state.auth, ada, pb::RangeRequest{"a", "c"}));
  EXPECT_EQ(checkRead(*state.auth, ada, txnOf({}, {}, {{pb::RangeRequest{"w"}}})),
            auth::Errc::PermissionDenied);
  EXPECT_EQ(checkLease(state, ada, 1, auth::Access::Read), auth::Errc::PermissionDenied);
  EXPECT_FALSE(checkLease(state, ada, 2, auth::Access::Read));
  EXPECT_FALSE(checkLease(state, ada, 3, auth::Access::Read)) << "no such lease";
}

TEST(Permissions, APutIsLargeIfManyKeysOfItsLeaseMustBeChecked) {
  State state = stateWithLeases();
  const auto isSmallFor = [&](const char* user) {
    return isSmallToAuthorize(state, {.header = {.username = user},
                                      .request = txnOf({}, {{putOf("a", "1", 1)}})});
  };
  EXPECT_TRUE(isSmallFor("ada"));
  for (std::size_t n = 0; n < kMaxSmallRequestKeys; ++n) {
    state.leases[1].keys.insert(std::to_string(n));
  }
  EXPECT_FALSE(isSmallFor("ada"));
  EXPECT_TRUE(isSmallFor("root"));
}

#if STAGE >= PLANTED_BUGS
TEST(Permissions, ToReadDoNotAllowADeletionThatReturnsThePreviousValues) {
  State state = stateWithUsers();
  const pb::Permission read{pb::PermissionType::Read, "~readable"};
  ASSERT_FALSE(
      manageAs(state, "root", pb::AuthRoleGrantPermissionRequest{"dev", read}).refusal);
  EXPECT_EQ(
      sendAs(state, "ada", pb::DeleteRangeRequest{.key = "~readable", .prevKv = true}),
      auth::Errc::PermissionDenied);
}
#endif

}  // namespace
}  // namespace apply
