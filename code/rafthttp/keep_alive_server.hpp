// KeepAliveServer: an HTTP server whose connections carry one request after another.
//
// The library's own loop would parse the unread body of a rejected request as the next
// request, and would wait for idle connections when the server stops. This class replaces
// that loop, and the library still parses and routes each request.
//
// Invariants:
// - A connection is reused only if the previous request was read exactly to its end.
// - Idle connections occupy only a small share of the server's threads.
//
// etcd: Go's net/http does the same. Tested by rafthttp/connection_reuse_test.cpp.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <type_traits>

#include "csp/machine.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/httplib_versions.hpp"

namespace rafthttp {

/// Serves the connections of one server. Each connection's thread calls serve().
class ConnectionLoop {
 public:
  /// What the loop needs from its server.
  struct Owner {
    SSL_CTX* tls;                            ///< Null for a server without TLS.
    const std::atomic<socket_t>& listening;  ///< INVALID_SOCKET once the server stops.

    /// A connection is closed when it has been idle for this long, or after the first
    /// request that arrives when the connection is this old.
    std::chrono::seconds maxAge;

    /// Handles one request, as httplib::Server::process_request does.
    std::function<bool(httplib::Stream& stream, bool isLast, bool& wasLast,
                       const std::function<void(httplib::Request&)>& onHeaders)>
        process;
  };

  /// Handles the requests that arrive on `socket`, and then closes the socket.
  void serve(socket_t socket, const Owner& owner);

  /// Returns how many connections of one server may wait for a further request.
  static std::size_t maxIdleConnections();

  /// Returns the socket that the calling thread serves, or -1.
  static socket_t currentSocket();

 private:
  csp::Atomic<std::size_t> idle_ = 0;
};

/// A `Base`, which is httplib::Server or httplib::SSLServer, that uses a ConnectionLoop.
/// set_keep_alive_timeout() sets ConnectionLoop::Owner::maxAge.
template <class Base>
class KeepAliveServer : public PortableServer<Base> {
 public:
  using PortableServer<Base>::PortableServer;

 private:
  bool process_and_close_socket(socket_t socket) override {
    SSL_CTX* tls = nullptr;
    if constexpr (std::is_same_v<Base, httplib::SSLServer>) tls = this->ssl_context();
    const auto process = [this](httplib::Stream& stream, bool isLast, bool& wasLast,
                                const auto& onHeaders) {
      return this->processRequest(stream, isLast, wasLast, onHeaders);
    };
    const std::chrono::seconds maxAge(this->keep_alive_timeout_sec_);
    loop_.serve(socket, {tls, this->svr_sock_, maxAge, process});
    return true;
  }

  ConnectionLoop loop_;
};

}  // namespace rafthttp
