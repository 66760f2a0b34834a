// Chunks: an answer of HTTP/1.1 that goes on for as long as its client listens.
//
// The library for HTTP doesn't look at a connection whose answer it waits for, so it
// would never notice that the client has gone. These are written past it.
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

/// For one thread at a time.
class Chunks {
 public:
  explicit Chunks(int socket) : socket_(::dup(socket)) {}

  /// One line more. It does not wait.
  void write(std::string_view line) {
    if (!std::exchange(hasBegun_, true)) {
      socket_.out =
          "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"
          "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n";
    }
    socket_.out += base::text(raft::hex(line.size()), "\r\n", line, "\r\n");
    flush();
  }

  /// What still waits then is lost, and the client sees that the end is missing.
  void end() {
    write({});
    socket_.endWriting();
  }

  bool hasBegun() const { return hasBegun_; }  ///< is it too late for another answer?

  /// Writes what waits. Was that all?
  bool flush() { return socket_.flush() && socket_.out.empty(); }

  /// Has the client hung up?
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
