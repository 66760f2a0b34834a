// Connection: one client's socket, and the protocol that its first bytes select.
//
//                      ┌─ "PRI * HTTP/2.0" ──> Session: gRPC and other requests
//   socket ──> TLS? ───┤
//                      └─ anything else ─────> a socket pair to the HTTP/1.1 server
//
// For HTTP/1.1, one side is not read until the other side has accepted the previous read.
// An HTTP/2 connection is also read while its output is blocked, so that keep-alives and
// small requests arrive during a large response.
//
// etcd sorts its connections in the same way, with the library cmux. Tested by
// grpc/server_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "grpc/session.hpp"
#include "grpc/socket.hpp"
#include "grpc/tls.hpp"

namespace grpc {

/// The functions that serve clients. They run on the server's thread.
struct Handlers {
  Handle call;                    ///< Receives each gRPC call.
  std::function<void(int)> http;  ///< Takes ownership of a socket with HTTP/1.1.

  /// Closes idle HTTP/1.1 connections. The server calls it when new clients are waiting.
  std::function<void()> closeIdleHttp = [] {};

  /// Learns whether a socket's client uses TLS, just before `http` receives the socket.
  std::function<void(int socket, bool hasTls)> describeHttp = [](int, bool) {};

  /// Whether a port with TLS also serves clients that start no TLS handshake.
  bool allowsPlainText = false;

  /// Receives each HTTP/2 request that is not gRPC, and must check HttpCall::rejection().
  /// If it is empty, such requests get status 415, and TLS prefers HTTP/1.1.
  raftnet::HttpServer::Handle http2 = {};

  /// Learns whose bytes a socket relays, just before `http` receives the socket: see
  /// raftnet::HttpServer::setClient().
  std::function<void(int socket, std::shared_ptr<raftnet::ClientSocket>)> setHttpClient =
      [](int, const auto&) {};
};

/// One client's connection, which only the server's thread uses. If read(), write() or
/// expire() returns false, the server destroys the connection.
class Connection {
 public:
  /// `tls` is null for plain text. `tls` and `handlers` must outlive the connection.
  Connection(int socket, const TlsContext* tls, std::shared_ptr<Account> account,
             std::shared_ptr<Mailbox> mailbox, const Handlers& handlers);
  ~Connection();

  /// Processes the bytes that have arrived from the client or from the HTTP/1.1 server.
  bool read();

  /// Writes what the sockets accept, and registers the events that `epoll` must report.
  bool write(int epoll);

  /// Queues a call's response for sending.
  void deliver(Letter letter);

  /// Enforces the deadlines of calls and Limits::patience.
  bool expire(csp::TimePoint now);

  /// Returns the bytes that closing the connection would free, if its client has unread
  /// responses and has read nothing for Limits::stall. Otherwise it returns 0.
  std::size_t stalls(csp::TimePoint now) const;

  /// Returns the time from which the connection may be closed to admit a new connection.
  /// The result is based on the last call of expire().
  csp::TimePoint evictableAt() const;

  /// Announces the end of an idle connection, which the caller then destroys. Returns
  /// false and does nothing if input has arrived in the meantime.
  bool evict(int epoll);

  /// Starts or continues a graceful close: see grpc/drain.cpp. Returns false if the
  /// server must destroy the connection.
  bool drain(csp::TimePoint now);

 private:
  bool take(std::string_view plain);
  bool choose(std::string_view plain);
  void send(std::string_view plain);
  void end();
  bool mayRead() const;
  bool linger(int epoll);

  Socket client_;
  std::optional<Tls> tls_;
  const std::shared_ptr<Account> account_;
  const std::shared_ptr<Mailbox> mailbox_;
  const Handlers& handlers_;
  std::string first_;  // the first bytes, until they identify the protocol
  std::optional<Session> session_;
  std::optional<Socket> http_;
  std::shared_ptr<raftnet::ClientSocket> httpClient_;  // set together with http_
  csp::TimePoint arrival_ = {};  // when the HTTP/1.1 input reached the machine
  bool hasSaidAll_ = false;      // the client has closed its side
  bool isEnding_ = false;        // close once the pending output is written
  std::uint64_t written_ = 0;
  csp::TimePoint moved_ = csp::Clock::now();  // when the client last read or was idle
  csp::TimePoint usedAt_ = moved_;            // when the client last had a call
  bool hasReceived_ = false;
  std::optional<csp::TimePoint> drainStepEnd_;  // set by the first drain()
  bool isLingering_ = false;                    // only the client's close is missing
};

}  // namespace grpc
