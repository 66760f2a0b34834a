// Carries Raft's messages between the members, as UDP datagrams on 127.0.0.1. UDP may
// lose a message, which Raft tolerates.
#pragma once

#include <arpa/inet.h>
#include <sys/socket.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "raftpb/codec.hpp"

namespace driver {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// Without a delay, one campaign would be over before a second one could begin.
constexpr auto kMessageDelay = 50ms;
constexpr std::size_t kMaxDatagramBytes = 65'000;

inline sockaddr_in loopback(int port) {
  return {AF_INET, htons(static_cast<std::uint16_t>(port)), {htonl(INADDR_LOOPBACK)}, {}};
}

/// Returns a non-blocking socket that only programs on this machine can reach.
inline int bindLoopback(int type, int port) {
  const int fd = socket(AF_INET, type | SOCK_NONBLOCK, 0);
  const int reuse = type == SOCK_STREAM;  // lets a restarted member listen at once
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse);
  const sockaddr_in address = loopback(port);
  if (bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    std::perror("cannot use the port; choose another with --client-port");
    std::exit(1);
  }
  return fd;
}

class Network {
 public:
  Network(raftpb::NodeId id, std::vector<int> ports)
      : ports_(std::move(ports)), fd_(bindLoopback(SOCK_DGRAM, ports_.at(id - 1))) {}

  /// Queues a message for `deliver`.
  void send(const raftpb::Message& m) {
    RAFT_CHECK(m.to >= 1 && m.to <= ports_.size(), "a message is addressed to a member");
    delayed_.emplace_back(Clock::now() + kMessageDelay, m);
  }

  /// Transmits the messages whose delay has passed.
  void deliver() {
    while (!delayed_.empty() && delayed_.front().first <= Clock::now()) {
      const raftpb::Message& m = delayed_.front().second;
      const std::string bytes = raftpb::marshal(m);
      const sockaddr_in to = loopback(ports_[m.to - 1]);
      sendto(fd_, bytes.data(), bytes.size(), 0, reinterpret_cast<const sockaddr*>(&to),
             sizeof to);
      delayed_.pop_front();
    }
  }

  /// Returns the next message that has arrived, without waiting.
  std::optional<raftpb::Message> receive() const {
    char bytes[kMaxDatagramBytes];
    const ssize_t size = recv(fd_, bytes, sizeof bytes, 0);
    raftpb::Message m;
    if (size <= 0 || raftpb::unmarshal({bytes, bytes + size}, m)) return std::nullopt;
    return m;
  }

 private:
  std::vector<int> ports_;
  int fd_;
  std::deque<std::pair<Clock::time_point, raftpb::Message>> delayed_;
};

}  // namespace driver
