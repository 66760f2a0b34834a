// WebSocket: the server's side of a connection that a client has upgraded from HTTP/1.1.
//
// Like Chunks, it uses the socket of a request that the HTTP server has suspended, so the
// connection still counts against that server's limits. The library wslay parses frames
// and answers pings.
//
// The protocol is RFC 6455. Tested by etcdserver/gateway/json_stream_test.cpp.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "grpc/socket.hpp"
#include "raftnet/http_server.hpp"

struct wslay_event_context;

namespace etcdserver {

/// A client that sends a larger message is disconnected with the close code 1009.
inline constexpr std::size_t kMaxWebSocketMessageBytes = 64U << 10U;

/// Returns whether the client wants to upgrade its connection to WebSocket.
bool asksForWebSocket(const raftnet::HttpCall& call);

/// Returns the HTTP response that accepts the upgrade, or nullopt if the request for it
/// is invalid.
std::optional<std::string> webSocketHandshake(const raftnet::HttpCall& call);

/// One upgraded connection. No function blocks, and only one thread may use it at a time.
class WebSocket {
 public:
  /// Sends `handshake` before any message. The caller owns `socket`, which must be open
  /// whenever it calls a function other than the destructor.
  WebSocket(int socket, std::string handshake);
  ~WebSocket() { socket_.release(); }
  WebSocket(const WebSocket&) = delete;

  /// Returns the complete messages that have arrived, each followed by a newline. It
  /// reads nothing while output is pending, so unread pongs cannot accumulate.
  std::string read();

  void write(std::string_view text);  ///< Sends one text message.

  /// Writes pending bytes, and returns whether all of them were written.
  bool flush();

  /// Sends the close frame and shuts down the sending side.
  void close();

  /// Returns whether the client has closed the connection or violated the protocol.
  bool isOver() const;

 private:
  struct Callbacks;

  grpc::Socket socket_;
  std::string_view input_;  // the bytes that wslay has yet to parse
  std::string messages_;
  bool hasFailed_ = false;
  std::unique_ptr<wslay_event_context, void (*)(wslay_event_context*)> library_;
};

}  // namespace etcdserver
