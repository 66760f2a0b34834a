EXPLORE(MyLease, AFollowerRejectsRequests) {
  Model model;
  EXPECT_EQ(model.timeToLive(), kGrantedTtl);
  Thread readyLoop("Ready loop", [&] { model.demote(); });
  readyLoop.join();
  EXPECT_FALSE(model.timeToLive().has_value());
}

// Your turn.

}  // namespace
