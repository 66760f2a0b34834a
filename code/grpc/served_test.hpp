// A server that passes its calls to the test, and a client that writes raw HTTP/2 frames.
#pragma once

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <optional>

#include "base/text.hpp"
#include "csp/eventually_test.hpp"
#include "csp/select.hpp"
#include "grpc/client.hpp"
#include "grpc/framing.hpp"
#include "grpc/server.hpp"
#include "raftnet/sockets.hpp"

namespace grpc::test {

using namespace std::chrono_literals;

using csp::eventually;

// Calls of "/long" and "/keepalive" stay open; all other calls are short.
inline std::shared_ptr<Totals> totalsOf(const Limits& limits) {
  const auto kindOf = [](std::string_view method) {
    if (method == "/keepalive") return CallKind::KeepAlive;
    return method == "/long" ? CallKind::LongLived : CallKind::Short;
  };
  return std::shared_ptr<Totals>(new Totals{.limits = limits, .kindOf = kindOf});
}

// "/echo" responds with the request and "/large" with 1 MiB. All other calls go to the
// channel `kept`, and HTTP/1.1 sockets go to `sockets`.
struct Served {
  explicit Served(Limits limits = {}, const rafthttp::TlsInfo& tls = {})
      : totals(totalsOf(limits)) {
    const auto call = [this](CallPtr it) {
      const std::string& method = it->request().method;
      if (method == "/echo") return it->answer(it->request().message);
      if (method != "/large") return void(kept.send(std::move(it)));
      ++large;
      it->answer(std::string(1U << 20U, 'x'));
    };
    const auto http = [this](int socket) { sockets.send(socket); };
    const char* scheme = tls.isOn() ? "https" : "http";
    server =
        *Server::open(base::text(scheme, "://127.0.0.1:0"), {call, http}, totals, tls);
    url = base::text("http://127.0.0.1:", server->port());
  }
  std::unique_ptr<Client> client() const { return *Client::open(url); }

  const std::shared_ptr<Totals> totals;
  const csp::Channel<CallPtr> kept = csp::Channel<CallPtr>::make(10'000);
  const csp::Channel<int> sockets = csp::Channel<int>::make(10);
  csp::Atomic<int> large = 0;
  std::unique_ptr<Server> server;
  std::string url;
};

// A client that sends raw frames and reads only when the test calls readUntil().
struct ByHand {
  enum Type : char {
    Data = 0,
    Headers = 1,
    Reset = 3,
    Settings = 4,
    Ping = 6,
    Window = 8,
    More = 9
  };

  explicit ByHand(const Served& served) : ByHand(served.url) {}
  explicit ByHand(const std::string& url) : socket(*raftnet::connectTo(url)) {
    const timeval timeout{.tv_sec = 30, .tv_usec = 0};  // a test fails instead of hanging
    ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
  }

  static std::string frame(Type type, char flags, std::uint32_t stream,
                           std::string_view body) {
    std::string out = framed(body).substr(2, 3) + char{type} + flags;
    for (const unsigned shift : {24U, 16U, 8U, 0U})
      out += static_cast<char>(stream >> shift);
    return out.append(body);
  }
  static std::string field(std::string_view name, std::string_view value) {
    std::string out(1, '\0');
    for (const auto text : {name, value}) (out += static_cast<char>(text.size())) += text;
    return out;
  }
  static std::string preface() {
    return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(Settings, 0, 0, "");
  }
  static std::string headers(std::uint32_t stream, const char* method, char flags = 4) {
    return frame(Headers, flags, stream,
                 field(":method", "POST") + field(":scheme", "http") +
                     field(":path", method) +
                     field(":authority", "http://as.etcdctl.3.4:2379") +
                     field("content-type", "application/grpc"));
  }
  static std::string call(std::uint32_t stream, const char* method,
                          std::string_view message = "") {
    return headers(stream, method) + frame(Data, 1, stream, framed(message));
  }
  // Allows the server to send more bytes on the stream, or on the connection if it is 0.
  static std::string window(std::uint32_t stream, std::uint32_t bytes) {
    return frame(Window, 0, stream, frame(Data, 0, bytes, "").substr(5));
  }

  bool send(std::string_view bytes) const {
    return ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL) > 0;
  }
  // Returns all bytes received until `words` arrives or the server closes the connection.
  std::string readUntil(std::string_view words = "nobody says this") const {
    std::string all;
    std::array<char, 65'536> part;
    for (ssize_t size = 1; size > 0 && all.find(words) == std::string::npos;) {
      size = ::recv(socket.get(), part.data(), part.size(), 0);
      if (size > 0) all.append(part.data(), static_cast<std::size_t>(size));
    }
    return all;
  }

  const Descriptor socket;
};

}  // namespace grpc::test
