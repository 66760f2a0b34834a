// Revoked but still writing: equal records must lead to equal decisions.
#include <gtest/gtest.h>

#include "auth/store.hpp"

namespace {

using etcdserverpb::Permission;
using etcdserverpb::PermissionType;

bool mayWrite(const auth::Store& store, const char* key) {
  return !store.checkRange({"ada", store.revision()}, auth::Access::Write, key);
}

// INV-AUTH-2
TEST(RevokedPermission, PermitsNothingOnAnyMember) {
  const Permission first{PermissionType::Write, "a", "c"};
  const Permission second{PermissionType::Write, "x"};
  auth::Store store({.enabled = true,
                     .users = {{.name = "ada", .roles = {"dev"}}},
                     .roles = {{"dev", {first, second}}}});
  ASSERT_TRUE(mayWrite(store, "b")) << "the role dev may write from a to c";
  ASSERT_FALSE(store.roleRevokePermission({"dev", "a", "c"}))
      << "revoking a permission that the role has must succeed";

  const auth::Store fromSnapshot(store.records());
  EXPECT_FALSE(mayWrite(fromSnapshot, "b"))
      << "a store that is rebuilt from the records must reject the write";
  EXPECT_FALSE(mayWrite(store, "b"))
      << "the permission was revoked, so the write must be rejected";
  EXPECT_TRUE(mayWrite(store, "x")) << "the role keeps its other permission";
}

}  // namespace
