// Tests the entries that an etcd member proposes after it has asked its peers for their
// versions, and what it tells those peers.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "server/testing/scripted_server_test.hpp"

namespace server::test::version_survey {
namespace {

using rafthttp::Version;

class VersionSurvey : public ScriptedServer {
 protected:
  VersionSurvey() { options_.limits.isEtcdMember = true; }

  void runRaftetcd(NodeId id, const std::string& recorded = "0.0.0") {
    peer(id).set("/version", {.body = versionResponse("3.6.0+raftetcd", "3.6.0"),
                              .headers = {{"X-Raftetcd-Recorded-Version", recorded}}});
  }

  void runEtcd(NodeId id, const std::string& version) {
    peer(id).reportVersion(version);
    peer(id).set("/downgrade/enabled", {.body = "false"});
  }

  // Returns the record that says that raftetcd has published the member's attributes.
  ClusterEntry marked(NodeId id) {
    const MemberInfo info = member(id);
    return {.attributes = PublishedAttributes{id, info.name, info.clientUrls, true}};
  }

  void startAsLeader(const std::vector<NodeId>& learners,
                     const std::vector<ClusterEntry>& records) {
    retryReadsQuickly();
    prepare({1}, learners, records);
    start();
  }

  // The leader, member 2, confirms each read after `readDelay`.
  raftpb::Entry firstProposalAsLearner(const std::vector<ClusterEntry>& records,
                                       csp::Duration readDelay = {}) {
    prepare({2}, {1}, records);
    peer(2).takeMessages();
    start();
    follow(2, 2);
    const raftpb::Entries proposals = awaitProposals(2, readDelay);
    stop();
    return proposals.empty() ? raftpb::Entry() : proposals.front();
  }

  // Returns the entries after the snapshot, except for the empty ones.
  raftpb::Entries written() {
    const raft::Storage& log = server_->log();
    const raft::Index last = log.lastIndex();
    if (last == kSnapshotIndex) return {};
    raftpb::Entries entries = *log.entries(kSnapshotIndex + 1, last + 1, raft::kNoLimit);
    std::erase_if(entries, [](const raftpb::Entry& entry) { return entry.data.empty(); });
    return entries;
  }

  bool writesFirst(const ClusterEntry& expected) {
    return eventually([&] { return !written().empty(); }) &&
           clusterEntryIn(written().front().data) == expected;
  }

  // Returns "ID:PROGRAM" for each peer, with "?" for a peer that has not responded.
  std::string knownPeers() {
    std::string text;
    for (const KnownPeer& each : server_->versions().peers) {
      const char* const programs[] = {"etcd", "raftetcd", "first", "witness"};
      text += base::text(
          each.id, ":",
          each.reported ? programs[static_cast<int>(each.reported->program)] : "?",
          each.hasStarted ? "" : "-unstarted", each.isRaftetcd ? "-marked " : " ");
    }
    return text;
  }
};

// Without a leader the periodic survey does not start, so only the test's calls ask.
TEST_F(VersionSurvey, AsksAgainOnlyThePeersThatAreNotKnownToBeUpdated) {
  prepare({1, 2, 3}, {}, {marked(3)});
  start();
  EXPECT_EQ(knownPeers(), "2:? 3:?-marked ");
  runEtcd(2, "3.5.1");
  EXPECT_FALSE(server_->confirmAllMembersAreUpdated());
  peer(3).reportVersion("3.6.0+raftetcd");
  EXPECT_FALSE(server_->confirmAllMembersAreUpdated());
  EXPECT_EQ(knownPeers(), "2:etcd 3:first-marked ");
  peer(3).set("/version", {.status = 500});
  EXPECT_FALSE(server_->confirmAllMembersAreUpdated());
  EXPECT_EQ(knownPeers(), "2:etcd 3:first-marked ") << "the last response is kept";
  runRaftetcd(3);
  EXPECT_FALSE(server_->allMembersAreUpdated());
  EXPECT_TRUE(server_->confirmAllMembersAreUpdated());
  EXPECT_EQ(peer(2).requests("/version"), 1);
  EXPECT_EQ(peer(1).requests(), 0);
}

TEST_F(VersionSurvey, RecordedVersionMakesAskingUnnecessary) {
  prepare({1, 2}, {}, {{.version = Version{3, 5}}});
  start();
  EXPECT_TRUE(server_->confirmAllMembersAreUpdated());
  EXPECT_EQ(peer(2).requests("/version"), 0);
}

TEST_F(VersionSurvey, UsesTheConfiguredPeersUntilTheLogListsTheMember) {
  options_.others = {member(3), {.id = 4, .peerUrls = {peer(4).url()}}};
  prepare({2});
  start();
  EXPECT_EQ(knownPeers(), "3:? 4:?-unstarted ");
  stop();
  options_.members = {member(1), member(2)};
  start();
  EXPECT_EQ(knownPeers(), "2:? ");
}

TEST_F(VersionSurvey, ReportsTheClusterVersionAndARunningDowngrade) {
  runEtcd(2, "3.5.1");
  startAsLeader({2}, {{.version = Version{3, 5}}, marked(1)});
  ASSERT_TRUE(eventually([&] { return knownPeers() == "2:etcd "; }));
  const httplib::Response version = get("/version");
  EXPECT_EQ(version.body, versionResponse("3.5.0+raftetcd", "3.5.0"));
  EXPECT_EQ(version.get_header_value("X-Raftetcd-Recorded-Version"), "3.5.0");
  const auto reportsDowngrade = [&](const char* body) {
    return eventually([&] {
      const httplib::Response response = get("/downgrade/enabled");
      return response.body == body &&
             response.get_header_value("X-Etcd-Cluster-ID") == "7";
    });
  };
  EXPECT_TRUE(reportsDowngrade("false"));
  startAsLeader({2}, {{.version = Version{3, 4}, .downgradeTarget = Version{3, 4}}});
  EXPECT_TRUE(reportsDowngrade("true"));
  server_->stop();
  EXPECT_EQ(get("/downgrade/enabled").status, 500);
}

TEST_F(VersionSurvey, LeaderRecordsItsOwnVersionOrTheHighestThatAPeerHasRecorded) {
  runRaftetcd(2);
  runRaftetcd(3);
  startAsLeader({2, 3}, {});
  EXPECT_TRUE(writesFirst({.version = Version{3, 6}}));
  EXPECT_TRUE(hasLogged("setting the cluster version to 3.6.0\n"));
  stop();
  runRaftetcd(2, "3.4.0");
  startAsLeader({2, 3}, {});
  EXPECT_TRUE(writesFirst({.version = Version{3, 4}}));
}

TEST_F(VersionSurvey, LeaderRaisesTheVersionToThatOfTheOldestEtcd) {
  runEtcd(2, "3.5.1");
  runRaftetcd(3, "3.4.0");
  startAsLeader({2, 3}, {{.version = Version{3, 4}}, marked(1), marked(3)});
  EXPECT_TRUE(writesFirst({.version = Version{3, 5}}));
  EXPECT_EQ(peer(3).requests("/downgrade"), 0);
}

// The member publishes its attributes right after the decision about the version.
TEST_F(VersionSurvey, LeaderKeepsTheVersionIfAnEtcdMayBeDowngrading) {
  runEtcd(2, "3.5.1");
  for (const int status : {200, FakePeer::kBrokenConnection}) {
    peer(2).set("/downgrade/enabled", {status, "true"});
    startAsLeader({2}, {{.version = Version{3, 4}}});
    EXPECT_TRUE(writesFirst(marked(1))) << status;
  }
}

TEST_F(VersionSurvey, LeaderLowersTheVersionForADowngradeAndEndsItAfterTheLastEtcd) {
  runEtcd(2, "3.6.1");
  peer(2).set("/downgrade/enabled", {.body = "true"});
  const ClusterEntry downgrade{.downgradeTarget = Version{3, 5}};
  startAsLeader({2}, {{.version = Version{3, 6}}, downgrade, marked(1)});
  EXPECT_TRUE(writesFirst({.version = Version{3, 5}}));
  stop();
  runEtcd(2, "3.5.1");
  startAsLeader({2}, {{.version = Version{3, 5}}, downgrade, marked(1)});
  EXPECT_TRUE(writesFirst({.downgradeTarget = Version()}));
}

TEST_F(VersionSurvey, FollowerProposesAVersionOnlyToRestoreALostOne) {
  retryReadsQuickly();
  const auto firstProposal = [&](const std::vector<ClusterEntry>& records) {
    return clusterEntryIn(firstProposalAsLearner(records).data);
  };
  runEtcd(2, "3.5.1");
  EXPECT_TRUE(firstProposal({{.version = Version{3, 4}}}) == marked(1));
  runRaftetcd(2, "3.5.0");
  options_.name = "m1";
  EXPECT_TRUE(firstProposal({marked(1)}).version == (Version{3, 5}));
}

// The VersionMonitor proposes the entry for an etcd, and Server::publish proposes the
// membership change. A learner does not campaign, however short its election timeout is.
TEST_F(VersionSurvey, MemberPublishesEvenIfEveryReadOutlastsTheElectionTimeout) {
  using namespace std::chrono_literals;
  options_.electionTimeout = 2 * options_.heartbeatInterval;
  options_.readIndexRetry = 300ms;
  options_.clientUrls = {"http://new"};
  runEtcd(2, "3.5.1");
  const raftpb::Entry forEtcd =
      firstProposalAsLearner({{.version = Version{3, 5}}}, 200ms);
  EXPECT_TRUE(clusterEntryIn(forEtcd.data).attributes);
  options_.limits.isEtcdMember = false;
  EXPECT_EQ(firstProposalAsLearner({}, 200ms).type, raftpb::EntryType::EntryConfChange);
}

TEST_F(VersionSurvey, AttributesAreAMembershipChangeOnlyInAClusterWithoutEtcd) {
  options_.name = "renamed";
  options_.clientUrls = {"http://new"};
  const ClusterEntry own{.attributes = {{1, "renamed", {"http://new"}, true}}};
  runEtcd(2, "3.4.1");
  startAsLeader({2}, {{.version = Version{3, 4}}});
  EXPECT_TRUE(writesFirst(own));
  stop();
  runRaftetcd(2);
  startAsLeader({2}, {{.version = Version{3, 4}}});
  ASSERT_TRUE(eventually([&] {
    const raftpb::Entries entries = written();
    return std::ranges::any_of(
        entries, [&](const raftpb::Entry& e) { return clusterEntryIn(e.data) == own; });
  }));
  EXPECT_TRUE(written().front().type == raftpb::EntryType::EntryConfChange);
}

TEST_F(VersionSurvey, MarksAStartedPeerThatIsNoEtcd) {
  runEtcd(2, "3.4.1");
  runRaftetcd(3);
  for (const bool isWitness : {true, false}) {
    runEtcd(4, "3.4.1");
    peer(4).listMembers({});
    if (!isWitness) runRaftetcd(4);
    startAsLeader({2, 3, 4}, {{.version = Version{3, 4}}, marked(1), marked(3)});
    EXPECT_TRUE(writesFirst(marked(4))) << isWitness;
    stop();
  }
}

TEST_F(VersionSurvey, SecondLearnerIsAllowedOnlyWithoutAnEtcd) {
  options_.maxLearners = 2;
  for (const bool hasEtcd : {true, false}) {
    runEtcd(2, "3.6.1");
    if (!hasEtcd) runRaftetcd(2);
    startAsLeader({2}, {{.version = Version{3, 6}}});
    ASSERT_TRUE(writesFirst(marked(1)));
    const auto type = ConfChangeType::ConfChangeAddLearnerNode;
    EXPECT_TRUE(eventually([&] { return server_->allows(type, member(3)) != hasEtcd; }));
    stop();
  }
}

}  // namespace
}  // namespace server::test::version_survey
