#include "server/membership/cluster.hpp"

#include <gtest/gtest.h>

#include "csp/machine.hpp"

namespace server {
namespace {

using raftpb::ConfChangeType;
using raftpb::ConfChangeV2;

constexpr auto kAdd = ConfChangeType::ConfChangeAddNode;
constexpr auto kAddLearner = ConfChangeType::ConfChangeAddLearnerNode;
constexpr auto kUpdate = ConfChangeType::ConfChangeUpdateNode;
constexpr auto kRemove = ConfChangeType::ConfChangeRemoveNode;

const MemberInfo kOne = {.id = 1, .name = "one", .peerUrls = {"http://a:2380"}};

ConfChangeV2 change(ConfChangeType type, const MemberInfo& member) {
  return {.changes = {{.type = type, .nodeId = member.id}}, .context = toJson(member)};
}

TEST(Cluster, StoresAndUpdatesPeerUrls) {
  Cluster cluster;
  cluster.apply(change(kAdd, kOne));
  EXPECT_EQ(cluster.members(), std::vector{kOne});

  MemberInfo moved = {.id = 1, .peerUrls = {"http://b:2380"}};  // as etcdctl sends it
  cluster.apply(change(kUpdate, moved));
  moved.name = "one";
  EXPECT_EQ(cluster.members(), std::vector{moved});
}

// The proposer of a change waits until has() returns true.
TEST(Cluster, HasReportsWhetherAnUpdateWasApplied) {
  Cluster cluster;
  MemberInfo member = {
      .id = 1, .peerUrls = {"http://a:2380"}, .clientUrls = {"http://a:2379"}};
  cluster.apply(change(kAdd, member));
  member.peerUrls = {"http://b:2380"};
  EXPECT_FALSE(cluster.has(kUpdate, member));
  cluster.apply(change(kUpdate, member));
  EXPECT_TRUE(cluster.has(kUpdate, member));
  EXPECT_TRUE(cluster.has(kUpdate, {.id = 1, .peerUrls = member.peerUrls}))
      << "the update has no client URLs";
  cluster.apply(change(kUpdate, {.id = 1, .peerUrls = {"http://c:2380"}}));
  EXPECT_EQ(cluster.members().front().clientUrls, member.clientUrls)
      << "the update keeps the client URLs";
  member.clientUrls = {"http://b:2379"};
  EXPECT_FALSE(cluster.has(kUpdate, member));
}

TEST(Cluster, UpdateDoesNotPromoteALearner) {
  Cluster cluster;
  cluster.apply(change(kAddLearner, kOne));
  cluster.apply(change(kUpdate, {.id = 1, .peerUrls = {"http://b:2380"}}));
  EXPECT_EQ(cluster.members().front().peerUrls,
            std::vector<std::string>{"http://b:2380"});
  EXPECT_TRUE(cluster.members().front().isLearner);
}

TEST(Cluster, PromotesALearnerAndKeepsItsAddress) {
  Cluster cluster;
  cluster.apply(change(kAddLearner, kOne));
  EXPECT_TRUE(cluster.members().front().isLearner);
  cluster.apply({.changes = {{.type = kAdd, .nodeId = 1}}});
  MemberInfo promoted = kOne;
  promoted.isPromoted = true;
  EXPECT_EQ(cluster.members(), std::vector{promoted});
}

// A promoted learner can vote before it publishes its client URLs, so it must not restart
// with an empty directory.
TEST(Cluster, PromotionSurvivesUpdatesAndSnapshots) {
  Cluster cluster;
  cluster.apply(change(kAddLearner, kOne));
  EXPECT_FALSE(cluster.members().front().isPromoted);
  cluster.apply(change(kAdd, kOne));
  cluster.apply(change(kUpdate, kOne));
  Cluster other;
  other.restore(cluster.save());
  EXPECT_TRUE(other.members().front().isPromoted);
}

TEST(Cluster, RemovedIdsSurviveASnapshot) {
  Cluster cluster;
  cluster.apply(change(kAdd, kOne));
  cluster.apply(change(kRemove, kOne));
  EXPECT_TRUE(cluster.members().empty());
  EXPECT_TRUE(cluster.isIdRemoved(1));
  Cluster other;
  other.restore(cluster.save());
  EXPECT_TRUE(other.isIdRemoved(1)) << "after a snapshot, too";
}

// A leader's snapshot arrives at a member that has a different membership.
TEST(Cluster, RestoreReplacesTheWholeMembership) {
  Cluster leaders;
  leaders.apply(change(kAddLearner, kOne));
  leaders.apply(change(kRemove, {.id = 2}));
  Cluster ours;
  ours.apply(change(kAdd, {.id = 2, .peerUrls = {"http://b:2380"}}));
  ours.apply(change(kRemove, {.id = 3}));
  ours.restore(leaders.save());
  EXPECT_EQ(ours.members(), leaders.members());
  EXPECT_TRUE(ours.members().front().isLearner);
  EXPECT_EQ(ours.removed(), (std::set<raft::NodeId>{2}));
}

TEST(Cluster, GivesEachAddressToOneMember) {
  Cluster cluster;
  const MemberInfo two = {.id = 2, .peerUrls = {"http://b:1", "http://b:2"}};
  for (const MemberInfo& member : {kOne, two}) cluster.apply(change(kAdd, member));
  const auto isAllowed = [&](raftpb::ConfChangeType type, MemberInfo member) {
    return cluster.allows({.type = type, .nodeId = member.id}, toJson(member));
  };
  for (const auto type : {kAdd, kAddLearner}) {
    EXPECT_FALSE(isAllowed(type, {.id = 3, .peerUrls = {"http://c", "http://b:2"}}));
  }
  EXPECT_FALSE(isAllowed(kUpdate, {.id = 1, .peerUrls = {"http://b:2"}}));
  EXPECT_TRUE(isAllowed(kUpdate, two)) << "a member may keep its own address";
}

TEST(Cluster, HasReportsWhetherALearnerWasPromoted) {
  Cluster cluster;
  cluster.apply(change(kAddLearner, kOne));
  EXPECT_TRUE(cluster.has(kAddLearner, kOne));
  EXPECT_FALSE(cluster.has(kAdd, kOne));
  cluster.apply({.changes = {{.type = kAdd, .nodeId = 1}}});
  EXPECT_TRUE(cluster.has(kAddLearner, kOne))
      << "a promoted learner still counts as added";
  EXPECT_TRUE(cluster.has(kAdd, kOne));
}

// Of two concurrent requests, the second may be invalid by the time it is applied.
TEST(Cluster, RejectsChangesThatHaveBecomeInvalid) {
  Cluster cluster;
  cluster.apply(change(kAdd, kOne));
  const auto isAllowed = [&cluster](raftpb::ConfChangeType type, MemberInfo member) {
    return cluster.allows({.type = type, .nodeId = member.id},
                          cluster.contextOf(type, member));
  };
  EXPECT_FALSE(isAllowed(kRemove, {.id = 1})) << "the last voter cannot be removed";
  for (const auto type : {kAdd, kAddLearner}) {
    EXPECT_FALSE(isAllowed(type, {.id = 1})) << "member 1 is already a voter";
  }
  EXPECT_FALSE(isAllowed(kAdd, {.id = 2, .peerUrls = kOne.peerUrls}))
      << "the URL belongs to member 1";
  cluster.apply({.changes = {{.type = kAddLearner, .nodeId = 2}}});
  EXPECT_TRUE(isAllowed(kAdd, {.id = 2}));
  EXPECT_FALSE(cluster.allows({.type = kAdd, .nodeId = 2}, R"({"id":2})"))
      << "a duplicate addition must not promote the learner";
  EXPECT_TRUE(isAllowed(kRemove, {.id = 2}));
  cluster.apply({.changes = {{.type = kRemove, .nodeId = 2}}});
  for (const auto type : {kAdd, kAddLearner}) {
    EXPECT_FALSE(isAllowed(type, {.id = 2})) << "a removed ID cannot be reused";
  }
  EXPECT_FALSE(isAllowed(kRemove, {.id = 2}));
}

TEST(Cluster, KeepsItsLastVoterDespiteLearners) {
  Cluster cluster(2);
  cluster.apply(change(kAdd, kOne));
  for (const raft::NodeId id : {2U, 3U}) {
    cluster.apply(change(kAddLearner, {.id = id, .peerUrls = {"http://b:2380"}}));
  }
  EXPECT_FALSE(cluster.allows({.type = kRemove, .nodeId = 1}, "{}"));
  EXPECT_TRUE(cluster.allows({.type = kRemove, .nodeId = 2}, "{}"));
  cluster.apply({.changes = {{.type = kAdd, .nodeId = 2}}});
  EXPECT_TRUE(cluster.allows({.type = kRemove, .nodeId = 1}, "{}"))
      << "member 2 is a voter now";
}

// The transport and the clients query the Cluster from their own threads.
TEST(Cluster, CanBeReadDuringConcurrentChanges) {
  constexpr raft::NodeId kMany = 20'000;
  Cluster cluster;
  cluster.apply(change(kAdd, kOne));
  cluster.apply(change(kRemove, {.id = kMany}));
  csp::Atomic<bool> isOver = false;
  csp::Thread loop([&] {
    for (raft::NodeId id = 2; id < kMany; ++id) {
      for (const auto type : {kAdd, kRemove}) {
        cluster.apply({.changes = {{.type = type, .nodeId = id}}});
      }
    }
    isOver = true;
  });
  int wrong = 0;
  while (!isOver) {
    if (!cluster.isIdRemoved(kMany)) ++wrong;
    if (cluster.members().front() != kOne) ++wrong;
  }
  loop.join();
  EXPECT_EQ(wrong, 0);
}

TEST(Cluster, AllowsOneLearnerByDefault) {  // etcd's default limit
  Cluster cluster;
  cluster.apply(change(kAdd, kOne));
  EXPECT_TRUE(cluster.allows({.type = kAddLearner, .nodeId = 2}, "{}"));
  cluster.apply({.changes = {{.type = kAddLearner, .nodeId = 2}}});
  EXPECT_FALSE(cluster.allows({.type = kAddLearner, .nodeId = 3}, "{}"));
  EXPECT_FALSE(cluster.allows({.type = kAdd, .nodeId = 3}, R"({"isPromote":true})"))
      << "an unknown member cannot be promoted";
  Cluster two(2);
  two.restore(cluster.save());
  EXPECT_TRUE(two.allows({.type = kAddLearner, .nodeId = 3}, "{}"));
}

// A member replays its log at each start, possibly with different flags.
TEST(Cluster, UsesTheLearnerLimitInTheChange) {
  Cluster one(1);
  Cluster two(2);
  for (Cluster* cluster : {&one, &two}) cluster->apply(change(kAddLearner, kOne));
  const raftpb::ConfChangeSingle next{.type = kAddLearner, .nodeId = 2};
  for (const Cluster* cluster : {&one, &two}) {
    EXPECT_FALSE(cluster->allows(next, one.contextOf(kAddLearner, {.id = 2})));
    EXPECT_TRUE(cluster->allows(next, two.contextOf(kAddLearner, {.id = 2})));
  }
}

// The JSON comes from the network, and a crash here would repeat at every restart.
TEST(Cluster, ToleratesMalformedJson) {
  Cluster cluster;
  cluster.apply(change(kAddLearner, kOne));
  EXPECT_FALSE(cluster.allows({.type = kAdd, .nodeId = 1}, R"({"isPromote":1})"));
  for (const char* state : {"", "[1]", "{}", R"({"members":[1],"removed":["x"]})"}) {
    cluster.restore(state);
  }
}

// The response of etcd 3.6 to a GET of /members.
TEST(Members, AreReadFromEtcd) {
  const auto members =
      membersIn(R"([{"id":10276657743932975437,"peerURLs":["http://localhost:2380"],)"
                R"("name":"default","clientURLs":["http://localhost:2379"]}])");
  ASSERT_TRUE(members);
  EXPECT_EQ(*members,
            (std::vector<MemberInfo>{{.id = 0x8e9e05c52164694d,
                                      .name = "default",
                                      .peerUrls = {"http://localhost:2380"},
                                      .clientUrls = {"http://localhost:2379"}}}));
  EXPECT_EQ(*membersIn(toJson(*members)), *members);
}

TEST(Members, ParsingFailsUnlessTheJsonIsAnArray) {
  for (const char* text : {"", "{", "{}", "12"}) {
    EXPECT_EQ(membersIn(text).error(), std::errc::invalid_argument) << text;
  }
  EXPECT_EQ(*membersIn(R"([{"id":"x","peerURLs":[7],"name":null}, 5])"),
            std::vector<MemberInfo>(2));
}

}  // namespace
}  // namespace server
