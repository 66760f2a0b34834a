// Socket: a non-blocking socket with an output buffer.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "csp/timer.hpp"

namespace grpc {

/// Owns a file descriptor and closes it on destruction.
class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }

  /// Returns the descriptor, which is negative if opening the file failed.
  int get() const { return fd_; }

  /// Gives up the descriptor without closing it.
  void release() { fd_ = -1; }

 private:
  int fd_;
};

/// A non-blocking socket and the bytes that are waiting to be written to it.
class Socket {
 public:
  explicit Socket(int fd) : fd_(fd) {}

  /// Returns the available bytes, which may be empty, or nullopt at the end of the stream
  /// or after an error. The view is valid until this thread's next read of any socket.
  std::optional<std::string_view> read();

  /// Like read(), and sets `arrival` to the time at which the bytes reached the machine.
  std::optional<std::string_view> readTimed(csp::TimePoint& arrival);

  /// Writes as much of `out` as the kernel accepts. Returns false if the connection
  /// failed.
  bool flush();

  void endWriting();  ///< Shuts down the sending side, so the peer reads end-of-file.

  /// Registers the socket with `epoll` under the ID `name`: for writing if `out` is not
  /// empty, and for reading if `reads` is true.
  void watch(int epoll, std::uint64_t name, bool reads);

  int fd() const { return fd_.get(); }  ///< Returns the file descriptor.
  void release() { fd_.release(); }     ///< Gives up the descriptor without closing it.

  std::string out;            ///< The bytes that are waiting to be written.
  std::uint64_t written = 0;  ///< The total number of bytes written.

 private:
  Descriptor fd_;
  std::uint32_t events_ = 0;  // the events that are registered with epoll
};

}  // namespace grpc
