// Heard: a fake Raft that records what the transport delivers, for tests and figures.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <thread>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "rafthttp/codec.hpp"
#include "rafthttp/raft.hpp"

namespace rafthttp {

/// Records the messages and reports that the transport passes to Raft.
class Heard final : public Raft {
 public:
  Error process(const csp::Context& ctx, Message m) override {
    if (m.type == raftpb::MessageType::MsgProp && leaderless) {
      (void)ctx.done().recv();
      return ctx.err();
    }
    while (isWriting) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    messages.send(std::move(m));
    return {};
  }
  bool isIdRemoved(raft::NodeId id) override { return id == removed; }
  void reportUnreachable(raft::NodeId) override { ++unreachable; }
  void reportSnapshot(raft::NodeId, raft::SnapshotStatus status) override {
    snapshots.send(status);
  }
  void reportRemoved() override { wasRemoved = true; }

  /// Returns the next message, or nothing if no message arrives within 20 seconds.
  std::optional<Message> next() const {
    return csp::select(csp::recv(messages, [](std::optional<Message> m) { return m; }),
                       csp::recv(csp::after(std::chrono::seconds(20)),
                                 [] { return std::optional<Message>(); }));
  }

  /// Returns the next snapshot report, or nothing if none arrives within 20 seconds.
  std::optional<raft::SnapshotStatus> nextReport() const {
    return csp::select(csp::recv(snapshots, [](auto status) { return status; }),
                       csp::recv(csp::after(std::chrono::seconds(20)),
                                 [] { return std::optional<raft::SnapshotStatus>(); }));
  }

  const csp::Channel<Message> messages = csp::Channel<Message>::make(100'000);
  const csp::Channel<raft::SnapshotStatus> snapshots =
      csp::Channel<raft::SnapshotStatus>::make(1000);
  std::atomic<bool> leaderless = false;
  std::atomic<bool> isWriting = false;  // simulates a slow disk: process() blocks
  std::atomic<raft::NodeId> removed = 0;
  std::atomic<int> unreachable = 0;
  std::atomic<bool> wasRemoved = false;
};

}  // namespace rafthttp
