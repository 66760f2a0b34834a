// Which flags may open a directory that has data.
#include "raftdaemon/restart.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace raftdaemon {
namespace {

const server::MemberInfo kStoredSelf{.id = 1,
                                     .name = "one",
                                     .peerUrls = {"http://127.0.0.1:1"},
                                     .clientUrls = {"http://127.0.0.1:9"}};
const server::MemberInfo kStoredPeer{
    .id = 2, .name = "two", .peerUrls = {"http://127.0.0.1:2"}};

struct StartFlags {
  std::string name;
  std::string advertised;
  std::string listen = {};  // the default is `advertised`
  std::string others = {};  // the rest of --initial-cluster
};

// The directory belongs to the first member of `stored`.
DirectoryMatch matchOf(const StartFlags& start,
                       const std::vector<server::MemberInfo>& stored) {
  const Flags flags{
      .name = start.name,
      .listenPeerUrl = start.listen.empty() ? start.advertised : start.listen,
      .advertisePeerUrl = start.advertised};
  const auto listed =
      server::initialCluster(start.name + "=" + start.advertised + start.others, "");
  return matchDirectory(flags, *listed, stored.front(), stored);
}

TEST(Restart, AMemberWithPeersMustBeAtItsStoredAddress) {
  const std::vector stored = {kStoredSelf, kStoredPeer};
  EXPECT_EQ(matchOf({"one", "http://127.0.0.1:1"}, stored), DirectoryMatch::Same);
  EXPECT_EQ(matchOf({"one", "http://localhost:1"}, stored), DirectoryMatch::Same);
  EXPECT_EQ(matchOf({"one", "http://127.0.0.1:7", "http://0.0.0.0:1"}, stored),
            DirectoryMatch::Same);
  EXPECT_EQ(matchOf({"new", "http://127.0.0.1:1"}, stored), DirectoryMatch::Renamed);
  EXPECT_EQ(matchOf({"one", "http://127.0.0.1:7"}, stored), DirectoryMatch::Other);
  EXPECT_EQ(matchOf({"two", "http://127.0.0.1:2"}, stored), DirectoryMatch::Other);
  EXPECT_EQ(matchOf({"two", "http://0.0.0.0:1"}, stored), DirectoryMatch::Other);
}

TEST(Restart, ACloneOnAnotherMachineIsNotTheMember) {
  server::MemberInfo original = kStoredSelf;
  original.peerUrls = {"http://203.0.113.1:1"};
  EXPECT_EQ(matchOf({"one", "http://203.0.113.2:1", "http://0.0.0.0:1"},
                    {original, kStoredPeer}),
            DirectoryMatch::Other);
}

TEST(Restart, TheOnlyMemberMayMoveIfItKeepsItsNameAndExpectsNoPeers) {
  const std::string moved = "http://127.0.0.1:7";
  EXPECT_EQ(matchOf({"one", moved}, {kStoredSelf}), DirectoryMatch::Moved);
  EXPECT_EQ(matchOf({"new", moved}, {kStoredSelf}), DirectoryMatch::Other);
  EXPECT_EQ(matchOf({"one", moved, "", ",two=http://127.0.0.1:2"}, {kStoredSelf}),
            DirectoryMatch::Other);
}

}  // namespace
}  // namespace raftdaemon
