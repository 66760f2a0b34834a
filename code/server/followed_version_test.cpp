// Tests the version that a witness reports, which follows the versions of its peers.
#include "server/followed_version.hpp"

#include <gtest/gtest.h>

#include "rafthttp/listener.hpp"

namespace server {
namespace {

// A fake member whose version can be changed.
class Host {
 public:
  explicit Host(std::string version) : version_(std::move(version)) {
    auto server = rafthttp::newServer({});
    const auto tell = [this](const httplib::Request&, httplib::Response& response) {
      response.set_content(R"({"etcdserver":")" + version_ + "\"}", "application/json");
    };
    server->Get("/version", tell);
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(server));
  }
  void becomes(const std::string& version) { version_ = version; }  // between requests
  MemberInfo member() const {
    return {.peerUrls = {"http://127.0.0.1:" + std::to_string(listener_->port())}};
  }

 private:
  std::string version_;
  std::unique_ptr<rafthttp::Listener> listener_;
};

const MemberInfo kGuest = {.peerUrls = {"http://us:2380"}};
const rafthttp::Config kGuests = {.urls = kGuest.peerUrls};

TEST(FollowedVersion, RisesWhenTheLastOfTheOthersIsUpdated) {
  Host one("3.4.23");
  Host two("3.4.23");
  FollowedVersion version;
  const auto saidNow = [&] {
    version.ask({kGuest, one.member(), two.member()}, kGuests);
    return version.said();
  };
  EXPECT_EQ(saidNow(), "3.4.23");
  one.becomes("3.5.37");
  EXPECT_EQ(saidNow(), "3.4.23");
  two.becomes("3.5.37");
  EXPECT_EQ(saidNow(), "3.5.37");
  one.becomes("3.7.4");
  two.becomes("3.8.0-alpha.0");
  EXPECT_EQ(saidNow(), kNewestHost)
      << "the version is capped at the newest known release";
  one.becomes("3.6.17");
  EXPECT_EQ(saidNow(), "3.6.17")
      << "the version must follow a downgrade so that the downgrade can finish";
  two.becomes("3.6.0-rc.1+git");
  one.becomes("3.7.4");
  EXPECT_EQ(saidNow(), "3.6.0");
}

TEST(FollowedVersion, IsUnchangedWhileAPeerIsUnreachable) {
  Host one("3.5.37");
  const MemberInfo away = {.peerUrls = {"http://127.0.0.1:1"}};
  FollowedVersion version;
  version.ask({kGuest}, kGuests);
  version.ask({kGuest, one.member(), away}, kGuests);
  EXPECT_EQ(version.known(), std::nullopt);
  EXPECT_EQ(version.said(), rafthttp::kMinClusterVersion)
      << "every peer accepts the minimum version";
  version.ask({kGuest, one.member()}, kGuests);
  one.becomes("3.6.17");
  version.ask({kGuest, one.member(), away}, kGuests);
  EXPECT_EQ(version.said(), "3.5.37");
}

}  // namespace
}  // namespace server
