TEST(Checker, TreatsEqualTimesAsOverlapping) {
  EXPECT_TRUE(isLinearizable({put("blue", 1, 2), get(kAbsent, 2, 3)}));
}

TEST(Checker, AcceptsOperationsInAnyOrder) {
  EXPECT_TRUE(isLinearizable({get("red", 5, 6), put("red", 3, 4), put("blue", 1, 2)}));
  EXPECT_FALSE(isLinearizable({get("blue", 5, 6), put("red", 3, 4), put("blue", 1, 2)}));
}

TEST(Checker, ChecksEveryKey) {
  EXPECT_FALSE(isLinearizable({put("blue", 1, 2, "x"), get("red", 3, 4, "y")}));
}

TEST(Checker, AllowsADeletionWithAnUnknownOutcome) {
  EXPECT_TRUE(
      isLinearizable({put("blue", 1, 2), put(kAbsent, 3, kNever), get(kAbsent, 5, 6)}));
}
