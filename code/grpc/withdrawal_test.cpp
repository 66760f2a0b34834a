// Tests that an HTTP/1 request's age counts from when its first byte reached the machine,
// both at an HttpServer's own port and behind a gRPC port. The kernel's clock cannot be
// faked, so these tests sleep.
#include <gtest/gtest.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <chrono>
#include <csignal>
#include <memory>
#include <string>
#include <thread>
#include <tuple>
#include <utility>

#include "grpc/served_test.hpp"
#include "rafthttp/certificates_test.hpp"
#include "raftnet/http_server.hpp"

namespace grpc::test {
namespace {

class AgeOfHttp1Request : public testing::TestWithParam<std::string> {
 protected:
  AgeOfHttp1Request() { std::signal(SIGPIPE, SIG_IGN); }

  void listen(const std::string& url = "http://127.0.0.1:0",
              const rafthttp::TlsInfo& tls = {}) {
    const auto handle = [this](raftnet::HttpCall call) {
      if (call.request().path != "/pause") return void(calls_.send(std::move(call)));
      if (GetParam() == "Direct") blockIfWanted();
    };
    if (GetParam() == "Direct") {
      http_ = *raftnet::HttpServer::open(url, handle, tls);
    } else {
      http_ = *raftnet::HttpServer::withoutPort(handle, raftnet::kMaxRequestBytes);
      const Handlers handlers{
          .call = [](CallPtr) {},
          .http = [this](int socket) { http_->adopt(socket); },
          .describeHttp = [this](int, bool) { blockIfWanted(); },
          .setHttpClient = [this](int at, auto its) { http_->setClient(at, its); }};
      relay_ = *Server::open(url, handlers, totalsOf({}), tls);
    }
    const int port = relay_ ? relay_->port() : http_->port();
    url_ = url.starts_with("unix:") ? url : base::text("http://127.0.0.1:", port);
    hasTls_ = tls.isOn();
  }

  struct Peer : ByHand {
    Peer(const std::string& url, bool hasTls) : ByHand(url) {
      if (!hasTls) return;
      ssl.reset(SSL_new(context.get()));
      SSL_set_fd(ssl.get(), socket.get());
      EXPECT_EQ(SSL_connect(ssl.get()), 1);
    }
    void write(std::string_view bytes) const {
      EXPECT_TRUE(
          ssl ? SSL_write(ssl.get(), bytes.data(), static_cast<int>(bytes.size())) > 0
              : send(bytes));
    }
    void hangUp() const { ::shutdown(socket.get(), SHUT_WR); }

    const rafthttp::OpenSslPtr<SSL_CTX> context{SSL_CTX_new(TLS_client_method()),
                                                SSL_CTX_free};
    rafthttp::OpenSslPtr<SSL> ssl{nullptr, SSL_free};
  };
  Peer connect() const { return {url_, hasTls_}; }

  static std::string put(const std::string& path, std::size_t bytes = 1) {
    return base::text("PUT ", path, " HTTP/1.1\r\nHost: h\r\nContent-Length: ", bytes,
                      "\r\n\r\n", std::string(bytes, 'x'));
  }

  // Blocks the thread that reads the clients' sockets, until resume().
  void pause() {
    isPauseWanted_ = true;
    pauser_.reset(new Peer(connect()));
    pauser_->write(put("/pause"));
    ASSERT_TRUE(eventually([&] { return !isPauseWanted_; }));
  }
  void resume() { resumed_.send({}); }
  static void letRequestsAge() {
    std::this_thread::sleep_for(raftnet::kMinAbandonedAge + 100ms);
  }

  raftnet::HttpCall next() { return *calls_.recv(); }
  bool isNextAbandoned() { return next().request().isOver(); }

  // The slack allows for the kernel's coarse clock.
  static bool countsFromAfter(csp::TimePoint start, const raftnet::HttpCall& call) {
    return call.request().came - call.request().timeToRead > start - 100ms;
  }

 private:
  void blockIfWanted() {
    if (isPauseWanted_.exchange(false)) std::ignore = resumed_.recv();
  }

  const csp::Channel<raftnet::HttpCall> calls_ = csp::Channel<raftnet::HttpCall>::make(9);
  const csp::Channel<csp::Unit> resumed_ = csp::Channel<csp::Unit>::make(1);
  csp::Atomic<bool> isPauseWanted_ = false;
  std::string url_;
  bool hasTls_ = false;
  std::unique_ptr<raftnet::HttpServer> http_;
  std::unique_ptr<Server> relay_;
  std::unique_ptr<Peer> pauser_;
};

TEST_P(AgeOfHttp1Request, IncludesTheListenQueueEvenIfTheClientHasJustLeft) {
  listen();
  pause();
  const Peer client = connect();
  client.write(put("/a"));
  letRequestsAge();
  client.hangUp();
  resume();
  EXPECT_TRUE(isNextAbandoned());
}

TEST_P(AgeOfHttp1Request, IncludesTheWaitOfPipelinedRequestsOnAUsedTlsConnection) {
  const rafthttp::Authority authority("ca");
  rafthttp::TlsInfo tls = authority.sign("server", "IP:127.0.0.1");
  tls.trustedCaFile = {};
  listen("https://127.0.0.1:0", tls);
  const Peer client = connect();
  client.write(put("/first"));
  EXPECT_FALSE(isNextAbandoned());
  pause();
  client.write(put("/second") + put("/third"));
  client.hangUp();
  letRequestsAge();
  resume();
  EXPECT_TRUE(isNextAbandoned());
  EXPECT_TRUE(isNextAbandoned());
}

TEST_P(AgeOfHttp1Request, IncludesTheWaitOfABodyWhoseEndIsStillAtTheClient) {
  listen();
  pause();
  const Peer client = connect();
  csp::Thread sender([&] {
    client.write(put("/large", raftnet::kMaxRequestBytes));
    client.hangUp();
  });
  letRequestsAge();
  resume();
  sender.join();
  const raftnet::HttpCall call = next();
  EXPECT_TRUE(eventually([&] { return call.request().hasHungUp(); }));
  EXPECT_TRUE(call.request().isOver());
}

TEST_P(AgeOfHttp1Request, IncludesASlowHeaderButDoesNotDropAClientThatWaits) {
  listen();
  const Peer client = connect();
  const std::string request = put("/slow");
  const std::size_t line = request.find('\n') + 1;
  client.write(request.substr(0, line));
  const Peer later = connect();  // after its request, the server has read the line
  later.write(put("/later"));
  next();
  letRequestsAge();
  client.write(request.substr(line));
  const raftnet::HttpCall call = next();
  EXPECT_GE(call.request().timeToRead, raftnet::kMinAbandonedAge);
  EXPECT_FALSE(call.request().isOver());
}

TEST_P(AgeOfHttp1Request, ExcludesTheAgeOfTheConnectionAndAPauseBeforeTheRequest) {
  listen();
  const Peer silent = connect();
  const Peer used = connect();
  used.write(put("/first", 100'000));
  next();
  used.write("\r\n");
  pause();
  letRequestsAge();
  const csp::TimePoint start = csp::Clock::now();
  silent.write(put("/young"));
  silent.hangUp();
  used.write(put("/young"));
  used.hangUp();
  resume();
  EXPECT_TRUE(countsFromAfter(start, next()));
  EXPECT_TRUE(countsFromAfter(start, next()));
}

TEST_P(AgeOfHttp1Request, DoesNotMatterIfTheClientHasClosedAUnixSocket) {
  listen(base::text("unix://", testing::TempDir(), "withdrawal-", ::getpid()));
  pause();
  connect().write(put("/closed"));
  resume();
  EXPECT_TRUE(isNextAbandoned());
  const csp::TimePoint start = csp::Clock::now();
  const Peer client = connect();
  client.write(put("/half-closed"));
  client.hangUp();
  EXPECT_TRUE(countsFromAfter(start, next()));
}

INSTANTIATE_TEST_SUITE_P(Ports, AgeOfHttp1Request, testing::Values("Direct", "Relayed"),
                         [](const auto& each) { return each.param; });

}  // namespace
}  // namespace grpc::test
