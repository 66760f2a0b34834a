// Tests both ends of a connection that carries several requests, and concurrent queries.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <string>
#include <tuple>
#include <vector>

#include "base/text.hpp"
#include "rafthttp/caller.hpp"
#include "rafthttp/certificates_test.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/keep_alive_server.hpp"
#include "rafthttp/members_test.hpp"

namespace rafthttp::connection_reuse {
namespace {

// Responds to GET /port and POST /port with the client's port, which identifies the
// connection. POST /reject does not read its body, and GET /hang waits for release().
class PortServer {
 public:
  explicit PortServer(TlsInfo tls = {}, std::chrono::seconds maxAge = kMaxConnectionAge)
      : tls_(std::move(tls)), maxAge_(maxAge) {
    restart();
  }
  ~PortServer() { release(); }

  void restart() {
    const std::string address = listener ? url() : scheme() + "127.0.0.1:0";
    listener.reset();
    auto server = newServer(tls_);
    server->set_keep_alive_timeout(maxAge_.count());
    const auto tellPort = [this](const httplib::Request& in, httplib::Response& out) {
      lastSocket_ = ConnectionLoop::currentSocket();
      ++requests;
      if (in.path == "/hang") std::ignore = released_.context.done().recv();
      out.set_content(base::text("port ", in.remote_port), "text/plain");
    };
    server->Get("/port|/hang", tellPort);
    server->Post("/port", httplib::Server::Handler(tellPort));
    server->Post("/reject", [](const httplib::Request&, httplib::Response& out,
                               const httplib::ContentReader&) { out.status = 412; });
    listener = *Listener::open(address, std::move(server));
  }
  void release() const { released_.cancel(); }
  std::string url() const { return base::text(scheme(), "127.0.0.1:", listener->port()); }

  // Returns whether the client of a request that hangs has kept its connection open.
  bool isClientWaiting() const {
    pollfd closed{.fd = lastSocket_.load(), .events = POLLIN, .revents = 0};
    return ::poll(&closed, 1, 0) == 0;
  }

  csp::Atomic<int> requests = 0;

 private:
  std::string scheme() const { return tls_.isOn() ? "https://" : "http://"; }

  csp::Atomic<int> lastSocket_ = -1;
  const TlsInfo tls_;
  const std::chrono::seconds maxAge_;
  const csp::Cancellable released_ = csp::withCancel({});

 public:
  std::unique_ptr<Listener> listener;
};

std::string postTo(const PortServer& server, const Config& config) {
  const auto response = borrowClient(config, server.url())->Post("/port", "x", "a/b");
  return response && response->status == 200 ? response->body : "failed";
}

// Sends `bytes`, and returns everything that the server sends until it closes.
std::string exchangeBytes(const PortServer& server, const std::string& bytes) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(server.listener->port()));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  EXPECT_EQ(::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof(address)), 0);
  EXPECT_EQ(::send(socket, bytes.data(), bytes.size(), 0), std::ssize(bytes));
  std::string received;
  std::array<char, 1024> piece{};
  for (ssize_t size = 0; (size = ::recv(socket, piece.data(), piece.size(), 0)) > 0;) {
    received.append(piece.data(), static_cast<std::size_t>(size));
  }
  ::close(socket);
  return received;
}

class ConnectionReuse : public testing::Test {
 protected:
  const Authority authority{"ours"};
  const TlsInfo files = authority.sign("member", "IP:127.0.0.1");
};

TEST_F(ConnectionReuse, AllKindsOfRequestsToOnePeerShareOneConnection) {
  for (const TlsInfo& tls : {TlsInfo(), files}) {
    const PortServer server(tls);
    const Config config{.tls = tls};
    const std::string first = postTo(server, config);
    ASSERT_NE(first, "failed");
    for (int i = 0; i < 20; ++i) EXPECT_EQ(postTo(server, Config(config)), first);
    EXPECT_EQ(getFromAnyUrl({server.url()}, config, "/port")->body, first);
    EXPECT_EQ(getFromPeers({{server.url()}}, config, "/port").at(0).value().body, first);
    Caller caller(config, 1, {server.url()});
    EXPECT_FALSE(caller.call([&](httplib::Client& client, const httplib::Headers&) {
      auto response = client.Get("/port");
      EXPECT_EQ(response->body, first);
      return response;
    }));
  }
}

TEST_F(ConnectionReuse, RestartedPeerGetsTheNextRequestExactlyOnce) {
  for (const TlsInfo& tls : {TlsInfo(), files}) {
    // restart() would hang if a shutdown waited for idle connections.
    PortServer server(tls, std::chrono::hours(24));
    const Config config{.tls = tls};
    for (int generation = 1; generation <= 3; ++generation) {
      EXPECT_NE(postTo(server, config), "failed");
      EXPECT_EQ(server.requests.load(), generation);
      server.restart();
    }
  }
}

TEST_F(ConnectionReuse, CopyOfAConfigWithAnotherCertificateHasItsOwnConnection) {
  const PortServer server(files);
  const Config config{.tls = files};
  EXPECT_NE(postTo(server, config), "failed");
  Config other = config;
  other.tls = authority.sign("other", "IP:10.0.0.2");
  EXPECT_EQ(postTo(server, other), "failed");
  authority.sign("other", "IP:127.0.0.1");
  EXPECT_NE(postTo(server, other), "failed") << "the rejected connection was kept";
}

TEST_F(ConnectionReuse, BusyConnectionEndsWithAgeSoThatCertificatesAreCheckedAgain) {
  const PortServer server(files, std::chrono::seconds(1));
  const Config config{.tls = files};
  EXPECT_NE(postTo(server, config), "failed");
  authority.sign("member", "IP:10.0.0.2");
  EXPECT_TRUE(eventually([&] { return postTo(server, config) == "failed"; }));
}

TEST_F(ConnectionReuse, OneEndedConnectionRetiresTheOthersToThatPeer) {
  const PortServer server;
  const Config config;
  auto ending = borrowClient(config, server.url());
  const std::string idle = postTo(server, config);
  ending.reset();
  const auto again = borrowClient(config, server.url());
  EXPECT_NE(postTo(server, config), idle);
}

// The server hangs after its response, and the client has practically no timeout.
TEST_F(ConnectionReuse, ClosingATlsConnectionDoesNotWaitForThePeer) {
  const csp::Cancellable closed = csp::withCancel({});
  auto server = newServer(files);
  server->set_logger(
      [&](const auto&, const auto&) { std::ignore = closed.context.done().recv(); });
  const auto listener = *Listener::open("https://127.0.0.1:0", std::move(server));
  const auto client =
      newClient(base::text("https://127.0.0.1:", listener->port()), files);
  client->set_read_timeout(std::chrono::hours(24));
  EXPECT_TRUE(client->Get("/"));
  EXPECT_FALSE(client->is_socket_open());
  closed.cancel();
}

TEST_F(ConnectionReuse, IdleConnectionsAreLimited) {
  const PortServer server;
  std::vector<std::unique_ptr<httplib::Client>> clients;
  const auto isTurnedAway = [&] {
    httplib::Client& client = *clients.emplace_back(newClient(server.url(), {}));
    client.set_keep_alive(true);
    const auto response = client.Get("/port");
    return response && response->get_header_value("Connection") == "close";
  };
  const std::size_t limit = ConnectionLoop::maxIdleConnections();
  while (clients.size() < limit) ASSERT_FALSE(isTurnedAway());
  EXPECT_TRUE(eventually(isTurnedAway));
  clients.clear();
  EXPECT_TRUE(eventually([&] { return !isTurnedAway(); }));
}

TEST_F(ConnectionReuse, NextRequestIsServedOnlyAfterARequestThatWasReadToItsEnd) {
  const std::string next = "GET /port HTTP/1.1\r\nConnection: close\r\n\r\n";
  const std::string length = base::text("Content-Length: ", next.size(), "\r\n\r\n");
  const std::vector<std::pair<std::string, int>> requestsServed = {
      {"POST /reject HTTP/1.1\r\nContent-Length: 0\r\n\r\n", 1},
      {"POST /port HTTP/1.1\r\nContent-Length: 2\r\n\r\nab", 2},
      {"POST /reject HTTP/1.1\r\n" + length, 0},
      {"GET /port HTTP/1.1\r\n" + length, 1},
      {"POST /reject HTTP/1.1\r\nContent-Length: 0\r\n" + length, 0},
      {"POST /reject HTTP/1.1\r\nContent-Length: none\r\n\r\n", 0},
      {"POST /reject HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", 0}};
  for (const auto& [first, served] : requestsServed) {
    const PortServer server;
    const std::string received = exchangeBytes(server, first + next);
    EXPECT_EQ(server.requests.load(), served) << first;
    EXPECT_NE(received.find("Connection: close"), std::string::npos) << first;
  }
  const PortServer server;
  EXPECT_TRUE(exchangeBytes(server, "nonsense\r\n" + next).starts_with("HTTP/1.1 400"));
  EXPECT_EQ(server.requests.load(), 0);
}

TEST(GetFromPeers, WaitsForHungPeersOnceAndLogsEachOfThem) {
  std::array<PortServer, 4> servers;
  servers[3].release();
  std::vector<std::vector<std::string>> peers;
  for (const PortServer& server : servers) peers.push_back({server.url()});
  std::string log;
  const Config config = withPeerWait(
      {.logger = [&](raft::Level, const std::string& line) { log += line + "\n"; }},
      PeerWait::Brief);
  for (int round = 0; round < 12; ++round) {
    EXPECT_FALSE(getFromPeers(peers, config, "/hang").at(0));
  }
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_TRUE(eventually([&] { return servers[i].requests == 1; }));
    EXPECT_TRUE(servers[i].isClientWaiting()) << "the call has waited for the timeout";
    const std::string line = servers[i].url() + " has not responded";
    EXPECT_NE(log.find(line), std::string::npos) << log;
    EXPECT_EQ(log.find(line), log.rfind(line)) << log;
  }
  servers[0].release();
  EXPECT_TRUE(eventually([&] {
    const auto responses = getFromPeers(peers, config, "/hang");
    return responses[0] && !responses[1] && responses[3];
  }));
}

TEST(GetFromPeers, ByDefaultWaitsForAPeerThatABriefCallHasGivenUpOn) {
  const PortServer slow;
  const std::vector<std::vector<std::string>> peers = {{slow.url()}, {"unix:absent"}};
  const Config config;
  EXPECT_FALSE(getFromPeers(peers, withPeerWait(config, PeerWait::Brief), "/hang")[0]);
  csp::Thread releaser([&] {
    std::ignore = csp::after(kSilentPeersWait + kSlowPeerWait / 2).recv();
    slow.release();
  });
  EXPECT_TRUE(getFromPeers(peers, config, "/hang")[0]);
  releaser.join();
}

TEST(GetFromPeers, OneRespondingUrlOfAPeerSuffices) {
  const PortServer hung;
  const PortServer alive;
  alive.release();
  const auto responses = getFromPeers({{hung.url(), alive.url()}, {}}, {}, "/hang");
  ASSERT_EQ(responses.size(), 2U);
  EXPECT_TRUE(responses[0]);
  EXPECT_FALSE(responses[1]);
}

TEST(CallConcurrently, AllCallsRunAtTheSameTime) {
  csp::Atomic<std::size_t> sum = 0;
  callConcurrently(4, [&](std::size_t i) {
    sum += i + 1;
    EXPECT_TRUE(eventually([&] { return sum == 10; }));
  });
  callConcurrently(0, [&](std::size_t) { ++sum; });
  EXPECT_EQ(sum.load(), 10U);
}

}  // namespace
}  // namespace rafthttp::connection_reuse
