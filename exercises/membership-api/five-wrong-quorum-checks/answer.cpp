
TEST(Quorum, HealthyClusterAcceptsChanges) {
  const Cluster cluster{.voters = {1, 2, 3}};
  EXPECT_TRUE(cluster.mayAdd()) << "three of four voters would be reachable";
  EXPECT_TRUE(cluster.mayRemove(3)) << "two of two voters would be reachable";
}

// Your turn.

}  // namespace
