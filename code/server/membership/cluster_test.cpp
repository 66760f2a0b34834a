// Tests the list of members: which changes it allows, and how it applies and saves them.
#include "server/membership/cluster.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "csp/machine.hpp"
#if STAGE >= PLANTED_BUGS
#include "raft/confchange/entry.hpp"
#include "raft/memory_storage.hpp"
#include "server/membership/store_v2.hpp"
#include "server/testing/known_peers_test.hpp"
#include "server/version/etcd_snapshot.hpp"
#endif

namespace server {
namespace {

using raftpb::ConfChangeType;
using raftpb::ConfChangeV2;

constexpr auto kAdd = ConfChangeType::ConfChangeAddNode;
constexpr auto kAddLearner = ConfChangeType::ConfChangeAddLearnerNode;
constexpr auto kUpdate = ConfChangeType::ConfChangeUpdateNode;
constexpr auto kRemove = ConfChangeType::ConfChangeRemoveNode;

TEST(MemberJson, BytesThatAreNotUtf8AreReplaced) {
  const MemberInfo member{.id = 1, .name = "\370", .peerUrls = {"unix:\370"}};
  const std::string json =
      toJson({.id = 1, .name = "\uFFFD", .peerUrls = {"unix:\uFFFD"}});
  EXPECT_EQ(toJson(member), json);
  EXPECT_EQ(toJson(std::vector{member}), "[" + json + "]");
  EXPECT_EQ(Cluster().contextOf(kAdd, member), json);
}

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
  EXPECT_TRUE(other.isIdRemoved(1)) << "a snapshot keeps the removed IDs";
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

#if STAGE >= PLANTED_BUGS
// The exact JSON of the membership, and what each change and cluster entry does to it.

using enum raftpb::ConfChangeType;
using rafthttp::Version;
using test::etcd;
using test::kDown;
using test::kUpdated;
using Ids = std::set<raft::NodeId>;

const MemberInfo kPublishedOne = {1, "one", {"p1"}, {"c1"}};

void apply(Cluster& cluster, raftpb::ConfChangeType type, const MemberInfo& member) {
  cluster.apply({.changes = {{type, member.id}}, .context = toJson(member)});
}

ClusterEntry markOf(const MemberInfo& member, bool isRaftetcd = true) {
  return {.attributes = {{member.id, member.name, member.clientUrls, isRaftetcd}}};
}

TEST(ClusterRecords, MarkSurvivesOnlyTheUpdatesThatKeepThePublishedAttributes) {
  const std::vector<std::pair<MemberInfo, bool>> keepsMark = {
      {kPublishedOne, true},
      {{1, "", {"moved"}}, true},
      {{1, "renamed", {"p1"}, {"c1"}}, false},
      {{1, "one", {"p1"}, {"moved"}}, false}};
  for (const auto& [update, isKept] : keepsMark) {
    Cluster cluster;
    apply(cluster, ConfChangeAddNode, kPublishedOne);
    cluster.applyEntry(markOf(kPublishedOne));
    apply(cluster, ConfChangeUpdateNode, update);
    EXPECT_EQ(cluster.raftetcds().contains(1), isKept) << toJson(update);
  }
}

TEST(ClusterRecords, MarkEndsWithEtcdsAttributesARemovalOrASnapshotWithoutIt) {
  Cluster cluster;
  for (const raft::NodeId id : {1U, 2U, 3U}) {
    apply(cluster, ConfChangeAddNode, {.id = id});
    cluster.applyEntry(markOf({.id = id}));
  }
  cluster.applyEntry(markOf({1, "etcd", {}, {"c"}}, false));
  EXPECT_EQ(toJson(cluster.members().front()),
            R"({"clientURLs":["c"],"id":1,"name":"etcd","peerURLs":[]})");
  apply(cluster, ConfChangeRemoveNode, {.id = 2});
  EXPECT_EQ(cluster.raftetcds(), Ids{3});
  cluster.restoreRecords(R"({"version":"x","downgradeTarget":35,"raftetcds":["3",1]})");
  EXPECT_EQ(cluster.raftetcds(), Ids{1});
  EXPECT_TRUE(cluster.version() == Version() && cluster.downgradeTarget() == Version());
}

TEST(ClusterRecords, SavedFormHasAVersionOnlyIfOneIsRecorded) {
  Cluster cluster;
  apply(cluster, ConfChangeRemoveNode, kPublishedOne);
  EXPECT_EQ(cluster.save(), R"({"members":[],"removed":[1]})");
  cluster.applyEntry({.version = Version{3, 5}});
  EXPECT_EQ(cluster.save(), R"({"members":[],"removed":[1],"version":"3.5.0"})");
  Cluster restored;
  restored.restoreRecords(cluster.save());
  EXPECT_EQ(restored.version().minor, 5);
}

TEST(ClusterRecords, ContextMarksOnlyAPromotionAndLimitsOnlyANewLearner) {
  Cluster cluster(3);
  apply(cluster, ConfChangeAddLearnerNode, {.id = 1});
  const std::string plain = R"({"id":2,"peerURLs":[]})";
  EXPECT_EQ(cluster.contextOf(ConfChangeAddNode, {.id = 1}),
            R"({"id":1,"isPromote":true,"peerURLs":[]})");
  EXPECT_EQ(cluster.contextOf(ConfChangeUpdateNode, {.id = 1}),
            R"({"id":1,"peerURLs":[]})");
  EXPECT_EQ(cluster.contextOf(ConfChangeAddLearnerNode, {.id = 2}),
            R"({"id":2,"maxLearners":3,"peerURLs":[]})");
  cluster.limitProposalsToOneLearner(true);
  EXPECT_EQ(cluster.contextOf(ConfChangeAddNode, {.id = 2}), plain);
}

TEST(ClusterRecords, ChangeTakesAttributesOnlyFromACompleteContextOfTheSameMember) {
  Cluster cluster;
  apply(cluster, ConfChangeAddLearnerNode, kPublishedOne);
  apply(cluster, ConfChangeUpdateNode, {1, "without URLs"});
  cluster.apply({.changes = {{ConfChangeAddNode, raft::kNone}, {ConfChangeAddNode, 2}},
                 .context = toJson(kPublishedOne)});
  MemberInfo learner = kPublishedOne;
  learner.isLearner = true;
  EXPECT_EQ(toJson(cluster.members()), toJson({learner, {.id = 2}}));
}

TEST(ClusterRecords, HasAndAllowsDistinguishKnownFromUnknownMembers) {
  Cluster cluster;
  apply(cluster, ConfChangeAddNode, kPublishedOne);
  apply(cluster, ConfChangeAddNode, {.id = 2});
  EXPECT_TRUE(cluster.has(ConfChangeUpdateNode, kPublishedOne));
  EXPECT_FALSE(cluster.has(ConfChangeUpdateNode, {1, "renamed", {"p1"}, {"c1"}}));
  EXPECT_FALSE(cluster.has(ConfChangeUpdateNode, {1, "one", {"p1"}, {"moved"}}));
  EXPECT_FALSE(cluster.has(ConfChangeRemoveNode, kPublishedOne));
  EXPECT_TRUE(cluster.has(ConfChangeRemoveNode, {.id = 3}));
  EXPECT_FALSE(cluster.has(ConfChangeAddLearnerNode, {.id = 3}));
  EXPECT_FALSE(cluster.allows({ConfChangeUpdateNode, 3}, "{}"));
  EXPECT_FALSE(cluster.allows({ConfChangeRemoveNode, 3}, "{}"));
  EXPECT_TRUE(cluster.allows({ConfChangeRemoveNode, 2}, toJson(kPublishedOne)))
      << "a removal ignores the URLs";
  EXPECT_FALSE(cluster.allows({static_cast<raftpb::ConfChangeType>(4), 1}, "{}"));
}

TEST(ClusterRecords, MembersAfterALogIncludeExactlyItsCommittedChanges) {
  raft::MemoryStorage log;
  for (const raft::NodeId id : {1U, 2U}) {  // too large to be read together
    raftpb::Entry entry = raft::confchange::entryOf(
        raftpb::ConfChange{.nodeId = id, .context = std::string(600'000, 'x')});
    entry.index = id;
    log.append({entry});
  }
  for (const raft::Index commit : {0U, 1U, 2U, 3U}) {
    log.setHardState({.commit = commit});
    EXPECT_EQ(membersAfter(log, R"({"members":[{"id":9}]})").size(),
              commit < 2 ? commit + 1 : 3);
  }
}

std::string v2Request(const std::string& method, const std::string& path,
                      const std::string& value) {
  const auto field = [](char tag, const std::string& text) {
    return std::string{tag, static_cast<char>(text.size())} + text;
  };
  return field('\x12', method) + field('\x1a', path) + field('\x22', value);
}

TEST(ClusterRecords, V2RequestCountsOnlyIfItWritesAKnownPath) {
  const std::string named = R"({"name":"x"})";
  EXPECT_TRUE(clusterEntryIn(v2Request("POST", "/1/queue", "")).writesV2Key);
  EXPECT_TRUE(clusterEntryIn(v2Request("PUT", "/0/members/ab/attributes", named)) ==
              markOf({0xab, "x"}, false));
  for (const std::string& ignored : {
           v2Request("DELETE", "/0/version", "3.4.0"),
           v2Request("PUT", "/0/removed/ab/attributes", named),
           v2Request("PUT", "/0/members/ab/attributez", named),
           v2Request("PUT", "/0/members/xy/attributes", named),
           v2Request("PUT", "/0/members/ab/attributes", "{"),
           v2Request("PUT", "/0/members/ab/attributes", named + "," + named),
       }) {
    EXPECT_TRUE(clusterEntryIn(ignored) == ClusterEntry()) << ignored;
  }
}

TEST(ClusterRecords, VersionEntryHasItsOwnTypeFromEtcd35On) {
  EXPECT_EQ(versionEntry({3, 5}, 7),
            std::string("\x08\x07\xa2\x51\x07\x0a\x05") + "3.5.0");
}

TEST(ClusterRecords, SnapshotForEtcdOmitsWhatIsNotRecorded) {
  Cluster cluster;
  const Buckets buckets = bucketsOf(cluster, {{.voters = {1}}, 0x0102030405060708, 1});
  ASSERT_EQ(buckets.size(), 1U);
  EXPECT_EQ(buckets.at("meta").at("consistent_index"), "\1\2\3\4\5\6\7\x08");
  EXPECT_EQ(buckets.at("meta").at("confState"), R"({"auto_leave":false,"voters":[1]})");
  EXPECT_EQ(storeV2Of(cluster).find("/0/version"), std::string::npos);
  EXPECT_FALSE(checkStoreV2(
      R"({"Root":{"Children":{"0":{"Children":{"version":{"Value":9}}}}}})"));
}

TEST(ClusterRecords, EachUnsupportedClusterHasItsOwnMessageAndRemedy) {
  const base::Error keys = errorOf(Unsupported::V2Keys);
  const base::Error newer = errorOf(Unsupported::NewerCluster);
  EXPECT_TRUE(keys.message().starts_with("the cluster has keys of etcd's v2 API"));
  EXPECT_TRUE(newer.message().starts_with("the cluster version is above 3.7"));
  EXPECT_TRUE(remedyForUnsupported(keys).starts_with("remove this member"));
  EXPECT_TRUE(remedyForUnsupported(newer).starts_with("replace this member"));
  EXPECT_EQ(remedyForUnsupported(base::Errc::Stopped), "");
}

TEST(ClusterRecords, V2StoreMayHaveNullDirectoriesAndMalformedValues) {
  EXPECT_EQ(membersInStore(R"({"Root":{"Children":{"0":{"Children":{
                "removed_members":{"Children":null},
                "members":{"Children":{"a":{"Children":{
                  "attributes":{"Value":"[1]"},"raftAttributes":7}}}}}}}}})"),
            R"({"members":[{"id":10}],"removed":[]})");
}

TEST(VersionDecisions, PlaceholderIsReplacedButTheOldestSupportedVersionIsKept) {
  EXPECT_TRUE((Versions{{3, 0}, {kUpdated}}.nextClusterVersion()) == kOwnVersion);
  EXPECT_FALSE((Versions{kOldestEtcd, {kUpdated}}.nextClusterVersion()));
  EXPECT_EQ((Versions{{3, 0}, {kUpdated}}.serverVersionForPeers()), "3.6.0+raftetcd");
  EXPECT_EQ((Versions{kOldestEtcd, {kUpdated}}.serverVersionForPeers()),
            "3.4.0+raftetcd");
  EXPECT_TRUE((Versions{{3, 0}, {kDown}}.etcds()) == std::vector{Release{kOldestEtcd}});
}

TEST(VersionDecisions, DowngradeEndsOnlyAtItsTargetAndAfterAllPeersHaveResponded) {
  EXPECT_TRUE((Versions{{3, 5}, {kUpdated}, {3, 5}}.isDowngradeFinished()));
  EXPECT_FALSE((Versions{{3, 5}, {kDown}, {3, 5}}.isDowngradeFinished()));
  EXPECT_FALSE((Versions{{3, 6}, {kUpdated}, {3, 5}}.isDowngradeFinished()));
  EXPECT_FALSE((Versions{{}, {kUpdated}, {}}.isDowngradeFinished()));
}

TEST(VersionDecisions, ClusterVersionIsUndecidedWhileASilentPeerMayBeAnEtcd) {
  EXPECT_EQ((Versions{{}, {kDown}}.clusterVersionForPeers()), "not_decided");
  EXPECT_EQ((Versions{{}, {{.isRaftetcd = true}}}.clusterVersionForPeers()), "3.6.0");
  EXPECT_TRUE((Versions{{3, 5}, {etcd(5)}}.mayHaveEtcd()));
}
#endif

}  // namespace
}  // namespace server
