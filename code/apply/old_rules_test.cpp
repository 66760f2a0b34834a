// Tests the entries that depend on etcd's release, and the limits of an entry.
#include "apply/old_rules.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "apply/etcd_limits.hpp"
#include "apply/requests_test.hpp"
#include "apply/users_test.hpp"

namespace apply::test {
namespace {

class OldRules : public testing::Test {
 protected:
  OldRules() { state.clusterVersion = "3.4.0"; }

  // Applies `entry`, and returns by how much the auth revision has risen.
  std::uint64_t revisionsOf(const pb::InternalRaftRequest& entry,
                            std::optional<bool> isOld) {
    const auto hash = [](std::string_view plain) { return "#" + std::string(plain); };
    const std::uint64_t before = state.auth->revision();
    state.etcdsFollowOldRule = isOld;
    EXPECT_TRUE(
        applyDecoded(state, {.index = state.consistentIndex + 1}, entry, hash, {}));
    EXPECT_FALSE(state.etcdsFollowOldRule.has_value());
    return state.auth->revision() - before;
  }
  static pb::InternalRaftRequest by(const char* user, pb::AuthRequest request) {
    return {.header = {.username = user}, .auth = std::move(request)};
  }

  State state = stateWithUsers();
};

TEST_F(OldRules, ALongPasswordIsTruncatedOnlyIfTheEtcdsTruncateIt) {
  const std::string password(80, 'x');
  const auto add = by("root", pb::AuthUserAddRequest{"bob", password});
  EXPECT_EQ(oldRuleFor(state, add), OldRule::LongPassword);
  EXPECT_EQ(revisionsOf(add, std::nullopt), 0U);
  EXPECT_EQ(revisionsOf(add, false), 0U);
  EXPECT_EQ(revisionsOf(add, true), 1U);
  EXPECT_EQ(*state.auth->passwordHash("bob"), "#" + password.substr(0, 72));

  const auto change =
      by("root", pb::AuthUserChangePasswordRequest{"bob", password, "aA=="});
  EXPECT_EQ(revisionsOf(change, false), 0U) << "etcd 3.4 ignores the hash";
  EXPECT_EQ(revisionsOf(change, true), 1U);
  EXPECT_FALSE(
      oldRuleFor(state, by("root", pb::AuthUserAddRequest{"c", password, {{true}}})));
}

TEST_F(OldRules, Etcd34HashesAnEmptyPassword) {
  for (const char* hash : {"", "not base64"}) {
    const auto change = by("root", pb::AuthUserChangePasswordRequest{"ada", "", hash});
    EXPECT_EQ(oldRuleFor(state, change), OldRule::PlainPassword);
    EXPECT_EQ(revisionsOf(change, true), 1U);
    EXPECT_EQ(*state.auth->passwordHash("ada"), "#");
  }
  EXPECT_FALSE(
      oldRuleFor(state, by("root", pb::AuthUserAddRequest{"c", "", {}, "aA=="})));
}

TEST_F(OldRules, AReversedRangeIsStoredButPermitsNothing) {
  const pb::Permission reversed{pb::PermissionType::ReadWrite, "z", "d"};
  const auto grant = by("root", pb::AuthRoleGrantPermissionRequest{"dev", reversed});
  EXPECT_EQ(revisionsOf(grant, false), 0U);
  EXPECT_EQ(revisionsOf(grant, true), 1U);
  EXPECT_EQ(revisionsOf(grant, true), 1U);
  EXPECT_EQ(state.auth->findRole("dev")->keyPermission.size(), 4U);
  EXPECT_EQ(sendAs(state, "ada", putOf("m", "1")), auth::Errc::PermissionDenied);
  EXPECT_EQ(
      revisionsOf(by("root", pb::AuthRoleGrantPermissionRequest{"no", reversed}), true),
      0U);
  state.clusterVersion = "3.6.0";
  EXPECT_FALSE(oldRuleFor(state, grant));
}

TEST_F(OldRules, NoOldRuleAppliesToAUserWithoutPermission) {
  const auto add = by("ada", pb::AuthUserAddRequest{"bob", std::string(80, 'x')});
  EXPECT_EQ(revisionsOf(add, true), 0U);
}

TEST_F(OldRules, RootWithAnOldRevisionRevokesALeaseOnlyByTheNewRule) {
  ASSERT_FALSE(sendAs(state, "root", pb::LeaseGrantRequest{10, 7}));
  ASSERT_FALSE(sendAs(state, "root", putOf("k", "1", 7)));
  const pb::InternalRaftRequest revoke{.header = {0, "root", 2},
                                       .request = pb::LeaseRevokeRequest{7}};
  revisionsOf(revoke, true);
  EXPECT_EQ(keysOf(state), "k=1 ");
  revisionsOf(revoke, false);
  EXPECT_EQ(keysOf(state), "");
}

TEST_F(OldRules, Etcd34StoresAnAlarmWithoutAType) {
  const pb::InternalRaftRequest raise{.request =
                                          pb::AlarmRequest{pb::AlarmAction::Activate, 5}};
  revisionsOf(raise, false);
  EXPECT_TRUE(state.alarms.empty());
  revisionsOf(raise, true);
  EXPECT_TRUE(state.alarms.contains({5, pb::AlarmType::None}));
}

TEST(EtcdLimits, AnOldEntryWithAnInvalidNameIsStillApplied) {
  State state;
  const pb::InternalRaftRequest add{.auth = pb::AuthRoleAddRequest{"jos\xe9"}};
  EXPECT_FALSE(applyNext(state, add).refusal);
  EXPECT_NE(state.auth->findRole("jos\xe9"), nullptr);
  EXPECT_EQ(checkStringsForEtcd(outlineOf(pb::marshal(add))), pb::Errc::InvalidUtf8);
  EXPECT_EQ(checkStringsForEtcd({.header = {0, "jos\xe9"}}), pb::Errc::InvalidUtf8);
}

TEST(EtcdLimits, ANewNameMustFitInAKeyOfTheDatabase) {
  const std::string name(kMaxNameBytes, 'n');
  EXPECT_FALSE(checkStringsForEtcd({.auth = pb::AuthRoleAddRequest{name}}));
  EXPECT_EQ(checkStringsForEtcd({.auth = pb::AuthRoleAddRequest{name + "n"}}),
            pb::Errc::NameTooLong);
  EXPECT_EQ(checkStringsForEtcd({.auth = pb::AuthUserAddRequest{name + "n"}}),
            pb::Errc::NameTooLong);
  EXPECT_FALSE(checkStringsForEtcd({.auth = pb::AuthUserDeleteRequest{name + "n"}}));
}

}  // namespace
}  // namespace apply::test
