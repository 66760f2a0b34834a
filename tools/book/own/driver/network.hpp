// Carries Raft's messages between the members, as UDP datagrams on 127.0.0.1. UDP may
// lose a message, which Raft tolerates.
#pragma once

#include <arpa/inet.h>
#include <sys/socket.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "events.hpp"
#include "raftpb/codec.hpp"

namespace driver {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// Without a delay, one campaign would be over before a second one could begin.
constexpr auto kMessageDelay = 50ms;
constexpr std::size_t kMaxDatagramBytes = 65'000;

// Faulty code can send without end, so the messages that wait for their delay are
// limited.
constexpr std::size_t kMaxCopies = 4;   // further identical messages are dropped
constexpr int kMaxPerType = 1000;       // further messages of the type are dropped
constexpr int kMaxRecordedPerPeer = 4;  // further messages are sent, but get no events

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
  Network(raftpb::NodeId id, std::vector<int> ports, Events& events)
      : ports_(std::move(ports)),
        fd_(bindLoopback(SOCK_DGRAM, ports_.at(id - 1))),
        events_(events) {}

  /// Queues a message for `deliver`.
  void send(const raftpb::Message& m) {
    using enum raftpb::MessageType;
    RAFT_CHECK(m.to >= 1 && m.to <= ports_.size(), "a message is addressed to a member");
    if (perType_[m.type] == kMaxPerType) return;
    const std::string bytes = raftpb::marshal(m);
    if (encoded_.count(bytes) == kMaxCopies) return;
    const bool isRecorded = m.type != MsgHeartbeat && m.type != MsgHeartbeatResp &&
                            recordedPerPeer_[m.to] < kMaxRecordedPerPeer;
    if (isRecorded) events_.message("send", m);
    ++perType_[m.type];
    recordedPerPeer_[m.to] += isRecorded;
    delayed_.push_back(
        {Clock::now() + kMessageDelay, m.to, m.type, isRecorded, encoded_.insert(bytes)});
  }

  /// Transmits the messages whose delay has passed. A datagram's first byte tells the
  /// receiver whether to record the arrival, so that each arrow has both of its ends.
  void deliver() {
    while (!delayed_.empty() && delayed_.front().due <= Clock::now()) {
      const Delayed& next = delayed_.front();
      const std::string bytes = (next.isRecorded ? '1' : '0') + *next.bytes;
      const sockaddr_in to = loopback(ports_[next.to - 1]);
      sendto(fd_, bytes.data(), bytes.size(), 0, reinterpret_cast<const sockaddr*>(&to),
             sizeof to);
      --perType_[next.type];
      recordedPerPeer_[next.to] -= next.isRecorded;
      encoded_.erase(next.bytes);
      delayed_.pop_front();
    }
  }

  /// Returns the next message that has arrived, without waiting.
  std::optional<raftpb::Message> receive() {
    char bytes[kMaxDatagramBytes];
    const ssize_t size = recv(fd_, bytes, sizeof bytes, 0);
    raftpb::Message m;
    if (size <= 0 || raftpb::unmarshal({bytes + 1, bytes + size}, m)) return std::nullopt;
    if (bytes[0] == '1') events_.message("arrive", m);
    return m;
  }

 private:
  struct Delayed {
    Clock::time_point due;
    raftpb::NodeId to;
    raftpb::MessageType type;
    bool isRecorded;
    std::multiset<std::string>::iterator bytes;
  };

  std::vector<int> ports_;
  int fd_;
  Events& events_;
  std::deque<Delayed> delayed_;
  // These three describe the messages in `delayed_`.
  std::multiset<std::string> encoded_;
  std::map<raftpb::MessageType, int> perType_;
  std::map<raftpb::NodeId, int> recordedPerPeer_;
};

}  // namespace driver
