// Tested by grpc/withdrawal_test.cpp.
#include "raftnet/client_socket.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <utility>

#include "raftnet/http_server.hpp"

namespace raftnet {
namespace {

// poll() also reports POLLHUP and POLLERR, whatever `events` contains.
bool hasPollEvent(int socket, short events) {
  pollfd one{.fd = socket, .events = events, .revents = 0};
  return ::poll(&one, 1, 0) > 0;
}

// A Unix socket records no times, but it distinguishes a close from a half-close.
csp::Duration ageOfLastInput(int socket) {
  if (socket < 0) return kMinAbandonedAge;
  tcp_info info{};
  socklen_t size = sizeof(info);
  const bool isTcp = ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0;
  const bool isGone = isTcp ? info.tcpi_state == TCP_CLOSE : hasPollEvent(socket, 0);
  if (isGone) return kMinAbandonedAge;
  return std::chrono::milliseconds(info.tcpi_last_data_recv);
}

// The kernel's timestamps come from the wall clock, which may have been set back since.
csp::Duration ageOfTimestamp(const cmsghdr* header) {
  if (header == nullptr || header->cmsg_type != SCM_TIMESTAMP) return {};
  timeval stamp{};
  std::memcpy(&stamp, CMSG_DATA(header), sizeof(stamp));
  const csp::Duration age = std::chrono::system_clock::now().time_since_epoch() -
                            std::chrono::seconds(stamp.tv_sec) -
                            std::chrono::microseconds(stamp.tv_usec);
  return std::max(age, csp::Duration::zero());
}

}  // namespace

ssize_t receiveTimed(int socket, std::span<char> buffer, int flags,
                     csp::TimePoint& arrival) {
  iovec data{.iov_base = buffer.data(), .iov_len = buffer.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(timeval))> control{};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  const ssize_t size = ::recvmsg(socket, &message, flags | MSG_DONTWAIT);
  const csp::Duration age = ageOfTimestamp(size > 0 ? CMSG_FIRSTHDR(&message) : nullptr);
  arrival = csp::Clock::now() - age;
  return size;
}

void ClientSocket::noteArrival(csp::TimePoint time) {
  const csp::MutexLock locked(lock_);
  arrival_ = std::min(arrival_, time);
}

void ClientSocket::noteUnreadInput() {
  const csp::MutexLock locked(lock_);
  std::array<char, 1> byte{};
  csp::TimePoint time;
  if (receiveTimed(socket_, byte, MSG_PEEK, time) > 0)
    arrival_ = std::min(arrival_, time);
}

void ClientSocket::noteLastInput() {
  const csp::MutexLock locked(lock_);
  const csp::Duration age = ageOfLastInput(socket_);
  arrival_ = std::min(arrival_, csp::Clock::now() - age);
}

csp::Duration ClientSocket::takeAge() {
  const csp::MutexLock locked(lock_);
  const csp::TimePoint now = csp::Clock::now();
  return now - std::min(now, std::exchange(arrival_, csp::TimePoint::max()));
}

bool ClientSocket::hasHungUp() const {
  const csp::MutexLock locked(lock_);
  return socket_ < 0 || hasPollEvent(socket_, POLLRDHUP);
}

void ClientSocket::detach() {
  const csp::MutexLock locked(lock_);
  socket_ = -1;
}

}  // namespace raftnet
