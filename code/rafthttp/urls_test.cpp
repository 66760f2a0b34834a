// URL forms, unix sockets between peers, and peers with several URLs.
#include "rafthttp/urls.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <string>

#include "fs/folder_test.hpp"
#include "rafthttp/certificates_test.hpp"
#include "rafthttp/dial.hpp"
#include "rafthttp/members_test.hpp"
#if STAGE >= PLANTED_BUGS
#include "rafthttp/handshake_report.hpp"
#endif

namespace rafthttp {
namespace {

TEST(Urls, UnixUrlsHaveThreeForms) {
  EXPECT_EQ(socketPathOf("unix://localhost:2380"), "localhost:2380");
  EXPECT_EQ(socketPathOf("unixs:///run/etcd.sock"), "/run/etcd.sock");
  EXPECT_EQ(socketPathOf("unix:run/etcd.sock"), "run/etcd.sock");
  EXPECT_TRUE(isValidUrl("unix:" + std::string(107, 'a')));
  EXPECT_FALSE(isValidUrl("unix:" + std::string(108, 'a')));
  for (const char* url : {"unix:", "unix://", "unixx://a", "unix://a?b", "tcp://a:1"}) {
    EXPECT_FALSE(isValidUrl(url)) << url;
  }
}

TEST(UnixSockets, CarryMessagesBetweenPeers) {
  const fs::TestFolder folder;
  const std::string url = "unix://" + folder.path() + "/two:2380";
  TestMember one(member(1));
  TestMember two(member(2), url);
  one.transport.addPeer(2, {url});
  one.transport.send(heartbeat(1, 2));
  EXPECT_EQ(two.heard.next(), heartbeat(1, 2));
}

TEST(UnixSockets, OnlyAStaleSocketIsReplaced) {
  const fs::TestFolder folder;
  const std::string path = folder.path() + "/peer";
  const auto open = [&] { return Listener::open("unix:" + path, newServer({})); };
  {
    const auto first = open();
    ASSERT_TRUE(first);
    EXPECT_EQ(open().error(), std::errc::address_in_use);
  }
  ASSERT_TRUE(std::filesystem::is_socket(path));
  EXPECT_TRUE(open());
  std::filesystem::remove(path);
  std::ofstream(path) << "data";
  EXPECT_EQ(open().error(), std::errc::file_exists);
  EXPECT_EQ(std::filesystem::file_size(path), 4U);
}

TEST(UnixSockets, TlsVerifiesTheCertificatesOfBothSides) {
  const fs::TestFolder folder;
  const Authority ours("ours");
  const Authority others("others");
  Config config = member(1);
  config.tls = ours.sign("one", "DNS:one");
  config.tls.skipsAddressCheck = true;
  const std::string url = "unixs://" + folder.path() + "/one:2380";
  const std::string misnamed = "unixs://" + folder.path() + "/three:2380";
  const TestMember one(config, url);
  const TestMember three(config, misnamed);
  const TlsInfo two = ours.sign("two", "DNS:two");
  const auto response = newClient(url, two)->Get("/version");
  ASSERT_TRUE(response);
  EXPECT_EQ(response->status, 200);
  EXPECT_FALSE(newClient(misnamed, two)->Get("/version"));
  TlsInfo unknown = others.sign("two", "DNS:two");
  unknown.trustedCaFile = two.trustedCaFile;
  EXPECT_FALSE(newClient(url, unknown)->Get("/version"));
}

TEST(Urls, ARequestFailsOverToThePeersNextUrl) {
  const fs::TestFolder folder;
  const std::string dead = "unix:" + folder.path() + "/missing";
  const TestMember one(member(1));
  EXPECT_TRUE(getFromPeer({dead, one.url()}, {}, "/version"));
  EXPECT_FALSE(getFromPeer({dead}, {}, "/version"));
}

TEST(Urls, TheIPv4WildcardAlsoAcceptsIPv6Peers) {
  if (!Listener::open("http://[::1]:0", newServer({}))) GTEST_SKIP() << "no IPv6";
  const TestMember one(member(1), "http://0.0.0.0:0");
  const std::string port = std::to_string(one.listener->port());
  EXPECT_TRUE(newClient("http://[::1]:" + port, {})->Get("/version"));
  EXPECT_TRUE(newClient("http://127.0.0.1:" + port, {})->Get("/version"));
}

// If the library got the name, it would try each of its addresses until one is free.
TEST(Urls, ANameIsBoundAtItsIPv4AddressOnly) {
  EXPECT_EQ(hostToBind("localhost"), "127.0.0.1");
  EXPECT_EQ(hostToBind("::1"), "::1");
  const TestMember one(member(1), "http://localhost:0");
  const std::string port = std::to_string(one.listener->port());
  EXPECT_TRUE(newClient("http://127.0.0.1:" + port, {})->Get("/version"));
  EXPECT_EQ(Listener::open("http://localhost:" + port, newServer({})).error(),
            std::errc::address_in_use);
}

#if STAGE >= PLANTED_BUGS
TEST(UrlLimits, LongestUrlAndLongestSocketPathAreValid) {
  const std::string longest = "http://" + std::string(291, 'h') + ":1";
  EXPECT_TRUE(isValidUrl(longest));
  EXPECT_FALSE(isValidUrl(longest + "0"));
  const std::string path(sizeof(sockaddr_un::sun_path) - 1, 'p');
  EXPECT_EQ(socketPathOf("unixs:" + path).value_or(""), path);
  EXPECT_FALSE(socketPathOf("unix:" + path + "p"));
  const sockaddr_un address = unixAddressOf(path);
  EXPECT_EQ(address.sun_family, AF_UNIX);
  EXPECT_EQ(std::string(address.sun_path), path);
  EXPECT_EQ(hostOfSocket("/run/a:1/localhost:2380"), "localhost");
}

TEST(RemoteAddress, OfAUnixSocketIsNamedAsSuch) {
  std::array<int, 2> sockets{};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets.data()), 0);
  EXPECT_EQ(remoteAddressOf(sockets[0]), "(Unix socket)");
  for (const int socket : sockets) ::close(socket);
}
#endif

}  // namespace
}  // namespace rafthttp
