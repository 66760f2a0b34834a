// The system calls behind Socket. Tested by grpc/server_test.cpp.
#include "grpc/socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

#include "raftnet/client_socket.hpp"

namespace grpc {
namespace {

thread_local std::array<char, 1U << 16U> readBuffer;

std::optional<std::string_view> resultOfRead(ssize_t size) {
  if (size > 0) {
    return std::string_view(readBuffer.data(), static_cast<std::size_t>(size));
  }
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return std::string_view();
  return std::nullopt;
}

}  // namespace

std::optional<std::string_view> Socket::read() {
  return resultOfRead(::recv(fd(), readBuffer.data(), readBuffer.size(), MSG_DONTWAIT));
}

std::optional<std::string_view> Socket::readTimed(csp::TimePoint& arrival) {
  return resultOfRead(raftnet::receiveTimed(fd(), readBuffer, 0, arrival));
}

bool Socket::flush() {
  if (out.empty()) return true;
  const ssize_t size = ::send(fd(), out.data(), out.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (size < 0) return errno == EAGAIN || errno == EINTR;
  out.erase(0, static_cast<std::size_t>(size));
  written += static_cast<std::size_t>(size);
  return true;
}

void Socket::endWriting() {
  ::shutdown(fd(), SHUT_WR);
}

// A socket without events is removed, because epoll would report its hang-up endlessly.
void Socket::watch(int epoll, std::uint64_t name, bool reads) {
  const std::uint32_t events = (reads ? EPOLLIN : 0U) | (out.empty() ? 0U : EPOLLOUT);
  if (events == events_) return;
  const int what = events == 0    ? EPOLL_CTL_DEL
                   : events_ == 0 ? EPOLL_CTL_ADD
                                  : EPOLL_CTL_MOD;
  epoll_event event{.events = events_ = events, .data = {.u64 = name}};
  ::epoll_ctl(epoll, what, fd(), &event);
}

}  // namespace grpc
