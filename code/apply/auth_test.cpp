// Tests the entries of the Auth service: who may send them, and what they return.
#include "apply/auth.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "apply/requests_test.hpp"
#include "apply/users_test.hpp"

namespace apply {
namespace {

using namespace test;

TEST(AuthEntries, HaveTheFieldNumbersOfEtcd) {
  const std::vector<std::pair<pb::AuthRequest, unsigned>> table = {
      {pb::AuthEnableRequest(), 1000},
      {pb::AuthDisableRequest(), 1011},
      {pb::InternalAuthenticateRequest(), 1012},
      {pb::AuthStatusRequest(), 1013},
      {pb::AuthUserAddRequest(), 1100},
      {pb::AuthRoleListRequest(), 1107},
      {pb::AuthRoleRevokePermissionRequest(), 1204}};
  for (const auto& [request, number] : table) {
    const std::string bytes = pb::marshal(pb::InternalRaftRequest{.auth = request});
    raftpb::Reader in(bytes);
    in.skip(in.tag());  // the header
    EXPECT_EQ(in.tag().number, number);
  }
}

// INV-AUTH-2
TEST(AuthEntries, OnlyRootManagesUsersAndRoles) {
  const std::vector<std::pair<pb::AuthRequest, bool>> isOpenToAda = {
      {pb::AuthEnableRequest(), false},
      {pb::AuthDisableRequest(), false},
      {pb::AuthStatusRequest(), true},
      {pb::InternalAuthenticateRequest{"ada"}, true},
      {pb::AuthUserAddRequest{"bob"}, false},
      {pb::AuthUserDeleteRequest{"ada"}, false},
      {pb::AuthUserGetRequest{"ada"}, true},
      {pb::AuthUserGetRequest{"root"}, false},
      {pb::AuthUserChangePasswordRequest{"ada"}, false},
      {pb::AuthUserGrantRoleRequest{"ada", "root"}, false},
      {pb::AuthUserRevokeRoleRequest{"ada", "dev"}, false},
      {pb::AuthUserListRequest(), false},
      {pb::AuthRoleListRequest(), false},
      {pb::AuthRoleAddRequest{"new"}, false},
      {pb::AuthRoleDeleteRequest{"dev"}, false},
      {pb::AuthRoleGetRequest{"dev"}, true},
      {pb::AuthRoleGetRequest{"ops"}, false},
      {pb::AuthRoleGrantPermissionRequest{"dev", pb::Permission{.key = "z"}}, false},
      {pb::AuthRoleRevokePermissionRequest{"dev", "r"}, false}};
  for (const auto& [request, isOpen] : isOpenToAda) {
    State state = stateWithUsers();
    ASSERT_FALSE(manageAs(state, "root", pb::AuthRoleAddRequest{"ops"}).refusal);
    const auto before = state.auth;
    const Error expected = isOpen ? Error() : auth::Errc::PermissionDenied;
    EXPECT_EQ(manageAs(state, "ada", request).refusal, expected) << request.index();
    EXPECT_EQ(state.auth, before) << request.index();
    EXPECT_FALSE(manageAs(state, "root", request).refusal) << request.index();
  }
}

TEST(AuthEntries, QueriesReturnSortedLists) {
  State state = stateWithUsers();
  const auto ask = [&](pb::AuthRequest request) {
    return manageAs(state, "root", std::move(request)).authResponse;
  };
  const auto status = std::get<pb::AuthStatusResponse>(ask(pb::AuthStatusRequest()));
  EXPECT_TRUE(status.enabled);
  EXPECT_EQ(status.authRevision, 9U);
  EXPECT_EQ(status.header.revision, 1) << "users and roles are not keys";
  EXPECT_EQ(std::get<pb::AuthUserListResponse>(ask(pb::AuthUserListRequest())).users,
            (std::vector<pb::Text>{"ada", "root"}));
  const auto dev = std::get<pb::AuthRoleGetResponse>(ask(pb::AuthRoleGetRequest{"dev"}));
  std::string keys;
  for (const pb::Permission& perm : dev.perm) keys += perm.key;
  EXPECT_EQ(keys, "arw");

  EXPECT_EQ(manageAs(state, "root", pb::AuthRoleGetRequest{"root"}).refusal.message(),
            "etcdserver: role name not found");
  ask(pb::AuthRoleAddRequest{"root"});
  const auto root =
      std::get<pb::AuthRoleGetResponse>(ask(pb::AuthRoleGetRequest{"root"}));
  EXPECT_EQ(root.perm.at(0).rangeEnd, std::string(1, '\0'));
}

TEST(AuthEntries, AuthenticationFailsIfTheUserWasDeletedMeanwhile) {
  State state = stateWithUsers();
  const pb::InternalAuthenticateRequest login{.name = "ada", .simpleToken = "abc"};
  const auth::Event event = manageAs(state, "", login).authEvent.value();
  EXPECT_EQ(event.index, state.consistentIndex);
  EXPECT_EQ(event.simpleToken, "abc");
  ASSERT_FALSE(manageAs(state, "root", pb::AuthUserDeleteRequest{"ada"}).refusal);
  const Outcome late = manageAs(state, "", login);
  EXPECT_EQ(late.refusal, auth::Errc::AuthFailed);
  EXPECT_FALSE(late.authEvent);
  ASSERT_FALSE(manageAs(state, "root", pb::AuthDisableRequest()).refusal);
  EXPECT_EQ(manageAs(state, "", login).refusal, auth::Errc::AuthNotEnabled);
}

TEST(AuthEntries, AnAlarmPrecedesPermissionsButDoesNotBlockManagement) {
  State state = stateWithUsers();
  state.alarms.insert({1, pb::AlarmType::Corrupt});
  EXPECT_EQ(sendAs(state, "ada", putOf("z", "1")), pb::Errc::Corrupt);
  EXPECT_FALSE(manageAs(state, "root", pb::AuthDisableRequest()).refusal);
}

TEST(AuthEntries, APlainPasswordStopsAMemberThatCannotHashIt) {
  const pb::InternalRaftRequest add{.auth = pb::AuthUserAddRequest{"ada", "secret"}};
  const raftpb::Entry entry{.index = 1, .data = pb::marshal(add)};
  State state;
  EXPECT_EQ(applyEntry(state, entry).error(), auth::Errc::NoPasswordHash);
  const auto hash = [](std::string_view plain) { return "#" + std::string(plain); };
  ASSERT_TRUE(applyDecoded(state, entry, requestIn(entry), hash, {}));
  EXPECT_EQ(state.auth->findUser("ada")->password, "#secret");
}

}  // namespace
}  // namespace apply
