// Members for tests. Each has a transport and a local port, and records what its Raft
// would receive.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "csp/eventually_test.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "rafthttp/handler.hpp"
#include "rafthttp/heard_test.hpp"
#include "rafthttp/listener.hpp"

namespace rafthttp {

using csp::eventually;

/// Returns the configuration of a member, by default in cluster 7.
inline Config member(raft::NodeId id, std::uint64_t cluster = 7) {
  return {.id = id, .clusterId = cluster};
}

/// Returns a heartbeat from one member to another.
inline Message heartbeat(raft::NodeId from, raft::NodeId to, raft::Index commit = 0) {
  return {.type = raftpb::MessageType::MsgHeartbeat,
          .to = to,
          .from = from,
          .term = 1,
          .commit = commit};
}

/// A transport with a listener and a fake Raft.
class TestMember {
 public:
  explicit TestMember(Config config, const std::string& url = "http://127.0.0.1:0")
      : transport(std::move(config), heard) {
    open(url);
  }
  ~TestMember() { close(); }

  void open(const std::string& url) {
    auto server = newServer(transport.config().tls);
    handle(*server, transport);
    auto opened = Listener::open(url, std::move(server));
    ASSERT_TRUE(opened) << opened.error().message();
    listener = *std::move(opened);
  }
  void close() {
    transport.stop();
    listener.reset();
  }
  std::string url() const {
    const std::string scheme = transport.config().tls.isOn() ? "https" : "http";
    return scheme + "://127.0.0.1:" + std::to_string(listener->port());
  }

  Heard heard;
  Transport transport;
  std::unique_ptr<Listener> listener;
};

/// Makes the two members peers of each other, and waits until their streams are open.
inline void connect(TestMember& one, TestMember& other) {
  const raft::NodeId first = one.transport.config().id;
  const raft::NodeId second = other.transport.config().id;
  one.transport.addPeer(second, {other.url()});
  other.transport.addPeer(first, {one.url()});
  const auto isConnected = [](const TestMember& member, raft::NodeId peer) {
    return member.transport.find(peer)->hasStreams();
  };
  ASSERT_TRUE(
      eventually([&] { return isConnected(one, second) && isConnected(other, first); }));
}

}  // namespace rafthttp
