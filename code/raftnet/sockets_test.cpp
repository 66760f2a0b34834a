// Listening at and connecting to URLs.
#include "raftnet/sockets.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "fs/folder_test.hpp"
#include "raftnet/http_server.hpp"

namespace raftnet {
namespace {

bool wasOpened(const base::Result<int>& socket) {
  if (socket) ::close(*socket);
  return static_cast<bool>(socket);
}

TEST(Sockets, AUnixSocketCanBeBoundAgainAfterItsListenerHasClosed) {
  const fs::TestFolder folder;
  const std::string url = "unix://" + folder.path() + "/client";
  const auto first = listenAt(url);
  EXPECT_TRUE(wasOpened(raftnet::connectTo(url)));
  EXPECT_EQ(listenAt(url).error(), std::errc::address_in_use);
  ASSERT_TRUE(wasOpened(first));
  EXPECT_FALSE(wasOpened(raftnet::connectTo(url)));
  EXPECT_TRUE(wasOpened(listenAt(url)));
}

TEST(Sockets, TheIPv4WildcardAlsoAcceptsIPv6Clients) {
  if (!wasOpened(listenAt("http://[::1]:0"))) GTEST_SKIP() << "no IPv6";
  const auto server = HttpServer::open("http://0.0.0.0:0", [](HttpCall) {});
  const std::string port = std::to_string((*server)->port());
  EXPECT_TRUE(wasOpened(raftnet::connectTo("http://[::1]:" + port)));
  EXPECT_TRUE(wasOpened(raftnet::connectTo("http://127.0.0.1:" + port)));
}

TEST(Sockets, ANameIsBoundAtItsIPv4AddressOnly) {
  const auto server = HttpServer::open("http://localhost:0", [](HttpCall) {});
  const std::string port = std::to_string((*server)->port());
  EXPECT_TRUE(wasOpened(raftnet::connectTo("http://127.0.0.1:" + port)));
  EXPECT_EQ(listenAt("http://localhost:" + port).error(), std::errc::address_in_use);
}

TEST(Sockets, AWildcardListenerIsReachedOnlyAtThisMachinesAddresses) {
  EXPECT_TRUE(isListenerFor("http://0.0.0.0:1", "http://127.0.0.1:1"));
  EXPECT_FALSE(isListenerFor("http://0.0.0.0:1", "http://127.0.0.1:2"));
  EXPECT_FALSE(isListenerFor("http://0.0.0.0:1", "http://203.0.113.1:1"));
  EXPECT_TRUE(isListenerFor("unix:/run/a", "unix:///run/a"));
}

}  // namespace
}  // namespace raftnet
