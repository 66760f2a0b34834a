
TEST(Quorum, FailedVoterMustBeRemovedBeforeItsReplacementIsAdded) {
  const Cluster cluster{.voters = {1, 2, 3}, .down = {3}};
  EXPECT_FALSE(cluster.mayAdd()) << "only two of four voters would be reachable";
  EXPECT_FALSE(cluster.mayRemove(2)) << "only one of two voters would be reachable";
  EXPECT_TRUE(cluster.mayRemove(3)) << "two of two voters would be reachable";
}

TEST(Quorum, LearnerCountsOnlyWhenItIsPromoted) {
  const Cluster cluster{.voters = {1, 2, 3}, .learners = {4}, .down = {3}};
  EXPECT_FALSE(cluster.mayRemove(2)) << "a learner cannot replace the removed voter";
  EXPECT_TRUE(cluster.mayPromote(4)) << "three of four voters would be reachable";
}

TEST(Quorum, ClusterOfOneMayAddAVoterButNotPromoteALearnerThatIsDown) {
  const Cluster cluster{.voters = {1}, .learners = {2}, .down = {2}};
  EXPECT_TRUE(cluster.mayAdd()) << "the new voter cannot start before it is added";
  EXPECT_FALSE(cluster.mayPromote(2)) << "the learner can start before it is promoted";
}

}  // namespace
