// Tests how a member gets its identity from its peers while some are down or out of date.
#include <gtest/gtest.h>

#include <string>

#include "rafthttp/listener.hpp"
#include "server/membership/identity.hpp"

namespace server {
namespace {

// A fake member that serves only /members.
class Knows {
 public:
  explicit Knows(const std::vector<MemberInfo>& members, const char* clusterId = "7") {
    auto server = rafthttp::newServer({});
    const auto tell = [=](const httplib::Request&, httplib::Response& response) {
      response.set_header("X-Etcd-Cluster-ID", clusterId);
      response.set_content(toJson(members), "application/json");
    };
    server->Get("/members", tell);
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(server));
  }
  MemberInfo member() const {
    return {.peerUrls = {"http://127.0.0.1:" + std::to_string(listener_->port())}};
  }

 private:
  std::unique_ptr<rafthttp::Listener> listener_;
};

const MemberInfo kAway = {.peerUrls = {"http://127.0.0.1:1"}};
const MemberInfo kOther = {
    .id = 8, .peerUrls = {"http://a"}, .clientUrls = {"http://clients"}};
const MemberInfo kWe = {.id = 9, .peerUrls = {"http://us"}};
const rafthttp::Config kOurs = {.urls = kWe.peerUrls};

// A peer that was down when this member was added does not know it yet.
TEST(IdentityQuery, IdentityComesFromAnyPeerThatListsIt) {
  const Knows old({kOther});
  const Knows informed({kOther, kWe});
  const std::vector<MemberInfo> all = {kAway, old.member(), informed.member()};
  EXPECT_EQ(*askWhoWeAre(all, kOurs), (Identity{.id = 9, .clusterId = 7}));
  EXPECT_EQ(askWhoWeAre({kAway, old.member()}, kOurs).error(),
            rafthttp::Errc::MemberNotFound);
  EXPECT_EQ(askWhoWeAre({kAway}, kOurs).error(), rafthttp::Errc::Unreachable);
}

TEST(IdentityQuery, OnePeerSufficesToProveAnEarlierStart) {
  MemberInfo begun = kWe;
  begun.clientUrls = {"http://us:2379"};
  const Knows old({kOther, kWe});
  const Knows informed({kOther, begun});
  const Identity we{.id = 9, .clusterId = 7};
  EXPECT_TRUE(*isMemberBootstrapped({kAway, old.member(), informed.member()}, we, kOurs));
  EXPECT_EQ(isMemberBootstrapped({kAway, old.member()}, we, kOurs).error(),
            rafthttp::Errc::Unreachable);

  MemberInfo promoted = kWe;
  promoted.isPromoted = true;
  const Knows voter({kOther, promoted});
  EXPECT_TRUE(*isMemberBootstrapped({kAway, old.member(), voter.member()}, we, kOurs));
}

// The peer has just started and has applied nothing.
TEST(IdentityQuery, EmptyMemberListIsNoEvidence) {
  const Knows started({});
  EXPECT_EQ(isMemberBootstrapped({started.member()}, {.id = 9, .clusterId = 7}, kOurs),
            base::Result<bool>(rafthttp::Errc::Unreachable));
}

#if STAGE >= SEAT
// In etcd, an added member has no name until it starts, but an initial member has one.
TEST(IdentityQuery, NameProvesThatAnAddedMemberHasStarted) {
  MemberInfo named = kWe;
  named.name = "witness";
  const Knows etcd({named});
  const Identity we{.id = 9, .clusterId = 7};
  const auto hasBegun = [&](const std::vector<MemberInfo>& flags) {
    return isMemberBootstrapped(flags, we, kOurs);
  };
  EXPECT_EQ(hasBegun({etcd.member()}), base::Result<bool>(true));
  EXPECT_EQ(hasBegun({etcd.member(), kWe}), base::Result<bool>(false));
  const Knows unstarted({kWe});
  EXPECT_EQ(hasBegun({unstarted.member()}), base::Result<bool>(false));
}
#endif

TEST(IdentityQuery, UrlsOfOneMemberNeedNotBeAdjacent) {
  const auto members = initialCluster("a=http://a:1,b=http://b:1,a=http://a:2", "token");
  ASSERT_TRUE(members);
  ASSERT_EQ(members->size(), 2U);
  EXPECT_EQ(members->front().peerUrls.size() + members->back().peerUrls.size(), 3U);
}

}  // namespace
}  // namespace server
