// Adding, promoting and removing replicas, and transferring the leadership.
#include "raftembed/administration.hpp"

#include <gtest/gtest.h>

#include "raftembed/replicas_test.hpp"

namespace raftembed::test {
namespace {

using testing::ElementsAre;

std::string rejectionIn(const Reply& reply) {
  return reply.outcome == Outcome::Rejected ? reply.error : "not rejected";
}

TEST_F(Replicas, ALearnerJoinsFromASnapshotIsPromotedAndTakesOver) {
  common_.snapshotCount = 4;
  common_.electionTimeout = kStableElectionTimeout;
  found(1);
  fillUntilSnapshot(0);
  ASSERT_EQ(replica(0).addLearner(url(1)).error, "");
  EXPECT_THAT(replica(0).status().learners, ElementsAre(url(1)));
  EXPECT_THAT(rejectionIn(replica(0).promote(url(1))), HasSubstr("not caught up"));
  ASSERT_EQ(open(1), "");
  catchUp(1);
  EXPECT_EQ(journal(1).text(), journal(0).text());
  EXPECT_GE(journal(1).restores, 1);
  EXPECT_THAT(rejectionIn(replica(1).promote(url(1))), HasSubstr("not the leader"));
  ASSERT_TRUE(eventually([&] { return replica(0).promote(url(1)).isApplied(); }));
  EXPECT_THAT(replica(0).status().voters, ElementsAre(url(0), url(1)));

  catchUp(1);
  EXPECT_THAT(rejectionIn(replica(1).transferLeadership(url(1))),
              HasSubstr("not the leader"));
  EXPECT_THAT(rejectionIn(replica(0).remove(url(0))), HasSubstr("only two voters"));
  EXPECT_THAT(rejectionIn(replica(1).remove(url(0))), HasSubstr("only two voters"));
  ASSERT_EQ(replica(0).transferLeadership(url(1)).error, "");
  EXPECT_TRUE(eventually([&] { return journal(1).leads && !journal(0).leads; }));
  ASSERT_EQ(replica(1).remove(url(0)).error, "");
  EXPECT_THAT(journal(0).fatalError(), HasSubstr("was removed"));

  const std::string state = journal(1).text();
  close(0);
  ASSERT_EQ(open(1), "") << "the last voter restarts without its former peer";
  catchUp(1);
  EXPECT_EQ(journal(1).text(), state);
}

TEST_F(Replicas, ARemovedUrlCanBeAddedAgain) {
  found(1);
  for (int round = 0; round < 2; ++round) {
    ASSERT_EQ(replica(0).addLearner(url(1)).error, "");
    ASSERT_EQ(replica(0).remove(url(1)).error, "");
  }
  EXPECT_THAT(replica(0).status().learners, ElementsAre());
}

TEST_F(Replicas, InvalidChangesAreRejected) {
  found(1);
  Replica& only = replica(0);
  ASSERT_TRUE(only.addLearner(url(1)).isApplied());
  EXPECT_THAT(rejectionIn(only.addLearner("nowhere")), HasSubstr("not a valid URL"));
  EXPECT_THAT(rejectionIn(only.addLearner(url(0))), HasSubstr("already in the cluster"));
  EXPECT_THAT(rejectionIn(only.addLearner(url(2))), HasSubstr("already has a learner"));
  EXPECT_THAT(rejectionIn(only.promote(url(0))), HasSubstr("already a voter"));
  EXPECT_THAT(rejectionIn(only.remove(url(0))), HasSubstr("last voter"));
  EXPECT_THAT(rejectionIn(only.transferLeadership(url(1))), HasSubstr("is a learner"));
  for (const auto request :
       {&Replica::promote, &Replica::remove, &Replica::transferLeadership}) {
    EXPECT_THAT(rejectionIn((only.*request)(url(2))), HasSubstr("not in the cluster"));
  }
  EXPECT_TRUE(only.transferLeadership(url(0)).isApplied());
}

TEST_F(Replicas, ARemovalThatWouldLoseTheQuorumIsRejected) {
  common_.requestTimeout = milliseconds(2000);
  found(3);
  const std::size_t lead = leader();
  close((lead + 1) % 3);
  // The transfer cannot succeed, and meanwhile the leader notices that the peer is down.
  EXPECT_EQ(replica(lead).transferLeadership(url((lead + 1) % 3)).outcome,
            Outcome::Unknown);
  EXPECT_THAT(rejectionIn(replica(lead).remove(url((lead + 2) % 3))),
              HasSubstr("quorum"));
}

}  // namespace
}  // namespace raftembed::test
