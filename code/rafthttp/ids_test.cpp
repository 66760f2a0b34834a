#include "rafthttp/ids.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "raft/logger.hpp"
#include "rafthttp/version.hpp"
#if STAGE >= PLANTED_BUGS
#include "rafthttp/http.hpp"
#endif

namespace rafthttp {
namespace {

// etcd logs these IDs when it is started without flags.
TEST(Ids, MatchTheIdsThatEtcdComputes) {
  const NodeId alone = memberId({"http://localhost:2380"}, "etcd-cluster");
  EXPECT_EQ(raft::hex(alone), "8e9e05c52164694d");
  EXPECT_EQ(raft::hex(clusterId({alone})), "cdf818194e3a8c32");
}

TEST(Ids, DoNotDependOnTheOrder) {
  EXPECT_EQ(memberId({"http://a:1", "http://b:2"}, "token"),
            memberId({"http://b:2", "http://a:1"}, "token"));
  EXPECT_EQ(clusterId({1, 2, 3}), clusterId({3, 1, 2}));
}

TEST(Ids, DependOnTheTimeOfJoining) {
  const std::vector<std::string> urls = {"http://a:1"};
  EXPECT_NE(memberId(urls, "token"), memberId(urls, "token", 1'700'000'000));
  EXPECT_NE(memberId(urls, "token", 1'700'000'000),
            memberId(urls, "token", 1'700'000'001));
}

TEST(Ids, AreParsedFromHexadecimal) {
  EXPECT_EQ(idFromString("8e9e05c52164694d"), 0x8e9e05c52164694d);
  EXPECT_EQ(idFromString("ffffffffffffffff"), 0xffffffffffffffff);
  for (const char* none : {"", "0x1", "-1", "12g", "10000000000000000"}) {
    EXPECT_EQ(idFromString(none), std::nullopt) << none;
  }
}

TEST(Version, ParsesThreeNumbersAndKeepsMajorAndMinor) {
  EXPECT_EQ(versionOf("3.6.7"), (Version{3, 6}));
  EXPECT_EQ(versionOf("3.7.0-rc.1"), (Version{3, 7}));
  for (const char* none : {"", "3", "3.6", "3.6.x", "v3.6.0", "3.-6.0", "3.6.0.1"}) {
    EXPECT_EQ(versionOf(none), std::nullopt) << none;
  }
}

TEST(Version, AcceptsOnlyCompatibleVersions) {
  EXPECT_FALSE(checkVersionCompatibility("3.4.23", "3.0.0"));
  EXPECT_FALSE(checkVersionCompatibility("3.8.0", "3.0.0"));
  EXPECT_FALSE(checkVersionCompatibility("3.0.0", "3.0.0"))
      << "the oldest supported version";
  EXPECT_FALSE(checkVersionCompatibility("3.9.0", "3.6.0"))
      << "our version is the peer's minimum";
  EXPECT_EQ(checkVersionCompatibility("2.3.0", "2.1.0"), Errc::IncompatibleVersion);
  EXPECT_EQ(checkVersionCompatibility("4.0.0", "3.7.0"), Errc::IncompatibleVersion);
  EXPECT_EQ(checkVersionCompatibility("2.9.0", "2.9.0"), Errc::IncompatibleVersion);
  EXPECT_EQ(checkVersionCompatibility("", ""), Errc::IncompatibleVersion);
}

#if STAGE >= PLANTED_BUGS
TEST(PeerHeaders, IdentifyBothMembersTheClusterAndEveryUrlOfTheSender) {
  const Config config{.id = 10, .clusterId = 12, .urls = {"http://a:1", "http://b:2"}};
  const httplib::Headers headers = headersOf(config, 11);
  const std::multimap<std::string, std::string> sorted(headers.begin(), headers.end());
  std::string all;
  for (const auto& [name, value] : sorted) all += name + "=" + value + " ";
  EXPECT_EQ(all,
            "X-Etcd-Cluster-ID=c X-Min-Cluster-Version=3.0.0 "
            "X-PeerURLs=http://a:1,http://b:2 X-Raft-To=b X-Server-From=a "
            "X-Server-Version=3.6.0 ");
}

TEST(VersionLimits, OldestSupportedPeerAndANumberOfZeroAreAccepted) {
  EXPECT_FALSE(checkVersionCompatibility(kMinClusterVersion, kVersion));
  EXPECT_TRUE(checkVersionCompatibility("2.9.0", kVersion));
  EXPECT_TRUE(checkVersionCompatibility(kVersion, "3.7.0"));
  EXPECT_TRUE(versionOf("0.0.0+x") && versionOf("0.0.0-x"));
  for (const char* text : {"3.-1.0", "3.6", "3.6.", "3,6,0", "3.6.0x", "3.6.0.1"}) {
    EXPECT_FALSE(versionOf(text)) << text;
  }
}
#endif

}  // namespace
}  // namespace rafthttp
