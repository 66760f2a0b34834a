// Stopping the HTTP server while clients connect, and its limits.
#include "raftnet/http_server.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "csp/channel.hpp"
#if STAGE >= PLANTED_BUGS
#include "base/text.hpp"
#include "fs/folder_test.hpp"
#include "raftnet/batcher.hpp"
#include "raftnet/connection_table.hpp"
#include "raftnet/file_limit_test.hpp"
#include "raftnet/sockets.hpp"
#endif

namespace raftnet {
namespace {

int connectTo(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  EXPECT_EQ(::connect(socket, reinterpret_cast<sockaddr*>(&address), sizeof(address)), 0);
  return socket;
}

void write(int socket, std::string_view bytes) {
  EXPECT_EQ(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL), std::ssize(bytes));
}

// The handler blocks the server's thread, so that many malformed requests are waiting
// when the server is stopped.
TEST(HttpServer, StopsWhileItRejectsMalformedRequests) {
  for (int round = 0; round < 20; ++round) {
    const auto entered = csp::Channel<csp::Unit>::make(1, "entered");
    const auto resume = csp::Channel<csp::Unit>::make(1, "resume");
    auto server = *HttpServer::open("http://127.0.0.1:0", [&](HttpCall call) {
      call.answer({});
      entered.send({});
      resume.recv();
    });
    std::vector<int> sockets = {connectTo(server->port())};
    write(sockets.front(), "GET / HTTP/1.0\r\n\r\n");
    entered.recv();
    while (sockets.size() < 100) {
      sockets.push_back(connectTo(server->port()));
      write(sockets.back(), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    }
    resume.send({});
    server.reset();
    char first = 0;
    EXPECT_EQ(::recv(sockets.front(), &first, 1, 0), 1) << "the response was sent";
    for (const int socket : sockets) ::close(socket);
  }
}

// Sends a POST request with a body of `bytes` bytes, and returns the socket.
int post(int port, const std::string& path, std::size_t bytes) {
  const int socket = connectTo(port);
  write(socket, "POST " + path + " HTTP/1.0\r\nContent-Length: " + std::to_string(bytes) +
                    "\r\n\r\n" + std::string(bytes, 'x'));
  return socket;
}

// Reads the whole response, closes the socket, and returns the status code.
std::string statusOn(int socket) {
  std::string response(1024, ' ');
  EXPECT_GT(::recv(socket, response.data(), response.size(), MSG_WAITALL), 0);
  ::close(socket);
  return response.substr(response.find(' ') + 1, 3);
}

// The requests arrive while the handler blocks the server's thread. 128 events fill one
// batch of the library, whose own wake-up may be one of them.
TEST(HttpServer, ServesAFullBatchOfRequestsWithoutWaitingForAnother) {
  for (const std::size_t count : {127U, 128U}) {
    const auto blocked = csp::Channel<HttpCall>::make(1, "blocked");
    const auto resume = csp::Channel<csp::Unit>::make(1, "resume");
    const auto server = *HttpServer::open("http://127.0.0.1:0", [&](HttpCall call) {
      if (call.request().path != "/block") return call.answer({});
      blocked.send(std::move(call));
      resume.recv();
    });
    std::vector<int> sockets;
    while (sockets.size() < count) sockets.push_back(connectTo(server->port()));
    EXPECT_EQ(statusOn(post(server->port(), "/", 0)), "200");  // all are accepted now
    const int blocker = post(server->port(), "/block", 0);
    HttpCall held = *blocked.recv();
    for (const int socket : sockets) write(socket, "GET / HTTP/1.0\r\n\r\n");
    resume.send({});
    pollfd response{.fd = sockets.front(), .events = POLLIN, .revents = 0};
    EXPECT_EQ(::poll(&response, 1, 30'000), 1) << count << " requests";
    held.answer({});
    sockets.push_back(blocker);
    for (const int socket : sockets) EXPECT_EQ(statusOn(socket), "200");
  }
}

TEST(HttpServer, RejectsLargeBodiesWhileItBuffersTooManyBytes) {
  constexpr std::size_t kMiB = 1U << 20U;
  const auto entered = csp::Channel<csp::Unit>::make(1, "entered");
  std::vector<HttpCall> held;
  const auto server = *HttpServer::open("http://127.0.0.1:0", [&](HttpCall call) {
    if (call.request().path != "/hold") return call.answer({});
    held.push_back(std::move(call));
    entered.send({});
  });
  for (int round = 0; round < 2; ++round) {
    std::vector<int> sockets;
    while (sockets.size() < 255) {
      sockets.push_back(post(server->port(), "/hold", kMiB));
      entered.recv();
    }
    EXPECT_EQ(statusOn(post(server->port(), "/", kMiB + 1)), "429");
    sockets.push_back(post(server->port(), "/hold", kMiB));
    entered.recv();
    EXPECT_EQ(statusOn(post(server->port(), "/", 16 * 1024 + 1)), "429");
    EXPECT_EQ(statusOn(post(server->port(), "/", 16 * 1024)), "200");
    held.clear();
    for (const int socket : sockets) EXPECT_EQ(statusOn(socket), "503");
  }
}

#if STAGE >= PLANTED_BUGS
// What a handler sees of a request, what the client receives, and which connections wait.

void waitFor(std::chrono::milliseconds time) {
  std::ignore = csp::after(time).recv();
}

// A server without a port, which passes each call to the test.
class AdoptingServer : public testing::Test {
 protected:
  static constexpr std::size_t kMaxBodyBytes = 4;
  static constexpr std::size_t kSlots = 20;
  static constexpr const char* kGet = "GET / HTTP/1.0\r\n\r\n";

  ~AdoptingServer() override {
    while (calls_.size() > 0) calls_.recv();
    server_.reset();
    for (const int client : clients_) ::close(client);
  }

  // Opens a connection, sends `request`, and returns the client's socket.
  int connect(const std::string& request) {
    int pair[2] = {};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
    send(pair[0], request);
    server_->adopt(adopted_ = pair[1]);
    return clients_.emplace_back(pair[0]);
  }

  static void send(int client, const std::string& bytes) {
    EXPECT_EQ(::send(client, bytes.data(), bytes.size(), MSG_NOSIGNAL),
              std::ssize(bytes));
  }

  // Reads until the server closes the connection, or until the text ends with `end`.
  static std::string receive(int client, const char* end = nullptr) {
    std::string text;
    for (char c = 0; !(end && text.ends_with(end)) && ::recv(client, &c, 1, 0) == 1;) {
      text += c;
    }
    return text;
  }

  static bool has(const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  }

  const csp::Channel<HttpCall> calls_ = csp::Channel<HttpCall>::make(100);
  std::unique_ptr<HttpServer> server_ = withFileLimit(3 * kSlots, [this] {
    const auto handle = [this](HttpCall call) { calls_.send(std::move(call)); };
    return *HttpServer::withoutPort(handle, kMaxBodyBytes);
  });
  std::vector<int> clients_;
  int adopted_ = -1;  // the server's socket of the last connection
};

TEST_F(AdoptingServer, AHandlerSeesTheParametersAndHeadersOfARequest) {
  connect(
      "PUT /a%20b?x=1&y&x=%32 HTTP/1.1\r\nHost: h\r\nGrpc-Metadata-Hasleader: true\r\n"
      "Content-Length: 4\r\n\r\nbody");
  const HttpCall call = *calls_.recv();
  const HttpRequest& request = call.request();
  std::string seen = request.method + " " + request.path + " " + request.body;
  for (const auto& [name, value] : request.parameters) seen += " " + name + "=" + value;
  EXPECT_EQ(seen, "PUT /a b body x=1 y= x=2");
  EXPECT_EQ(request.query.at("x"), "1");
  EXPECT_TRUE(request.needsLeader);
  EXPECT_EQ(call.header("host"), "h");
  EXPECT_EQ(call.header("missing"), "");
  EXPECT_EQ(call.socket(), adopted_);
  EXPECT_FALSE(call.isHttp10() || call.rejection());

  connect("GET / HTTP/1.0\r\nGrpc-Metadata-Hasleader: false\r\n\r\n");
  const HttpCall second = *calls_.recv();
  EXPECT_TRUE(second.isHttp10());
  EXPECT_FALSE(second.request().needsLeader);
}

TEST_F(AdoptingServer, TheClientReceivesTheFirstAnswerWithItsHeaders) {
  const int client = connect(kGet);
  HttpCall call;
  call = *calls_.recv();
  call.responseHeaders().emplace_back("X-Name", "value");
  call.answer({.status = 201, .body = "first", .type = "text/x-test"});
  call.answer({.body = "second"});
  const std::string response = receive(client);
  for (const char* part :
       {" 201 ", "\nContent-Type: text/x-test\r", "\nX-Name: value\r", "\r\n\r\nfirst"}) {
    EXPECT_TRUE(has(response, part)) << response;
  }
}

TEST_F(AdoptingServer, ADrainingServerClosesAConnectionAfterItsResponse) {
  const std::string request = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const int client = connect(request);
  calls_.recv()->answer({.body = "end"});
  EXPECT_FALSE(has(receive(client, "\r\nend"), "Connection: close"));
  server_->drain();
  send(client, request);
  calls_.recv()->answer({.body = "end"});
  EXPECT_TRUE(has(receive(client), "Connection: close"));
}

// The upload stalls later than the other connection becomes idle.
TEST_F(AdoptingServer, AStalledUploadIsClosedButAnIdleConnectionStaysOpen) {
  const std::string request = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const int idle = connect(request);
  calls_.recv()->answer({.body = "end"});
  ASSERT_TRUE(has(receive(idle, "\r\nend"), " 200 "));
  waitFor(std::chrono::milliseconds(200));
  EXPECT_EQ(receive(connect("PUT / HTTP/1.0\r\nContent-Length: 4\r\n\r\nab")), "");
  char byte = 0;
  ASSERT_LT(::recv(idle, &byte, 1, MSG_DONTWAIT), 0);
  send(idle, request);
  EXPECT_EQ(calls_.recv()->request().path, "/");
}

// Ten connections do not fill the server, so it has no other reason to close the first.
TEST_F(AdoptingServer, AConnectionThatEndsWithinItsHeaderIsClosed) {
  int pair[2] = {};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
  send(clients_.emplace_back(pair[0]), "GET /hea");
  ::shutdown(pair[0], SHUT_WR);
  server_->adopt(pair[1]);
  pollfd closed{.fd = pair[0], .events = POLLIN, .revents = 0};
  for (int i = 0; i < 10 && ::poll(&closed, 1, 1100) == 0; ++i) connect("");
  EXPECT_NE(closed.revents, 0);
}

TEST_F(AdoptingServer, AnOversizedBodyReachesTheHandlerOnlyAsARejection) {
  const std::string request = "PUT / HTTP/1.0\r\nContent-Length: 5\r\n\r\n12345";
  EXPECT_TRUE(has(receive(connect(request)), " 413 "));
  EXPECT_EQ(calls_.size(), 0U);
  server_->passRejections();
  connect(request);
  const HttpCall call = *calls_.recv();
  EXPECT_EQ(call.rejection().value_or(HttpResponse()).status, 413);
  EXPECT_EQ(call.request().body, "");
}

TEST_F(AdoptingServer, AFullServerAdmitsAWaitingConnectionOnlyWhenAnotherCloses) {
  ASSERT_EQ(server_->maxConnections(), kSlots);
  std::vector<HttpCall> busy;
  while (busy.size() < kSlots) {
    connect(kGet);
    busy.push_back(*calls_.recv());
  }
  for (const char* path : {"/1", "/2"}) {
    connect(base::text("GET ", path, " HTTP/1.0\r\n\r\n"));
    waitFor(std::chrono::milliseconds(60));  // time for a wrong admission
    ASSERT_EQ(calls_.size(), 0U);
    busy.back().answer({});
    busy.back() = *calls_.recv();
    EXPECT_EQ(busy.back().request().path, path);
  }
}

TEST_F(AdoptingServer, AStoppingServerClosesTheConnectionsThatStillWait) {
  std::vector<HttpCall> busy;
  while (busy.size() < kSlots) {
    connect("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
    busy.push_back(*calls_.recv());
  }
  const int waiting = connect("");
  busy.clear();
  server_.reset();
  char byte = 0;
  EXPECT_EQ(::recv(waiting, &byte, 1, MSG_DONTWAIT), 0);
}

TEST_F(AdoptingServer, CloseIdleClosesASilentConnectionButNotABusyOne) {
  const int busy = connect(kGet);
  HttpCall call = *calls_.recv();
  const csp::TimePoint start = csp::Clock::now();
  pollfd silent{.fd = connect(""), .events = POLLIN, .revents = 0};
  while (::poll(&silent, 1, 10) == 0) server_->closeIdle();
  EXPECT_GE(csp::Clock::now() - start, kMinSilentTime);
  call.answer({});
  EXPECT_TRUE(has(receive(busy), " 200 "));
}

// The interim response shows that the server has read the headers. The silent connection
// is the newer one, so the upload outlasts it only because of its longer time limit.
TEST_F(AdoptingServer, CloseIdleGivesAStartedRequestMoreTimeThanASilentConnection) {
  const csp::TimePoint start = csp::Clock::now();
  const int upload = connect(
      "PUT / HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n");
  ASSERT_TRUE(has(receive(upload, "\r\n\r\n"), " 100 "));
  pollfd silent{.fd = connect(""), .events = POLLIN, .revents = 0};
  while (::poll(&silent, 1, 10) == 0) server_->closeIdle();
  char byte = 0;
  const bool isOpen = ::recv(upload, &byte, 1, MSG_DONTWAIT) < 0;
  // On a busy machine, the longer limit may have passed too.
  EXPECT_TRUE(isOpen || csp::Clock::now() - start >= kMinIdleTime);
}

int socketOption(int socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof(value);
  ::getsockopt(socket, level, name, &value, &size);
  return value;
}

TEST(SocketOptions, AListenerReusesItsAddressAndAClientSendsWithoutDelay) {
  const int listener = *listenAt("http://127.0.0.1:0");
  sockaddr_in address{};
  socklen_t size = sizeof(address);
  ::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  const int client =
      *raftnet::connectTo(base::text("http://127.0.0.1:", ntohs(address.sin_port)));
  EXPECT_NE(socketOption(listener, SOL_SOCKET, SO_REUSEADDR), 0);
  EXPECT_NE(socketOption(client, IPPROTO_TCP, TCP_NODELAY), 0);
  ::close(client);
  ::close(listener);
}

TEST(SocketOptions, AFailureReportsItsCauseAndLeaksNoDescriptor) {
  const fs::TestFolder folder;
  const auto lowestFree = [] {
    const int descriptor = ::dup(STDERR_FILENO);
    ::close(descriptor);
    return descriptor;
  };
  const int before = lowestFree();
  EXPECT_EQ(listenAt("nonsense").error(), std::errc::invalid_argument);
  EXPECT_EQ(raftnet::connectTo("unix:" + folder.path() + "/none").error(),
            std::errc::no_such_file_or_directory);
  EXPECT_TRUE(isListenerFor("http://0.0.0.0:1", "http://127.0.0.1:1"));
  EXPECT_EQ(lowestFree(), before);
}

TEST(SocketOptions, OnlyWellFormedUrlsOfTheSameKindHaveTheSameAddress) {
  EXPECT_TRUE(isSameAddress("http://[::]:1", "http://127.0.0.1:1"));
  EXPECT_TRUE(isListenerFor("http://127.0.0.1:1", "https://127.0.0.1:1"));
  EXPECT_FALSE(isSameAddress("unix:a", "unix:b"));
  EXPECT_FALSE(isSameAddress("http://0.0.0.0:1", "unix:a"));
  EXPECT_FALSE(isSameAddress("nonsense", "http://127.0.0.1:1"));
}

TEST(BatchLimits, ABatchEndsAtItsSizeAndAFullQueueBlocksTheProducer) {
  const auto served = csp::Channel<std::size_t>::make();
  Batcher<std::string> batcher(1, 2, 3,
                               [&](const auto& jobs) { served.send(jobs.size()); });
  batcher.add("first");
  while (served.waitingSenders() == 0) csp::yield();
  for (int job = 0; job < 3; ++job) batcher.add("j");
  csp::Atomic<bool> isAdded = false;
  csp::Thread producer([&] {
    batcher.add("j");
    isAdded = true;
  });
  waitFor(std::chrono::milliseconds(20));  // time for a wrong return
  EXPECT_FALSE(isAdded);
  EXPECT_EQ(*served.recv(), 1U);
  producer.join();
  EXPECT_EQ(*served.recv(), 2U);
  EXPECT_EQ(*served.recv(), 2U);
}
#endif

}  // namespace
}  // namespace raftnet
