// An HTTP/1.1 server that handles all its connections on one I/O thread.
//
// Most requests wait milliseconds for Raft, so a thread for each client would spend its
// time on context switches. Instead, the I/O thread passes each request to a handler as
// an HttpCall, and a worker thread responds later.
//
// The library is GNU libmicrohttpd. Tested by kv/api_test.cpp.
#pragma once

#if STAGE >= API
#include <chrono>
#endif
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "csp/timer.hpp"
#include "rafthttp/config.hpp"

namespace raftnet {

/// A server with this many connections closes the idle ones; further clients wait.
inline constexpr unsigned kMaxConnections = 2000;

/// The default limit on a request's body, which is etcd's: 1.5 MiB.
inline constexpr std::size_t kMaxRequestBytes = 3U << 19U;

#if STAGE >= API
/// An HTTP/1 client may close its sending side and still wait for the response, which the
/// server cannot tell from a disconnect. A request that could be served promptly
/// therefore counts as abandoned only this long after its first byte reached the machine.
inline constexpr std::chrono::seconds kMinAbandonedAge{1};

#endif
/// A request that has been received completely.
struct HttpRequest {
  std::string method;
  std::string path;                          ///< The path, with percent-encoding removed.
  std::map<std::string, std::string> query;  ///< The query parameters.
  std::string body;
  csp::TimePoint came = {};  ///< When the server read the last byte.
  /// All query parameters in order. `query` has only the first one of each name.
  std::vector<std::pair<std::string, std::string>> parameters = {};
#if STAGE >= LEASE
  bool needsLeader = false;  ///< Set by the header Grpc-Metadata-Hasleader.
#endif
#if STAGE >= API
  /// Returns whether the client has closed the connection, its sending side or the HTTP/2
  /// stream. It does not block, and may be called until the request is answered.
  std::function<bool()> hasHungUp = [] { return false; };
  /// How long before `came` an HTTP/1 request's first byte reached the machine, as far as
  /// that is known. This time does not count against the request's timeout.
  csp::Duration timeToRead = {};

  /// Returns whether the request has the age kMinAbandonedAge and its client has hung up.
  bool isOver() const {
    return csp::Clock::now() - came + timeToRead >= kMinAbandonedAge && hasHungUp();
  }
#endif
};

/// A response; `type` is its Content-Type.
struct HttpResponse {
  int status = 200;
  std::string body = {};
  const char* type = "text/plain";
#if STAGE >= API
  std::shared_ptr<void> held = {};  ///< Released when the body has been sent.
#endif
};

/// The names and values of HTTP headers.
using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

struct Exchange;
#if STAGE >= API
class ClientSocket;
class Http2Stream;
#endif

/// The obligation to respond to one request. It can be moved to any thread. If it is
/// destroyed without a response, the client gets status 503.
class HttpCall {
 public:
  explicit HttpCall(Exchange* exchange = nullptr) : exchange_(exchange) {}
  ~HttpCall() { answer({.status = 503, .body = "the member is not serving requests\n"}); }
  HttpCall(HttpCall&& other) noexcept
      : exchange_(std::exchange(other.exchange_, nullptr)) {}
  HttpCall& operator=(HttpCall&& other) noexcept {
    std::swap(exchange_, other.exchange_);
    return *this;
  }

  /// Returns the request, which is valid until answer() is called.
  HttpRequest& request() const;
  /// Returns the length of the request's path and body, in bytes.
  std::size_t size() const;
#if STAGE >= API
  /// Returns the connection's socket, which the server does not use until answer(), or -1
  /// over HTTP/2.
  int socket() const;
  /// Returns the request's stream until answer(), or null if the client speaks HTTP/1.
  Http2Stream* http2Stream() const;
  /// Returns the value of a request header, or an empty string if there is none. The
  /// value is valid until answer() is called.
  std::string_view header(const char* name) const;
  /// Returns whether the client speaks HTTP/1.0, which has no chunked responses.
  bool isHttp10() const;
  /// Returns the additional headers of the response. Add to them before answer().
  HttpHeaders& responseHeaders() const;
  /// Returns the server's own response if it has discarded the request's body: see
  /// HttpServer::passRejections().
  std::optional<HttpResponse> rejection() const;
#endif

  /// Sends `response`. Later calls do nothing.
  void answer(HttpResponse response);

 private:
  Exchange* exchange_;
};

/// Serves requests from its creation until its destruction.
class HttpServer {
 public:
  /// Receives each request on the I/O thread, so it must not block.
  using Handle = std::function<void(HttpCall)>;

  /// Listens at `url`; port 0 selects a free port. Fails with address_in_use if the port
  /// is taken. An https:// URL needs `tls`: see raftnet/certificates.hpp.
  static base::Result<std::unique_ptr<HttpServer>> open(
      const std::string& url, Handle handle, const rafthttp::TlsInfo& tls = {});

#if STAGE >= API
  /// Creates a server that gets its connections from adopt(), and accepts request bodies
  /// of at most `mostBytes`.
  static base::Result<std::unique_ptr<HttpServer>> withoutPort(Handle handle,
                                                               std::size_t mostBytes);
  /// Like withoutPort() above, but `maxConnections` replaces the default limit.
  static base::Result<std::unique_ptr<HttpServer>> withoutPort(
      Handle handle, std::size_t mostBytes, std::size_t maxConnections);
  /// Takes ownership of a connected socket and serves it. Any thread may call it.
  void adopt(int socket);
  /// Declares that `socket`, which adopt() receives next, relays the bytes of `client`.
  /// Arrival times and hang-ups then come from `client`. Any thread may call it.
  void setClient(int socket, std::shared_ptr<ClientSocket> client);

  /// Makes the handler also receive the requests whose body was discarded because of its
  /// size or for lack of memory. The handler must then check HttpCall::rejection().
  void passRejections();

  /// Closes the connections that are idle, as a full server does. Any thread may call it.
  void closeIdle();

  /// Returns the limit on connections. The default is kMaxConnections, or fewer if the
  /// limit on open files requires it.
  std::size_t maxConnections() const;

#endif
  ~HttpServer();  ///< Waits for the responses that are in flight.

  /// Makes each further response close its connection. Any thread may call it.
  void drain();

  int port() const;  ///< Returns the port that the server listens on.

 private:
  struct Daemon;
  explicit HttpServer(std::unique_ptr<Daemon> daemon);

  std::unique_ptr<Daemon> daemon_;
};

}  // namespace raftnet
