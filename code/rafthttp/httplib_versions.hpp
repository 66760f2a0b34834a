// Hides the differences between cpp-httplib 0.11, 0.14, 0.18 and 0.26, the versions of
// Debian 12, Ubuntu 24.04, Debian 13 and Ubuntu 26.04.
//
// The library's version is a string, which the preprocessor cannot compare, so this file
// inspects the library's declarations instead.
//
// One difference remains. Since 0.14, a client repeats a request once if the server ends
// TLS cleanly instead of responding. KeepAliveServer never does so after it has handled
// a request.
//
// Tested by rafthttp/connection_reuse_test.cpp.
#pragma once

#include <cstddef>
#include <ctime>
#include <functional>
#include <utility>

#include "rafthttp/http.hpp"

namespace rafthttp {

/// The result of httplib::TaskQueue::enqueue: void in 0.11 and 0.14, and later a bool
/// that says whether the task was accepted.
using EnqueueResult = decltype(std::declval<httplib::TaskQueue&>().enqueue(nullptr));

/// An httplib::Stream whose subclasses override the same functions with every version.
class PortableStream : public httplib::Stream {
 public:
  // NOLINTBEGIN: each function overrides one of the library's only in some versions.
  /// Returns whether a write can succeed. Version 0.26 calls it wait_writable().
  virtual bool is_writable() const = 0;

 private:
  virtual bool wait_writable() const { return is_writable(); }
  virtual bool wait_readable() const { return true; }  // read() itself waits
  virtual std::time_t duration() const { return 0; }   // only clients use it
  // NOLINTEND
};

/// A `Base`, which is httplib::Server or httplib::SSLServer, with processRequest().
template <class Base>
class PortableServer : public Base {
 public:
  using Base::Base;

 protected:
  /// Calls process_request, which in 0.18 and 0.26 also takes the connection's addresses.
  bool processRequest(httplib::Stream& stream, bool isLast, bool& wasLast,
                      const std::function<void(httplib::Request&)>& onHeaders) {
    if constexpr (arityOf(&PortableServer::process_request) == 4) {
      return this->process_request(stream, isLast, wasLast, onHeaders);
    } else {
      Address remote;
      Address local;
      stream.get_remote_ip_and_port(remote.host, remote.port);
      stream.get_local_ip_and_port(local.host, local.port);
      return this->process_request(stream, remote.host, remote.port, local.host,
                                   local.port, isLast, wasLast, onHeaders);
    }
  }

 private:
  template <class... Parameters>
  static constexpr std::size_t arityOf(bool (httplib::Server::*)(Parameters...)) {
    return sizeof...(Parameters);
  }
};

/// Leaves the body of `request` unread unless its method can have a handler that limits
/// the body. Versions 0.18 and 0.26 would buffer the body of a GET without limit.
inline void ignoreUnexpectedBody(httplib::Request& request) {
  for (const char* method : {"POST", "PUT", "PATCH", "DELETE"}) {
    if (request.method == method) return;
  }
  request.headers.erase("Content-Length");
  request.headers.erase("Transfer-Encoding");
}

/// Makes `client` close its TLS connections without the alert close_notify. Versions 0.18
/// and 0.26 would wait for the peer's own alert, which a hung peer never sends. A request
/// states its length, so the peer still detects a truncated one.
inline void closeWithoutWaiting(httplib::Client& client) {
  if (SSL_CTX* context = client.ssl_context()) SSL_CTX_set_quiet_shutdown(context, 1);
}

}  // namespace rafthttp
