// Tests the changes of users and roles, the revision, and the checks of the store.
#include "auth/store.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "auth/password.hpp"

namespace auth {
namespace {

using pb::PermissionType;

std::string fakeHash(std::string_view password) {
  return "hash of " + std::string(password);
}

// Authentication is on. The user ada has the role dev, which may write from a to c.
class AuthStore : public testing::Test {
 protected:
  AuthStore() {
    EXPECT_FALSE(store_.userAdd({"root"}, {}));
    EXPECT_FALSE(store_.userGrantRole({"root", "root"}));
    EXPECT_FALSE(store_.userAdd({"ada", "secret"}, fakeHash));
    EXPECT_FALSE(store_.roleAdd({"dev"}));
    EXPECT_FALSE(grant(PermissionType::Write, "a", "c"));
    EXPECT_FALSE(store_.userGrantRole({"ada", "dev"}));
    EXPECT_FALSE(store_.enable());
  }

  Error grant(PermissionType type, const char* key, const char* rangeEnd = "") {
    return store_.roleGrantPermission({"dev", pb::Permission{type, key, rangeEnd}});
  }

  Error checkAda(Access access, const char* key) const {
    return store_.checkRange({"ada", store_.revision()}, access, key);
  }

  Store store_;
};

// INV-AUTH-1
TEST_F(AuthStore, CountsRevisionsAsEtcdDoes) {
  EXPECT_EQ(Store().revision(), 1U);
  EXPECT_EQ(store_.revision(), 7U) << "six changes, and enabling adds nothing";
  EXPECT_FALSE(store_.userGrantRole({"ada", "dev"}));
  EXPECT_EQ(store_.revision(), 7U) << "granting a role twice adds nothing";
  EXPECT_FALSE(grant(PermissionType::Write, "a", "c"));
  EXPECT_EQ(store_.revision(), 8U) << "granting a permission twice adds one";
  EXPECT_FALSE(store_.roleDelete({"dev"}));
  EXPECT_EQ(store_.revision(), 9U) << "one revision covers the role and its user";
  EXPECT_FALSE(store_.disable());
  EXPECT_FALSE(store_.disable());
  EXPECT_EQ(store_.revision(), 10U) << "only the first disabling adds one";
}

TEST_F(AuthStore, RejectsInvalidChangesWithoutANewRevision) {
  const std::vector<std::pair<Error, Errc>> table = {
      {store_.userAdd({""}, {}), Errc::UserEmpty},
      {store_.userAdd({"ada"}, {}), Errc::UserAlreadyExist},
      {store_.userAdd({.name = "bob", .hashedPassword = "?"}, {}), Errc::NoPasswordUser},
      {store_.userDelete({"root"}), Errc::InvalidAuthMgmt},
      {store_.userDelete({"bob"}), Errc::UserNotFound},
      {store_.userChangePassword({"bob"}, {}), Errc::UserNotFound},
      {store_.userGrantRole({"bob", "dev"}), Errc::UserNotFound},
      {store_.userGrantRole({"ada", "ops"}), Errc::RoleNotFound},
      {store_.userRevokeRole({"root", "root"}), Errc::InvalidAuthMgmt},
      {store_.userRevokeRole({"ada", "ops"}), Errc::RoleNotGranted},
      {store_.roleAdd({""}), Errc::RoleEmpty},
      {store_.roleAdd({"dev"}), Errc::RoleAlreadyExist},
      {store_.roleDelete({"root"}), Errc::InvalidAuthMgmt},
      {store_.roleDelete({"ops"}), Errc::RoleNotFound},
      {store_.roleGrantPermission({"dev"}), Errc::PermissionNotGiven},
      {grant(PermissionType::Read, ""), Errc::InvalidAuthMgmt},
      {grant(PermissionType::Read, "b", "b"), Errc::InvalidAuthMgmt},
      {grant(PermissionType::Read, "b", "a"), Errc::InvalidAuthMgmt},
      {store_.roleRevokePermission({"dev", "a", "b"}), Errc::PermissionNotGranted}};
  for (std::size_t row = 0; row < table.size(); ++row) {
    EXPECT_EQ(table[row].first, table[row].second) << "row " << row;
  }
  EXPECT_EQ(store_.revision(), 7U);
}

TEST(AuthStoreWithoutRoot, CannotBeEnabled) {
  Store store;
  EXPECT_EQ(store.enable(), Errc::RootUserNotExist);
  ASSERT_FALSE(store.userAdd({"root"}, {}));
  EXPECT_EQ(store.enable(), Errc::RootRoleNotExist);
  EXPECT_FALSE(store.checkRange({}, Access::Write, "a")) << "authentication is off";
}

TEST_F(AuthStore, ChecksTheRevisionThenTheUserThenTheRange) {
  EXPECT_EQ(store_.checkRange({"root", 0}, Access::Write, "a"), Errc::UserEmpty);
  EXPECT_EQ(store_.checkRange({"root", 6}, Access::Write, "a"), Errc::AuthOldRevision)
      << "a request that was authenticated before the last auth change must be rejected";
  EXPECT_EQ(store_.checkRange({"bob", 7}, Access::Write, "a"), Errc::PermissionDenied);
  EXPECT_FALSE(store_.checkRange({"root", 7}, Access::Read, "z"));
  EXPECT_FALSE(checkAda(Access::Write, "b"));
  EXPECT_EQ(checkAda(Access::Read, "b"), Errc::PermissionDenied);
  EXPECT_EQ(checkAda(Access::Write, "c"), Errc::PermissionDenied);
}

TEST_F(AuthStore, AdminCheckIgnoresTheRevision) {
  EXPECT_FALSE(store_.checkAdmin({"root", 0}));
  EXPECT_EQ(store_.checkAdmin({"", 7}), Errc::UserEmpty);
  EXPECT_EQ(store_.checkAdmin({"bob", 7}), Errc::UserNotFound);
  EXPECT_EQ(store_.checkAdmin({"ada", 7}), Errc::PermissionDenied);
}

TEST_F(AuthStore, GrantingARangeAgainReplacesItsType) {
  ASSERT_FALSE(grant(PermissionType::Read, "a", "c"));
  EXPECT_FALSE(checkAda(Access::Read, "b"));
  EXPECT_EQ(checkAda(Access::Write, "b"), Errc::PermissionDenied);
}

TEST_F(AuthStore, DuplicatesASecondRangeWithTheSameKeyAsEtcdDoes) {
  ASSERT_FALSE(grant(PermissionType::Write, "a", "e"));
  ASSERT_FALSE(grant(PermissionType::Read, "a", "e"));
  EXPECT_EQ(store_.findRole("dev")->keyPermission.size(), 3U);
  ASSERT_FALSE(store_.roleRevokePermission({"dev", "a", "e"}));
  EXPECT_EQ(store_.findRole("dev")->keyPermission.size(), 1U);
  EXPECT_EQ(checkAda(Access::Write, "d"), Errc::PermissionDenied);
}

TEST_F(AuthStore, ARecreatedRoleHasNoUsers) {
  ASSERT_FALSE(store_.roleDelete({"dev"}));
  ASSERT_FALSE(store_.roleAdd({"dev"}));
  ASSERT_FALSE(grant(PermissionType::Write, "a", "c"));
  EXPECT_EQ(checkAda(Access::Write, "b"), Errc::PermissionDenied);
}

TEST_F(AuthStore, EmptyRangesOfAnOldDatabasePermitNothing) {
  Records records = store_.records();
  records.roles[0].keyPermission = {{PermissionType::Write, "", "z"},
                                    {PermissionType::Write, "b", "a"}};
  store_ = Store(std::move(records));
  EXPECT_EQ(checkAda(Access::Write, "b"), Errc::PermissionDenied);
}

TEST_F(AuthStore, AUserWithoutAPasswordNeverGetsOne) {
  EXPECT_EQ(*store_.passwordHash("ada"), "hash of secret");
  EXPECT_EQ(store_.passwordHash("bob").error(), Errc::AuthFailed);
  ASSERT_FALSE(store_.userAdd({"bob", "ignored", pb::UserAddOptions{true}}, fakeHash));
  ASSERT_FALSE(store_.userChangePassword({"bob", "ignored"}, fakeHash));
  EXPECT_EQ(store_.findUser("bob")->password, "");
  EXPECT_EQ(store_.passwordHash("bob").error(), Errc::NoPasswordUser);
}

TEST(SelectPassword, PrefersTheHashAndDecodesItStrictly) {
  EXPECT_EQ(*selectPassword({"plain", "JDJhJA=="}, {}), "$2a$");
  EXPECT_EQ(*selectPassword({"", "+/8=\r\n"}, {}), "\xfb\xff");
  EXPECT_EQ(*selectPassword({}, {}), "");
  for (const char* invalid : {"JDJhJA", "JDJhJ===", "JA==JA==", "-_8=", "===="}) {
    EXPECT_EQ(selectPassword({"", invalid}, {}).error(), Errc::NoPasswordUser) << invalid;
  }
  EXPECT_TRUE(selectPassword({std::string(72, 'x')}, fakeHash));
  EXPECT_FALSE(selectPassword({std::string(73, 'x')}, fakeHash));
}

}  // namespace
}  // namespace auth
