// Tests which rule a member applies while an etcd is down, upgraded or unknown. Member 2
// is the etcd, member 3 is another raftetcd, and member 4 is a learner.
#include "server/version/etcd_rules.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "raft/confchange/entry.hpp"
#include "server/membership/rejection.hpp"
#include "server/recovery/force.hpp"
#include "server/testing/scripted_server_test.hpp"

namespace server::test::etcd_rules {
namespace {

using Ids = std::vector<NodeId>;

class BesideAnEtcd : public ScriptedServer {
 protected:
  explicit BesideAnEtcd(const Ids& voterIds = {1, 2, 3}, const Ids& learnerIds = {4}) {
    options_.limits.isEtcdMember = true;
    prepare(voterIds, learnerIds,
            {{.version = rafthttp::Version{3, 5}}, mark(1), mark(3), mark(4)});
    peer(3).set("/version", {.body = versionResponse("3.5.0+raftetcd", "3.5.0")});
    stopEtcd();
  }

  ClusterEntry mark(NodeId id) {
    return {.attributes =
                PublishedAttributes{id, member(id).name, member(id).clientUrls, true}};
  }

  void stopEtcd() { peer(2).set("/version", {.status = FakePeer::kBrokenConnection}); }

  void storeAtPeer(int patch) {
    EtcdReleases releases;
    releases.set(2, {.release = {{3, 5}, patch}});
    peer(3).set(kEtcdReleasesPath, {.body = releases.encode()});
  }

  raftpb::ConfChange update(NodeId id = 4) {
    return {.type = ConfChangeType::ConfChangeUpdateNode,
            .nodeId = id,
            .context = toJson(MemberInfo{.id = id, .peerUrls = {peer(id).url()}})};
  }

  static raftpb::ConfChange promotion() {
    return {.type = ConfChangeType::ConfChangeAddNode,
            .nodeId = 4,
            .context = R"({"id":4,"isPromote":true})"};
  }

  raftpb::Message appendOf(NodeId leader, const raftpb::ConfChange& change) {
    raftpb::Entry entry = raft::confchange::entryOf(change);
    entry.term = 1;
    entry.index = ++last_;
    return {.type = MessageType::MsgApp,
            .from = leader,
            .term = 1,
            .logTerm = 1,
            .index = last_ - 1,
            .entries = {entry},
            .commit = last_};
  }

  // Repeats the message, as a leader does, until the server has applied the change.
  void commit(NodeId leader, const raftpb::ConfChange& change) {
    const raftpb::Message m = appendOf(leader, change);
    ASSERT_TRUE(eventually([&] {
      receive(m);
      return server_->applied() == last_;
    }));
  }

  void runOnceBeside(const std::string& release) {
    peer(2).reportVersion(release);
    start();
    commit(2, update(2));
    stop();
    stopEtcd();
  }

  Ids votersAfterUpdateAndPromotion(NodeId leader) {
    commit(leader, update());
    commit(leader, promotion());
    return voters();
  }

  Ids voters() { return server_->status().config.voters.ids(); }
  bool listsLearner() { return server_->members().back().isLearner; }
  bool hasWarned() { return hasLogged("no etcd has reported its release"); }

  Error propose(ConfChangeType type, NodeId id) { return propose(type, member(id)); }

  // The deadline ends the test if the change is proposed, because no leader commits it.
  Error propose(ConfChangeType type, const MemberInfo& subject) {
    const auto [soon, cancel] = csp::withTimeout({}, std::chrono::seconds(30));
    return server_->changeMembers(soon, type, subject);
  }

  raft::Index last_ = kSnapshotIndex;
};

TEST_F(BesideAnEtcd, AnEtcdThatNeverReturnsKeepsItsStoredRelease) {
  runOnceBeside("3.5.21");
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(3), (Ids{1, 2, 3}));
  EXPECT_FALSE(listsLearner());
  EXPECT_FALSE(hasWarned());
  EXPECT_EQ(EtcdReleases::decode(get(kEtcdReleasesPath).body),
            (EtcdReleases::ById{{2, {{3, 5}, 21}}}));
}

TEST_F(BesideAnEtcd, AnUpgradeThatOnlyTheLeaderHasSeenReplacesTheStoredRelease) {
  runOnceBeside("3.5.21");
  storeAtPeer(37);
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(3), (Ids{1, 2, 3, 4}));
}

TEST_F(BesideAnEtcd, AMemberThatNeverSawTheEtcdGetsTheReleaseFromTheLeader) {
  storeAtPeer(21);
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(3), (Ids{1, 2, 3}));
  EXPECT_FALSE(hasWarned());
}

TEST_F(BesideAnEtcd, ALearnerStaysUndecidedUntilTheReleaseIsKnown) {
  options_.limits.snapshotCount = 1;
  start();
  commit(3, update());
  EXPECT_TRUE(hasWarned());
  ASSERT_TRUE(
      eventually([&] { return server_->log().snapshot()->metadata.index == last_; }));
  stop();
  start();
  EXPECT_TRUE(listsLearner());
  EXPECT_EQ(propose(ConfChangeType::ConfChangeAddNode, 4),
            ChangeRejection::UndecidedLearner);
  peer(2).reportVersion("3.5.21");
  commit(2, promotion());
  EXPECT_EQ(voters(), (Ids{1, 2, 3}));
}

// Waiting for a release that no member can report would stop this member for good.
TEST_F(BesideAnEtcd, ACommittedPromotionIsAppliedAlthoughTheReleaseIsUnknown) {
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(3), (Ids{1, 2, 3, 4}));
  EXPECT_TRUE(hasWarned());
}

TEST_F(BesideAnEtcd, AWitnessAppliesAPromotionAlthoughTheReleaseIsUnknown) {
  options_.limits.isEtcdMember = false;
  options_.limits.makesSnapshots = false;
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(3), (Ids{1, 2, 3, 4}));
}

// The first entry alone would make this member the only voter.
TEST_F(BesideAnEtcd, ALateFounderAppendsAllFoundingEntriesTogether) {
  disk_ = fs::MemoryDisk();
  options_.others = {member(2), member(3)};
  start();
  raftpb::Message append{.type = MessageType::MsgApp, .from = 2, .term = 2, .commit = 3};
  last_ = 0;
  for (const NodeId id : {1U, 2U, 3U}) {
    const raftpb::ConfChange founder{.nodeId = id, .context = toJson(member(id))};
    append.entries.push_back(appendOf(2, founder).entries.front());
  }
  receive(append);
  ASSERT_TRUE(eventually([&] { return server_->applied() > 0; }));
  EXPECT_EQ(server_->log().lastIndex(), 3U);
}

TEST_F(BesideAnEtcd, ClusterVersion37DecidesALearnersUpdateWithoutARelease) {
  prepare({1, 2, 3}, {4}, {{.version = rafthttp::Version{3, 7}}, mark(1), mark(3)});
  start();
  commit(3, update());
  EXPECT_FALSE(hasWarned());
  const auto [soon, cancel] = csp::withTimeout({}, std::chrono::milliseconds(100));
  EXPECT_EQ(server_->changeMembers(soon, ConfChangeType::ConfChangeAddNode, member(4)),
            base::Errc::DeadlineExceeded)
      << "the promotion is proposed, and no leader commits it";
}

TEST_F(BesideAnEtcd, AnOrdinaryPromotionNeedsNoRelease) {
  start();
  commit(3, update(3));
  commit(3, promotion());
  EXPECT_EQ(voters(), (Ids{1, 2, 3, 4}));
}

TEST_F(BesideAnEtcd, ALearnerStaysUndecidedIfTheEtcdLeavesWithoutReporting) {
  start();
  commit(3, update());
  commit(3, {.type = ConfChangeType::ConfChangeRemoveNode, .nodeId = 2});
  commit(3, update(3));
  EXPECT_EQ(propose(ConfChangeType::ConfChangeAddNode, 4),
            ChangeRejection::UndecidedLearner);
  storeAtPeer(21);
  commit(3, promotion());
  EXPECT_EQ(voters(), (Ids{1, 3}));
}

TEST_F(BesideAnEtcd, NoSecondLearnerIsProposedBesideAnUndecidedOne) {
  options_.maxLearners = 2;
  start();
  commit(3, update());
  const MemberInfo second{.id = 5, .peerUrls = {"http://127.0.0.1:1"}};
  EXPECT_EQ(propose(ConfChangeType::ConfChangeAddLearnerNode, second),
            ChangeRejection::UndecidedLearner);
}

TEST_F(BesideAnEtcd, AWitnessGetsTheSameVotersAsAnOlderEtcd) {
  options_.limits.isEtcdMember = false;
  options_.limits.makesSnapshots = false;
  peer(2).reportVersion("3.5.21");
  start();
  EXPECT_EQ(votersAfterUpdateAndPromotion(2), (Ids{1, 2, 3}));
}

TEST_F(BesideAnEtcd, AnUndecidedLearnerIsDecidedWithoutAnotherEntry) {
  retryReadsQuickly();  // the election timeout is also the interval of Driver::maintain
  start();
  commit(3, update());
  peer(2).reportVersion("3.5.21");
  EXPECT_TRUE(eventually([&] {  // the periodic work starts after the first read
    receive({.type = MessageType::MsgHeartbeat, .from = 3, .term = 1});
    for (const raftpb::Message& m : peer(3).takeMessages()) {
      if (m.type != MessageType::MsgReadIndex) continue;
      receive({.type = MessageType::MsgReadIndexResp,
               .from = 3,
               .term = 1,
               .index = last_,
               .entries = m.entries});
    }
    return !listsLearner();
  }));
}

TEST_F(BesideAnEtcd, ALearnerThatIsListedAsAVoterDoesNotReplaceTheLastVoter) {
  storeAtPeer(21);
  start();
  commit(3, update());
  commit(3, {.type = ConfChangeType::ConfChangeRemoveNode, .nodeId = 2});
  commit(3, {.type = ConfChangeType::ConfChangeRemoveNode, .nodeId = 3});
  EXPECT_EQ(propose(ConfChangeType::ConfChangeRemoveNode, 1), ChangeRejection::LastVoter);
}

// Only the old rule leaves room for the second learner, which must then be removed.
TEST_F(BesideAnEtcd, AForcedClusterAppliesItsLogByTheStoredRelease) {
  runOnceBeside("3.5.21");
  start();
  commit(3, update());
  raftpb::Message m =
      appendOf(3, {.type = ConfChangeType::ConfChangeAddLearnerNode, .nodeId = 5});
  --m.commit;  // applying the change would cause a snapshot
  receive(m);
  ASSERT_TRUE(eventually([&] { return server_->log().lastIndex() == last_; }));
  stop();
  ASSERT_TRUE(forceNewCluster(disk_, options_, 0));
  EXPECT_TRUE(hasLogged("removing member 5"));
}

TEST_F(BesideAnEtcd, AChangeBesideAnUndecidedLearnerIsNotReplayed) {
  Cluster cluster;
  cluster.apply({.changes = {{ConfChangeType::ConfChangeAddLearnerNode, 4}}});
  cluster.setUndecided(4, true);
  State state(cluster, lines_);
  state.applyConfChange(raft::confchange::asV2(promotion()),
                        [](const auto&) { return raftpb::ConfState(); });
  EXPECT_TRUE(state.needsSnapshot.load());
}

// Release 1.1.0 wrote these members: the voter 1 and the undecided learner 2.
TEST_F(BesideAnEtcd, AnUndecidedLearnerOfRelease110WaitsForClusterVersion37) {
  std::string members =
      R"({"CurrentVersion":2,"Root":{"Children":{"0":{"Children":{"members":{"Children")"
      R"(:{"1":{"Children":{"attributes":{"Path":"/0/members/1/attributes","Value":"{\")"
      R"(clientURLs\":[],\"name\":\"\"}"},"raftAttributes":{"Path":"/0/members/1/raftAt)"
      R"(tributes","Value":"{\"peerURLs\":[\"unix:m1\"]}"}},"Path":"/0/members/1"},"2":)"
      R"({"Children":{"attributes":{"Path":"/0/members/2/attributes","Value":"{\"client)"
      R"(URLs\":[],\"name\":\"\"}"},"raftAttributes":{"Path":"/0/members/2/raftAttribut)"
      R"(es","Value":"{\"isLearner\":true,\"peerURLs\":[\"unix:m2\"]}"}},"Path":"/0/mem)"
      R"(bers/2"}},"Path":"/0/members"},"removed_members":{"Children":{},"Path":"/0/rem)"
      R"(oved_members"},"version":{"Path":"/0/version","Value":"3.5.0"}},"Path":"/0"},")"
      R"(1":{"Children":{},"Path":"/1"}},"Path":"/"},"downgradeTarget":"0.0.0","raftetc)"
      R"(ds":[],"undecidedLearners":[2]})";
  const std::string ownUrl = "unix:m1";
  members.replace(members.find(ownUrl), ownUrl.size(), peer(1).url());
  Cluster none;
  const raftpb::Snapshot snapshot{State(none, lines_).saveWith(members),
                                  {{{1}, {2}}, kSnapshotIndex, 1}};
  disk_ = fs::MemoryDisk();
  ASSERT_FALSE(snap::DiskStorage::create(disk_, "member 1", 4096)
                   ->save({.term = 1, .commit = kSnapshotIndex}, {}, snapshot));
  retryReadsQuickly();
  start();
  awaitLeadership();
  const MemberInfo learner = server_->members().back();
  EXPECT_EQ(propose(ConfChangeType::ConfChangeAddNode, learner),
            ChangeRejection::UndecidedLearner);
  ASSERT_FALSE(server_->propose({}, versionEntry({3, 7}, 1)));
  ASSERT_TRUE(
      eventually([&] { return !propose(ConfChangeType::ConfChangeAddNode, learner); }));
  EXPECT_EQ(voters(), (Ids{1, 2}));
}

class LearnerBesideAnEtcd : public BesideAnEtcd {
 protected:
  LearnerBesideAnEtcd() : BesideAnEtcd({2, 3, 4}, {1}) {}
};

TEST_F(LearnerBesideAnEtcd, CannotForceAClusterWhileItIsUndecided) {
  start();
  commit(3, update(1));
  stop();
  EXPECT_EQ(forceNewCluster(disk_, options_, 0).error(), rafthttp::Errc::MemberNotFound);
}

// A member that has just joined, so that its log lists no peers. No Server runs.
class RulesOfANewMember : public BesideAnEtcd {
 protected:
  std::optional<bool> ask() { return rules_.ask(EtcdFix::PermissionRange); }

  Cluster cluster_;
  std::vector<MemberInfo> peers_ = {member(2), member(3)};
  EtcdRules rules_{options_.peer, cluster_, [this] { return peers_; }};
};

TEST_F(RulesOfANewMember, AreTheNewestIfNoPeerKnowsTheRelease) {
  EXPECT_EQ(ask(), false);
  EXPECT_FALSE(rules_.areKnown());
  peers_.front().clientUrls.clear();
  EXPECT_EQ(ask(), std::nullopt) << "a member that has never started does not count";
}

TEST_F(RulesOfANewMember, ComeFromTheEtcdIfTheLeaderOfAWitnessStoresNoRelease) {
  for (MemberInfo& each : peers_) each.clientUrls.clear();
  EtcdRules witness(
      options_.peer, cluster_, [this] { return peers_; }, true);
  EXPECT_FALSE(witness.areKnown());
  peer(2).reportVersion("3.5.21");
  EXPECT_TRUE(witness.prepareFor(appendOf(3, update())));
  EXPECT_EQ(witness.ask(EtcdFix::LearnerUpdate), true);
}

TEST_F(RulesOfANewMember, LetAWitnessAskOnlyTheLeaderAboutAVotersUpdate) {
  cluster_.apply({.changes = {{ConfChangeType::ConfChangeAddNode, 3}}});
  EtcdRules witness(
      options_.peer, cluster_, [this] { return peers_; }, true);
  EXPECT_TRUE(witness.prepareFor(appendOf(3, update(3))));
  EXPECT_EQ(peer(2).requests(), 0);
}

TEST_F(RulesOfANewMember, AreKnownAtClusterVersion37WhateverReleaseIsStored) {
  cluster_.applyEntry({.version = rafthttp::Version{3, 6}});
  EXPECT_FALSE(rules_.areKnown()) << "etcd 3.6 has the fix only since 3.6.12";
  cluster_.applyEntry({.version = rafthttp::Version{3, 7}});
  EXPECT_TRUE(rules_.areKnown());
  rules_.releases().set(2, {.release = {{3, 5}, 21}});
  EXPECT_EQ(rules_.ask(EtcdFix::LearnerUpdate), false);
}

TEST_F(RulesOfANewMember, ComeFromAPeerWhileTheEtcdIsDown) {
  storeAtPeer(7);
  EXPECT_EQ(ask(), true);
}

TEST_F(RulesOfANewMember, FollowAnUpgradeAndAConversion) {
  rules_.releases().set(2, {.release = {{3, 5}, 7}});
  peer(2).reportVersion("3.5.8");
  EXPECT_TRUE(eventually([&] { return ask() == false; }));
  rules_.onReport(member(2), {.program = PeerProgram::Raftetcd});
  rules_.onReport(member(3), {.program = PeerProgram::Raftetcd});
  EXPECT_EQ(ask(), std::nullopt);
}

TEST_F(RulesOfANewMember, NeedNoRequestOnTheReadyThread) {
  EXPECT_EQ(rules_.ask(EtcdFix::LearnerUpdate), false);
  EXPECT_FALSE(rules_.areKnown());
  EXPECT_EQ(peer(2).requests() + peer(3).requests(), 0);
}

TEST_F(RulesOfANewMember, AdmitAnUpdateOnlyAfterItsSenderHasResponded) {
  EXPECT_TRUE(rules_.prepareFor(appendOf(2, promotion())));
  EXPECT_FALSE(rules_.prepareFor(appendOf(2, update())));
  peer(2).reportVersion("3.5.21");
  EXPECT_TRUE(eventually([&] { return rules_.prepareFor(appendOf(2, update())); }));
  stopEtcd();
  EXPECT_TRUE(rules_.prepareFor(appendOf(2, update())));
  EXPECT_EQ(rules_.ask(EtcdFix::LearnerUpdate), true);
}

TEST_F(RulesOfANewMember, AdmitAnUpdateFromAnUnreachableSenderAtTheFourthAttempt) {
  for (const bool isAdmitted : {false, false, false, true, false}) {
    EXPECT_EQ(rules_.prepareFor(appendOf(2, update())), isAdmitted);
  }
}

TEST_F(RulesOfANewMember, CountARemovedEtcdForEarlierEntries) {
  peers_.clear();
  rules_.releases().set(2, {.release = {{3, 5}, 9}});
  rules_.noteRemovals(
      appendOf(3, {.type = ConfChangeType::ConfChangeRemoveNode, .nodeId = 2}).entries);
  EXPECT_EQ(rules_.ask(EtcdFix::RootRevokes, last_ - 1), true);
  EXPECT_EQ(rules_.ask(EtcdFix::RootRevokes, last_ + 1), std::nullopt);
}

TEST_F(RulesOfANewMember, ComeFromAPeerIfTheEtcdWasRemovedBeforeItReported) {
  peers_ = {member(3)};
  storeAtPeer(9);
  rules_.noteRemovals(
      appendOf(3, {.type = ConfChangeType::ConfChangeRemoveNode, .nodeId = 2}).entries);
  EXPECT_EQ(rules_.ask(EtcdFix::RootRevokes, last_ - 1), true);
}

TEST_F(RulesOfANewMember, ComeFromTheMembersInTheLogIfNoOtherPeerIsKnown) {
  peers_.clear();
  cluster_.apply({.changes = {{ConfChangeType::ConfChangeAddNode, 2}},
                  .context = toJson(member(2))});
  peer(2).reportVersion("3.5.7");
  EXPECT_EQ(ask(), true);
}

TEST_F(RulesOfANewMember, WaitOnlyOnceForAnEtcdThatHangs) {
  const auto released = csp::Channel<csp::Unit>::make(0);
  const FakePeer hanging("3.5.8", [&](httplib::Server& routes) {
    routes.Get("/version", [&](const auto&, auto&) { std::ignore = released.recv(); });
  });
  peers_ = {{.id = 2, .peerUrls = {hanging.url()}}};
  rules_.releases().set(2, {.release = {{3, 5}, 7}});
  EXPECT_EQ(ask(), true);
  peers_.push_back(member(3));
  EXPECT_EQ(ask(), true);
  EXPECT_EQ(peer(3).requests(), 0);
  released.close();
}

}  // namespace
}  // namespace server::test::etcd_rules
