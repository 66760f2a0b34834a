// Chunks: a chunked HTTP/1.1 response that lasts as long as its client stays connected.
//
// The HTTP library does not monitor a connection while its response is pending, so it
// would never detect a disconnect. Chunks therefore writes directly to the socket.
//
// Tested by etcdserver/leases_test.cpp.
#pragma once

#include <poll.h>
#include <sys/socket.h>

#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "grpc/socket.hpp"
#include "raft/util.hpp"

namespace etcdserver {

/// A streaming HTTP/1.1 response. Only one thread may use it at a time.
class Chunks {
 public:
  explicit Chunks(int socket) : socket_(::dup(socket)) {}

  /// Sends `line` as one chunk without blocking. The first call also sends the headers.
  void write(std::string_view line) {
    if (!std::exchange(hasBegun_, true)) {
      socket_.out =
          "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
          "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n";
    }
    socket_.out += base::text(raft::hex(line.size()), "\r\n", line, "\r\n");
    flush();
  }

  /// Sends the final chunk and shuts down the sending side. Bytes that the socket does
  /// not accept at once are lost, and the client then sees a truncated response.
  void end() {
    write({});
    socket_.endWriting();
  }

  /// Returns whether the response has started, which rules out any other response.
  bool hasBegun() const { return hasBegun_; }

  /// Writes pending bytes, and returns whether all of them were written.
  bool flush() { return socket_.flush() && socket_.out.empty(); }

  /// Returns whether the client has disconnected.
  bool isOver() {
    flush();
    pollfd one{.fd = socket_.fd(), .events = POLLRDHUP, .revents = 0};
    return ::poll(&one, 1, 0) > 0 || socket_.fd() < 0;
  }

 private:
  grpc::Socket socket_;
  bool hasBegun_ = false;
};

}  // namespace etcdserver
