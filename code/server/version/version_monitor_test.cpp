// Tests the steps of a VersionMonitor, without its thread and without a Server.
#include "server/version/version_monitor.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "server/testing/fake_peer_test.hpp"

namespace server::test::version_monitor {
namespace {

using rafthttp::Version;
using Entries = std::vector<ClusterEntry>;

// Member 1 leads, and its only peer is member 2. Both have published their attributes.
class VersionMonitors : public testing::Test {
 protected:
  VersionMonitors() {
    options_.peer.id = 1;
    options_.limits.isEtcdMember = true;
    options_.clientUrls = {"http://127.0.0.1:1"};
    add({.id = 1, .clientUrls = options_.clientUrls});
    add({.id = 2, .peerUrls = {peer_.url()}, .clientUrls = {"http://127.0.0.1:2"}});
    cluster_.applyEntry({.attributes = ownAttributes()});
  }

  void add(const MemberInfo& member) {
    cluster_.apply({.changes = {{raftpb::ConfChangeType::ConfChangeAddNode, member.id}},
                    .context = toJson(member)});
  }

  PublishedAttributes ownAttributes() const {
    return {1, options_.name, options_.clientUrls, true};
  }

  VersionMonitor::Hooks hooks() {
    const auto propose = [this](const std::string& data) {
      proposed_.push_back(clusterEntryIn(data));
    };
    return {.leader = [this] { return leader_; },
            .read = [this](const csp::Context&) { return onRead_(); },
            .propose = propose,
            .nextRequestId = [] { return 7U; },
            .ownVersion = nullptr};
  }

  void runRaftetcd(const std::string& recorded = "0.0.0") {
    peer_.set("/version", {.body = versionResponse("3.6.0+raftetcd", "3.6.0"),
                           .headers = {{"X-Raftetcd-Recorded-Version", recorded}}});
  }

  void runEtcd(const std::string& version) {
    peer_.reportVersion(version);
    peer_.set("/downgrade/enabled", {.body = "false"});
  }

  // Returns the entries that one step proposes. They are not applied.
  Entries step() {
    monitor_.step();
    return std::exchange(proposed_, {});
  }

  static Entries setting(Version version) { return {{.version = version}}; }

  FakePeer peer_;
  Options options_;
  Cluster cluster_;
  raft::NodeId leader_ = 1;
  std::function<Error()> onRead_ = [] { return Error(); };
  Entries proposed_;
  const csp::Cancellable server_ = csp::withCancel({});
  VersionMonitor monitor_{options_, cluster_, server_.context, hooks()};
};

TEST_F(VersionMonitors, ProposeAVersionAfterAllHaveRespondedAndUntilItIsApplied) {
  EXPECT_EQ(step(), Entries());
  runRaftetcd();
  EXPECT_EQ(step(), setting(kOwnVersion));
  EXPECT_EQ(step(), setting(kOwnVersion));
  cluster_.applyEntry({.version = kOwnVersion});
  cluster_.applyEntry({.attributes = PublishedAttributes{.id = 2, .isRaftetcd = true}});
  EXPECT_EQ(step(), Entries());
}

TEST_F(VersionMonitors, AskAKnownPeerOnlyInEveryTwentiethStep) {
  cluster_.applyEntry({.version = Version{3, 5}});
  runEtcd("3.5.1");
  for (int round = 1; round <= 2; ++round) {
    for (int i = 0; i < 20; ++i) {
      EXPECT_EQ(step(), Entries());
      EXPECT_EQ(peer_.requests("/version"), round);
    }
  }
}

TEST_F(VersionMonitors, ProposeNothingIfTheReadFailsOrRevealsANewMember) {
  runEtcd("3.5.1");
  onRead_ = [] { return Error(base::Errc::DeadlineExceeded); };
  EXPECT_EQ(step(), Entries());
  onRead_ = [] { return Error(); };
  EXPECT_EQ(step(), setting({3, 5}));
  onRead_ = [this] {
    add({.id = 3});
    return Error();
  };
  EXPECT_EQ(step(), Entries());
}

TEST_F(VersionMonitors, DecideWithTheResponsesThatFollowTheRead) {
  runEtcd("3.6.0");
  onRead_ = [this] {
    runEtcd("3.5.1");
    return Error();
  };
  EXPECT_EQ(step(), setting({3, 5}));
}

TEST_F(VersionMonitors, OnAFollowerOnlyRestoreALostVersion) {
  leader_ = 2;
  runRaftetcd();
  EXPECT_EQ(step(), Entries());
  runRaftetcd("3.4.0");
  EXPECT_EQ(step(), setting({3, 4}));
  onRead_ = [this] {
    runEtcd("3.5.1");
    return Error();
  };
  EXPECT_EQ(step(), Entries()) << "an etcd may have changed the version";
}

TEST_F(VersionMonitors, OnALeaderPreferALostVersionToTheirOwn) {
  runRaftetcd("3.5.0");
  EXPECT_EQ(step(), setting({3, 5}));
}

TEST_F(VersionMonitors, DoNotRaiseTheVersionWhileAnEtcdIsDowngrading) {
  cluster_.applyEntry({.version = Version{3, 5}});
  runEtcd("3.6.0");
  peer_.set("/downgrade/enabled", {.body = "true"});
  EXPECT_EQ(step(), Entries());
  peer_.set("/downgrade/enabled", {.status = 500});
  EXPECT_EQ(step(), Entries()) << "the etcd's read has timed out";
  peer_.set("/downgrade/enabled", {.body = "false"});
  EXPECT_EQ(step(), setting({3, 6}));
}

TEST_F(VersionMonitors, DecideNoVersionWithoutAPeerThatRespondsTooLate) {
  const csp::Cancellable held = csp::withCancel({});
  const FakePeer late("3.4.1", [&held](httplib::Server& routes) {
    routes.Get("/version",
               [&held](const auto&, auto&) { (void)held.context.done().recv(); });
  });
  runEtcd("3.5.1");
  add({.id = 3, .peerUrls = {late.url()}, .clientUrls = {"http://127.0.0.1:3"}});
  EXPECT_EQ(step(), Entries());
  held.cancel();
}

TEST_F(VersionMonitors, PublishChangedAttributesBesideAnEtcd) {
  runEtcd("3.5.1");
  EXPECT_FALSE(monitor_.publishesAttributes());
  cluster_.applyEntry({.version = Version{3, 5}});
  EXPECT_TRUE(monitor_.publishesAttributes());
  options_.name = "renamed";
  EXPECT_EQ(step(), (Entries{{.attributes = ownAttributes()}}));
}

TEST_F(VersionMonitors, AskNoPeerAfterTheirContextHasEnded) {
  runRaftetcd();
  server_.cancel();
  EXPECT_EQ(step(), Entries());
  EXPECT_FALSE(monitor_.confirmAllAreUpdated());
  EXPECT_EQ(peer_.requests(), 0);
}

}  // namespace
}  // namespace server::test::version_monitor
