// The expected strings are the output of etcd's Status.MarshalJSON (raft v3.7.0) for the
// same status. etcd's progress map is unordered, while ours is sorted by ID.
#include "raft/status.hpp"

#include <gtest/gtest.h>

#include "raft/rawnode_test.hpp"

namespace raft::test {
namespace {

// Returns the progress of three members, as tracked by leader 1a, whose log ends at 12.
tracker::ProgressMap threeMembers() {
  const auto one = [](Index next, Index match) {
    tracker::Progress pr(next, tracker::Inflights(8), false);
    if (match > 0) {
      pr.maybeUpdate(match);
      pr.becomeReplicate();
      pr.sentEntries(12 - match, 0);
    }
    return pr;
  };
  return {{0x1a, one(13, 12)}, {0x2b, one(10, 9)}, {0x3c, one(4, 0)}};
}

TEST(Status, OfALeaderIsEtcdsJson) {
  EXPECT_EQ(marshalJSON({.id = 0x1a,
                         .hardState = {.term = 7, .vote = 0x1a, .commit = 11},
                         .softState = {.lead = 0x1a, .raftState = StateType::StateLeader},
                         .applied = 10,
                         .leadTransferee = 0x2b,
                         .progress = threeMembers()}),
            R"({"id":"1a","term":7,"vote":"1a","commit":11,"lead":"1a",)"
            R"("raftState":"StateLeader","applied":10,"progress":{)"
            R"("1a":{"match":12,"next":13,"state":"StateReplicate"},)"
            R"("2b":{"match":9,"next":13,"state":"StateReplicate"},)"
            R"("3c":{"match":0,"next":4,"state":"StateProbe"}},"leadtransferee":"2b"})");
}

TEST(Status, OfAFollowerHasNoProgress) {
  EXPECT_EQ(marshalJSON({.id = 2,
                         .hardState = {.term = 7, .commit = 11},
                         .softState = {.lead = 0x1a},
                         .applied = 11}),
            R"({"id":"2","term":7,"vote":"0","commit":11,"lead":"1a",)"
            R"("raftState":"StateFollower","applied":11,"progress":{},)"
            R"("leadtransferee":"0"})");
  EXPECT_EQ(marshalJSON({}), R"({"id":"0","term":0,"vote":"0","commit":0,"lead":"0",)"
                             R"("raftState":"StateFollower","applied":0,"progress":{},)"
                             R"("leadtransferee":"0"})");
}

TEST(Status, ReportsTheLeadTransferee) {
  Application app = leaderOfThree();
  EXPECT_EQ(app.node->status().leadTransferee, kNone);
  app.node->transferLeader(3);
  EXPECT_EQ(app.node->status().leadTransferee, 3u);
}

}  // namespace
}  // namespace raft::test
