TEST(Store, DeniesAReadWithAWritePermission) {
  const auth::Store store = storeWithAda();
  EXPECT_EQ(store.checkRange({"ada", store.revision()}, Access::Read, "b"),
            auth::Errc::PermissionDenied);
}

TEST(Store, DeniesARangeThatEndsOutsideThePermission) {
  const auth::Store store = storeWithAda();
  EXPECT_EQ(store.checkRange({"ada", store.revision()}, Access::Write, "b", "d"),
            auth::Errc::PermissionDenied);
}

TEST(Store, RejectsARequestFromBeforeAPasswordChange) {
  auth::Store store = storeWithAda();
  const auth::AuthInfo before{"ada", store.revision()};
  ASSERT_FALSE(store.userChangePassword({"ada"}, {}));
  EXPECT_EQ(store.checkRange(before, Access::Write, "b"), auth::Errc::AuthOldRevision);
}
