// Three wrong auth stores: each one permits too much.
#include <gtest/gtest.h>

#include "auth/store.hpp"

using auth::Access;

// Authentication is on, and the user ada may write the keys from a to c.
static auth::Store storeWithAda() {
  const etcdserverpb::Permission write{etcdserverpb::PermissionType::Write, "a", "c"};
  return auth::Store({.enabled = true,
                      .users = {{.name = "ada", .roles = {"dev"}}},
                      .roles = {{"dev", {write}}}});
}

TEST(Store, PermitsAWriteInsideTheRange) {
  const auth::Store store = storeWithAda();
  EXPECT_FALSE(store.checkRange({"ada", store.revision()}, Access::Write, "b"));
}
