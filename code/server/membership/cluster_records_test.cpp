// The exact JSON of the membership, and what each change and cluster entry does to it.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "raft/confchange/entry.hpp"
#include "raft/memory_storage.hpp"
#include "server/membership/cluster.hpp"
#include "server/membership/store_v2.hpp"
#include "server/testing/known_peers_test.hpp"
#include "server/version/etcd_snapshot.hpp"

namespace server::test::cluster_records {
namespace {

using enum raftpb::ConfChangeType;
using rafthttp::Version;
using Ids = std::set<raft::NodeId>;

const MemberInfo kOne = {1, "one", {"p1"}, {"c1"}};

void apply(Cluster& cluster, raftpb::ConfChangeType type, const MemberInfo& member) {
  cluster.apply({.changes = {{type, member.id}}, .context = toJson(member)});
}

ClusterEntry markOf(const MemberInfo& member, bool isRaftetcd = true) {
  return {.attributes = {{member.id, member.name, member.clientUrls, isRaftetcd}}};
}

TEST(ClusterRecords, MarkSurvivesOnlyTheUpdatesThatKeepThePublishedAttributes) {
  const std::vector<std::pair<MemberInfo, bool>> keepsMark = {
      {kOne, true},
      {{1, "", {"moved"}}, true},
      {{1, "renamed", {"p1"}, {"c1"}}, false},
      {{1, "one", {"p1"}, {"moved"}}, false}};
  for (const auto& [update, isKept] : keepsMark) {
    Cluster cluster;
    apply(cluster, ConfChangeAddNode, kOne);
    cluster.applyEntry(markOf(kOne));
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
  apply(cluster, ConfChangeRemoveNode, kOne);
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
  apply(cluster, ConfChangeAddLearnerNode, kOne);
  apply(cluster, ConfChangeUpdateNode, {1, "without URLs"});
  cluster.apply({.changes = {{ConfChangeAddNode, raft::kNone}, {ConfChangeAddNode, 2}},
                 .context = toJson(kOne)});
  MemberInfo learner = kOne;
  learner.isLearner = true;
  EXPECT_EQ(toJson(cluster.members()), toJson({learner, {.id = 2}}));
}

TEST(ClusterRecords, HasAndAllowsDistinguishKnownFromUnknownMembers) {
  Cluster cluster;
  apply(cluster, ConfChangeAddNode, kOne);
  apply(cluster, ConfChangeAddNode, {.id = 2});
  EXPECT_TRUE(cluster.has(ConfChangeUpdateNode, kOne));
  EXPECT_FALSE(cluster.has(ConfChangeUpdateNode, {1, "renamed", {"p1"}, {"c1"}}));
  EXPECT_FALSE(cluster.has(ConfChangeUpdateNode, {1, "one", {"p1"}, {"moved"}}));
  EXPECT_FALSE(cluster.has(ConfChangeRemoveNode, kOne));
  EXPECT_TRUE(cluster.has(ConfChangeRemoveNode, {.id = 3}));
  EXPECT_FALSE(cluster.has(ConfChangeAddLearnerNode, {.id = 3}));
  EXPECT_FALSE(cluster.allows({ConfChangeUpdateNode, 3}, "{}"));
  EXPECT_FALSE(cluster.allows({ConfChangeRemoveNode, 3}, "{}"));
  EXPECT_TRUE(cluster.allows({ConfChangeRemoveNode, 2}, toJson(kOne)))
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

}  // namespace
}  // namespace server::test::cluster_records
