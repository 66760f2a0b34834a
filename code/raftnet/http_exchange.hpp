// Exchange: the state of one HTTP request, which the server and its HttpCall share.
//
// The I/O thread owns an Exchange, except that it suspends the connection and leaves the
// Exchange to the HttpCall until the call is answered.
//
// Tested by raftnet/http_server_test.cpp.
#pragma once

#include <microhttpd.h>

#include <cstddef>
#if STAGE >= API
#include <map>
#endif
#include <memory>
#include <optional>
#include <string>

#if STAGE >= API
#include "raftnet/client_socket.hpp"
#include "raftnet/http2_stream.hpp"
#endif
#include "raftnet/http_loop.hpp"
#include "raftnet/http_server.hpp"

namespace raftnet {

/// A request and its response, from the first header to the last byte sent.
struct Exchange {
  MHD_Connection* connection;
  HttpRequest request;
  std::size_t length = 0;  ///< The length of the body, including discarded bytes.
  std::optional<HttpResponse> response = {};  ///< Empty until there is a response.
  bool isCall = false;                        ///< The request was passed to the handler.
  std::size_t bufferedBytes = 0;  ///< Its share of the limit on buffered bodies.
  bool isHttp10 = false;          ///< The client speaks HTTP/1.0.
  HttpHeaders headers = {};       ///< The response's headers other than Content-Type.
#if STAGE >= API
  /// Replaces `connection` over HTTP/2, where the HttpCall owns the Exchange.
  std::unique_ptr<Http2Stream> stream = {};
#endif
  HttpLoop* loop = nullptr;  ///< The loop that serves `connection`.
};

#if STAGE >= API
/// The clients of a server's connections, by socket. It gives each HTTP/1 request its
/// `timeToRead` and `hasHungUp`. Any thread may call its functions.
class ClientTable {
 public:
  /// Makes `client` the client of `socket`, in place of the socket's own peer.
  void set(int socket, std::shared_ptr<ClientSocket> client);

  /// Removes a connection that is being closed.
  void remove(int socket);

  /// The library's callback for the first line of a request. `self` is the table.
  static void* onRequestLine(void* self, const char* target, MHD_Connection* connection);

  /// Must be called before `exchange` receives the next `bytes` of its body, and with 0
  /// when the body is complete, even if the request is rejected.
  void onBody(Exchange& exchange, std::size_t bytes);

 private:
  std::shared_ptr<ClientSocket> clientOf(MHD_Connection* connection);

  csp::AnnotatedMutex lock_;
  std::map<int, std::shared_ptr<ClientSocket>> clients_ RAFT_GUARDED_BY(lock_);
};

#endif
/// Returns a request without parameters or a body. `path` is percent-encoded.
HttpRequest newRequest(std::string method, std::string path);

/// Adds a query parameter to `request`. `value` is percent-encoded.
void addParameter(HttpRequest& request, std::string name, std::string value);

/// Returns the call for an exchange whose request has just become complete.
HttpCall startCall(Exchange& exchange);

int socketOf(MHD_Connection* connection);  ///< Returns the socket of `connection`.

/// Passes the response of `exchange` to the library. Only the I/O thread may call it.
MHD_Result sendResponse(const Exchange& exchange);

}  // namespace raftnet
