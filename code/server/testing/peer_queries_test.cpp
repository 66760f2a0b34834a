// Tests what a member concludes from its peers' responses to `/members` and `/version`.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <mutex>
#include <string>
#include <vector>

#include "csp/timer.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/format.hpp"
#include "server/followed_version.hpp"
#include "server/membership/peer_version.hpp"
#include "server/metrics/prober.hpp"
#include "server/storage/formats.hpp"
#include "server/testing/fake_peer_test.hpp"
#include "server/testing/servers_test.hpp"
#include "server/version/cluster_version.hpp"

namespace server::test::peer_queries {
namespace {

using Members = std::vector<MemberInfo>;

// This member has the ID 9. The peer at index i has the ID i + 1.
class PeerQueries : public testing::Test {
 protected:
  ~PeerQueries() override { EXPECT_EQ(own_.requests(), 0) << "the member asked itself"; }

  MemberInfo member(std::size_t i) const {
    return {.id = i + 1, .peerUrls = {peers_.at(i).url()}};
  }

  std::string hasRun(const Members& flags) const {
    const Result<bool> result = isMemberBootstrapped(flags, {9, 7}, config_);
    return !result ? "unknown" : *result ? "yes" : "no";
  }

  FakePeer own_;
  std::array<FakePeer, 4> peers_;
  const MemberInfo self_{.id = 9, .peerUrls = {own_.url()}};
  const rafthttp::Config config_{.id = 9, .clusterId = 7, .urls = self_.peerUrls};
};

// One letter per peer: k knows the cluster, n is new, d is down, o has another cluster.
TEST_F(PeerQueries, FirstStartNeedsAMajorityThatKnowsTheClusterOrIsNew) {
  const std::vector<std::pair<std::string, bool>> mayStart = {
      {"", true},    {"k", true},     {"n", true},    {"d", false},   {"o", false},
      {"kd", false}, {"kk", true},    {"nd", true},   {"kkd", true},  {"ndd", false},
      {"nnd", true}, {"kkdd", false}, {"kkkd", true}, {"nndd", true}, {"kkoo", false}};
  for (const auto& [peers, isAllowed] : mayStart) {
    Members all = {self_};
    for (std::size_t i = 0; i < peers.size(); ++i) all.push_back(member(i));
    for (std::size_t i = 0; i < peers.size(); ++i) {
      peers_[i].listMembers(peers[i] == 'n' ? Members() : all,
                            peers[i] == 'n' ? "1" : "2", peers[i] == 'o' ? "8" : "7");
      if (peers[i] == 'd') peers_[i].set("/members", {FakePeer::kBrokenConnection});
    }
    EXPECT_EQ(hasRun(all), isAllowed ? "no" : "unknown") << peers;
  }
}

TEST_F(PeerQueries, ANewMajorityWaitsForAPeerThatIsStillStarting) {
  const Members all = {self_, member(0), member(1)};
  const FakePeer::Reply waiting{503, "", {{kTermHeader, "0"}}};
  peers_[0].set("/members", waiting);
  peers_[1].set("/members", {503});
  EXPECT_EQ(hasRun(all), "unknown");
  peers_[1].set("/members", waiting);
  EXPECT_EQ(hasRun(all), "no");
  peers_[1].set("/members", {503, "the proxy has no backend"});
  EXPECT_EQ(hasRun(all), "no");
}

TEST_F(PeerQueries, ANewMajorityDoesNotOverlookAPeerThatReopensItsPort) {
  MemberInfo published = self_;
  published.clientUrls = self_.peerUrls;
  std::once_flag firstRequest;
  csp::TimePoint reopensAt;
  const auto respond = [&](const httplib::Request&, httplib::Response& out) {
    const csp::TimePoint now = csp::Clock::now();
    std::call_once(firstRequest, [&] { reopensAt = now + std::chrono::seconds(1); });
    out.status = now < reopensAt ? 502 : 200;  // as seen through a proxy
    out.set_header("X-Etcd-Cluster-ID", "7");
    out.set_content(toJson(Members{published}), "application/json");
  };
  const FakePeer survivor("3.7.0", [&](auto& routes) { routes.Get(".*", respond); });
  peers_[0].set("/members", {503, "", {{kTermHeader, "0"}}});
  EXPECT_EQ(hasRun({self_, member(0), {.id = 2, .peerUrls = {survivor.url()}}}), "yes");
}

TEST_F(PeerQueries, LearnersAndMembersWithoutUrlsAreNotPartOfThatMajority) {
  MemberInfo learner = member(1);
  learner.isLearner = true;
  const Members all = {self_, member(0), learner, {.id = 5}};
  peers_[0].listMembers(all);
  EXPECT_EQ(hasRun(all), "no");
  EXPECT_EQ(peers_[1].requests(), 0);
}

TEST_F(PeerQueries, VotersThatTheFlagsOmitAreAskedToo) {
  MemberInfo started = self_;
  started.isPromoted = true;
  peers_[0].listMembers({self_, member(0), member(1)});
  peers_[1].listMembers({started, member(0), member(1)});
  EXPECT_EQ(hasRun({member(0)}), "yes");
  peers_[0].listMembers({self_, member(0), member(1)}, "2", "8");
  EXPECT_EQ(hasRun({member(0)}), "unknown") << "the list belongs to another cluster";
}

TEST_F(PeerQueries, NameProvesAStartOnlyIfEtcdReportsIt) {
  MemberInfo named = self_;
  named.name = "nine";
  peers_[0].listMembers({named, member(0)});
  EXPECT_EQ(hasRun({member(0)}), "no");
  peers_[0].listMembers({named, member(0)}, "");
  EXPECT_EQ(hasRun({member(0)}), "yes");
}

TEST_F(PeerQueries, MalformedOrFailedMemberListCountsAsNoResponse) {
  const httplib::Headers headers = {{"X-Etcd-Cluster-ID", "7"}};
  const std::string list = toJson(Members{self_});
  const std::vector<FakePeer::Reply> replies = {
      {500, list, headers}, {200, list}, {200, "{}", headers}, {200, "[]", headers}};
  for (const FakePeer::Reply& reply : replies) {
    peers_[0].set("/members", reply);
    EXPECT_EQ(askWhoWeAre({self_, member(0)}, config_).error(),
              rafthttp::Errc::Unreachable)
        << reply.status << reply.body;
  }
}

TEST_F(PeerQueries, OthersComeFromTheFirstPeerOfThisCluster) {
  peers_[0].listMembers({member(0)}, "2", "8");
  peers_[1].listMembers({member(1), self_, {.id = 5}, member(3)});
  EXPECT_TRUE(askForOthers({self_, member(0), member(1), member(2)}, config_) ==
              (Members{member(1), member(3)}));
  EXPECT_TRUE(askForOthers({member(0)}, config_).empty());
}

TEST_F(PeerQueries, EachOtherMemberWithAUrlHasAVersionOrAnEmptyText) {
  peers_[0].reportVersion("3.5.1");
  peers_[1].set("/version", {500, R"({"etcdserver":"3.5.1"})"});
  peers_[2].set("/version", {200, "{}"});
  peers_[3].set("/version", {FakePeer::kBrokenConnection});
  EXPECT_EQ(askVersions({self_, {.id = 5}, member(0), member(1), member(2), member(3)},
                        config_),
            (std::vector<std::string>{"3.5.1", "", "", ""}));
}

TEST_F(PeerQueries, FormatsAreReadFromThePeersVersions) {
  peers_[0].reportVersion(rafthttp::withFormats("3.6.0", 2));
  peers_[1].reportVersion(rafthttp::withFormats("3.6.0", 1));
  EXPECT_EQ(newestFormatOf({member(0), member(1), member(2)}, config_), 2U);
  EXPECT_EQ(newestFormatOf({member(1)}, config_), 1U);
  EXPECT_EQ(newestFormatOf({member(2)}, config_), 0U);
  EXPECT_TRUE(allRead(2, {member(0), member(1)}, config_));
  EXPECT_FALSE(allRead(3, {member(0), member(1)}, config_));
}

TEST_F(PeerQueries, TheVersionOfASlowPeerCounts) {
  const FakePeer slow("", [](httplib::Server& routes) {
    routes.Get("/version", [](const auto&, httplib::Response& out) {
      (void)csp::after(rafthttp::kSlowPeerWait * 7 / 5).recv();
      out.set_content(R"({"etcdserver":"3.4.1"})", "application/json");
    });
  });
  const Members all = {self_, member(0), {.id = 5, .peerUrls = {slow.url()}}};
  EXPECT_TRUE(haveOtherData(all, config_, "+raftkv"));
  peers_[0].reportVersion(rafthttp::withFormats("3.6.0", 2));
  FollowedVersion followed;
  followed.ask(all, config_);
  EXPECT_EQ(followed.said(), "3.4.1");
  EXPECT_FALSE(allRead(2, all, withPeerWait(config_, rafthttp::PeerWait::Brief)));
}

TEST_F(PeerQueries, PeerOfTheSameMinorVersionDoesNotLowerTheClusterVersion) {
  peers_[0].reportVersion("3.6.9");
  EXPECT_EQ(decideClusterVersion({member(0)}, config_).value_or(""), config_.version);
}

TEST_F(PeerQueries, VersionComesFromTheFirstUrlThatRespondsCompletely) {
  const MemberInfo twoUrls{.peerUrls = {peers_[0].url(), peers_[1].url()}};
  peers_[1].reportVersion("3.5.12");
  for (const char* path : {"/version", "/members"}) {
    for (const int status : {500, FakePeer::kBrokenConnection}) {
      peers_[0].reportVersion("3.4.1");
      peers_[0].set(path, {status, R"({"etcdserver":"3.4.1"})"});
      EXPECT_EQ(toString(askPeerVersion(twoUrls, {}).value().release), "3.5.12") << path;
      EXPECT_FALSE(askPeerVersion(member(0), {})) << path;
    }
  }
}

TEST_F(PeerQueries, RaftetcdIsNotMistakenForAWitness) {
  peers_[0].listMembers({});
  peers_[0].set("/version", {.body = versionResponse("3.6.0+raftetcd", "3.6.0")});
  EXPECT_TRUE(askPeerVersion(member(0), {}).value().program == PeerProgram::Raftetcd);
  peers_[0].set("/version", {.body = "not JSON"});
  EXPECT_FALSE(askPeerVersion(member(0), {}));
}

TEST_F(PeerQueries, ProberMeasuresOnlyThePeersThatRespond) {
  peers_[0].set("/raft/probing", {});
  peers_[1].set("/raft/probing", {FakePeer::kBrokenConnection});
  Cluster cluster;
  for (const MemberInfo& each : {self_, member(0), member(1), MemberInfo{.id = 5}}) {
    cluster.apply({.changes = {{.nodeId = each.id}}, .context = toJson(each)});
  }
  Metrics metrics;
  const auto roundTrips = [&](NodeId id) {
    return metrics.with(id, [](Metrics::OfPeer& its) { return its.roundTrip.text("t"); });
  };
  const std::string none = roundTrips(5);
  Prober prober(config_, cluster, metrics, std::chrono::milliseconds(1));
  EXPECT_TRUE(
      eventually([&] { return roundTrips(1) != none && peers_[1].requests() >= 2; }));
  prober.stop();
  EXPECT_EQ(roundTrips(2), none);
  EXPECT_EQ(roundTrips(5), none);
}

}  // namespace
}  // namespace server::test::peer_queries
