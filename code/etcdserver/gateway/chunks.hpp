// Chunks: a streamed HTTP response that lasts as long as its client stays connected.
//
// The HTTP library does not monitor a connection while its response is pending, so it
// would never detect a disconnect. Chunks therefore writes directly to the socket.
//
// Tested by etcdserver/services/leases_test.cpp and
// etcdserver/gateway/json_stream_test.cpp.
#pragma once

#include <poll.h>
#include <sys/socket.h>

#include <string>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "grpc/socket.hpp"
#include "raft/util.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// Returns whether the peer of `socket` has closed its sending side or the connection.
inline bool hasHungUp(const grpc::Socket& socket) {
  pollfd one{.fd = socket.fd(), .events = POLLRDHUP, .revents = 0};
  return ::poll(&one, 1, 0) > 0 || socket.fd() < 0;
}

/// Writes the last bytes without blocking, and shuts down the sending side. The kernel's
/// buffer is doubled first, so that a short ending fits even if the buffer was full.
inline void finishWriting(grpc::Socket& socket) {
  int bytes = 0;  // Linux doubles the value that is set
  socklen_t size = sizeof(bytes);
  if (::getsockopt(socket.fd(), SOL_SOCKET, SO_SNDBUF, &bytes, &size) == 0) {
    ::setsockopt(socket.fd(), SOL_SOCKET, SO_SNDBUF, &bytes, size);
  }
  socket.flush();
  socket.endWriting();
}

/// A streaming HTTP response. Only one thread may use it at a time.
class Chunks {
 public:
  /// The caller owns `socket`, which must be open whenever it writes or polls.
  /// Without `isChunked`, which HTTP/1.0 lacks, the response ends with the connection.
  explicit Chunks(int socket, raftnet::HttpHeaders headers = {}, bool isChunked = true)
      : socket_(socket), headers_(std::move(headers)), isChunked_(isChunked) {}
  Chunks(Chunks&&) = default;
  ~Chunks() { socket_.release(); }

  /// Sends `line` as one chunk without blocking. The first call also sends the headers.
  void write(std::string_view line) {
    if (!std::exchange(hasBegun_, true)) begin();
    if (isChunked_) socket_.out += raft::hex(line.size()) + "\r\n";
    socket_.out += line;
    if (isChunked_) socket_.out += "\r\n";
    flush();
  }

  /// Sends the final chunk and shuts down the sending side. Bytes that the socket does
  /// not accept at once are lost, and the client then sees a truncated response.
  void end() {
    write({});
    finishWriting(socket_);
  }

  /// Returns whether the response has started, which rules out any other response.
  bool hasBegun() const { return hasBegun_; }

  /// Writes pending bytes, and returns whether all of them were written.
  bool flush() { return socket_.flush() && socket_.out.empty(); }

  /// Blocks until all pending bytes are written. Returns false if the client has
  /// disconnected, which the gRPC server forces on a client that stops reading.
  bool drain() {
    while (!isOver()) {
      if (socket_.out.empty()) return true;
      pollfd one{.fd = socket_.fd(), .events = POLLOUT | POLLRDHUP, .revents = 0};
      ::poll(&one, 1, -1);
    }
    return false;
  }

  /// Returns whether the client has disconnected.
  bool isOver() { return !socket_.flush() || hasHungUp(socket_); }

 private:
  void begin() {
    socket_.out = isChunked_ ? "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n"
                             : "HTTP/1.0 200 OK\r\n";
    for (const auto& [name, value] : headers_) {
      socket_.out += base::text(name, ": ", value, "\r\n");
    }
    socket_.out += "Content-Type: application/json\r\nConnection: close\r\n\r\n";
  }

  grpc::Socket socket_;
  const raftnet::HttpHeaders headers_;
  const bool isChunked_;
  bool hasBegun_ = false;
};

}  // namespace etcdserver
