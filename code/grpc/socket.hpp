// Socket: one end of a connection that never makes its thread wait.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace grpc {

/// An open file of any kind, which is closed with this object.
class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }

  int get() const { return fd_; }  ///< negative: it could not be opened

 private:
  int fd_;
};

/// With what waits to be written.
class Socket {
 public:
  explicit Socket(int fd) : fd_(fd) {}

  /// What has come, perhaps nothing, until this thread reads again. None: that was all.
  std::optional<std::string_view> read();

  /// Writes as much of `out` as the system takes. False: nobody reads any more.
  bool flush();

  void endWriting();  ///< the other side reads to its end

  /// Has `epoll` tell `name` when there is room for what waits; and when something has
  /// come, if `reads`.
  void watch(int epoll, std::uint64_t name, bool reads);

  int fd() const { return fd_.get(); }  ///< for whoever waits otherwise

  std::string out;            ///< waits to be written
  std::uint64_t written = 0;  ///< bytes, since it was opened

 private:
  Descriptor fd_;
  std::uint32_t events_ = 0;  // that epoll tells
};

}  // namespace grpc
