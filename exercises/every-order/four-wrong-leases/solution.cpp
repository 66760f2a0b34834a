EXPLORE(MyLease, ARequestDuringADemotionGetsTheGrantedTtlOrNone) {
  Model model;
  const Thread readyLoop("Ready loop", [&] { model.demote(); });
  EXPECT_EQ(model.timeToLive().value_or(kGrantedTtl), kGrantedTtl);
}

EXPLORE(MyLease, TheFixedHandlerRejectsAfterTheNaiveHandler) {
  Model model;
  const Thread readyLoop("Ready loop", [&] { model.demote(); });
  if (model.naiveTimeToLive()) return;
  EXPECT_FALSE(model.timeToLive().has_value());
}

EXPLORE(MyLease, TheNaiveHandlerRejectsAfterTheFixedHandler) {
  Model model;
  const Thread readyLoop("Ready loop", [&] { model.demote(); });
  if (model.timeToLive()) return;
  EXPECT_FALSE(model.naiveTimeToLive().has_value());
}

EXPLORE(MyLease, APromotionRestartsTheLease) {
  Model model;
  model.demote();
  model.promote();
  EXPECT_EQ(model.timeToLive(), kGrantedTtl);
}

}  // namespace
