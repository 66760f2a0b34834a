// HTTP between members: the headers of every request, and clients and servers with TLS.
//
// The library is cpp-httplib, whose calls block their thread. Only this file includes its
// header.
//
// etcd: util.go and http.go in rafthttp, client/pkg/transport. Tested by
// rafthttp/handler_test.cpp and rafthttp/tls_test.cpp.
#pragma once

#define CPPHTTPLIB_OPENSSL_SUPPORT  ///< Matches Debian's build of the library.
#include <httplib.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "rafthttp/config.hpp"
#include "rafthttp/error.hpp"

namespace rafthttp {

/// A connection is closed if a read or a write makes no progress for this long.
inline constexpr std::chrono::seconds kConnTimeout{5};

/// A server stops reusing a connection that is this old, or has been idle for this long.
inline constexpr std::chrono::seconds kMaxConnectionAge{60};

#if STAGE >= JOIN_ETCD
/// etcd sends a GET with a body to this path, but the library reads no body for a GET. A
/// server from newServer() therefore passes such a request to its handler for POST.
inline constexpr const char* kHashPath = "/members/hashkv";

#endif
/// The host and the port of a URL.
struct Address {
  std::string host;
  int port = 0;
};

/// Parses `url`. Returns nothing unless it is http:// or https://, a host and a port.
std::optional<Address> addressOf(const std::string& url);

/// Returns the headers that identify the sender and the receiver of every peer request.
httplib::Headers headersOf(const Config& config, raft::NodeId peer);

/// Returns an error if `headers` name another cluster or an incompatible version.
Error checkClusterCompatibility(const Config& config, const httplib::Headers& headers);

/// Converts a response to an error, which is empty if the request succeeded.
Error errorOf(const httplib::Result& answer);

/// Sets the response's status, and its body to one line of text.
void answer(httplib::Response& response, int status, const std::string& text);

/// Reads a request's body. Returns nothing if the body is incomplete or longer than
/// `limit` bytes.
std::optional<std::string> bodyOf(const httplib::ContentReader& read, std::size_t limit);

/// Makes `server` discard the bodies of requests for unknown paths, which the library
/// would buffer without limit. Call this function after adding all other handlers.
void ignoreTheRest(httplib::Server& server);

/// Returns a client for `url`. For https://, the client presents the certificate in
/// `tls`.
std::unique_ptr<httplib::Client> newClient(const std::string& url, const TlsInfo& tls);

/// Prepares a client from newClient() for another request on the calling thread, by
/// restoring its timeouts and socket options and by discarding earlier TLS errors.
void resetClient(httplib::Client& client);

/// Returns a server for peers. If `tls` has a trusted CA, the server requires client
/// certificates. If the files cannot be loaded, the server's is_valid() returns false.
std::unique_ptr<httplib::Server> newServer(const TlsInfo& tls);

}  // namespace rafthttp
