// Streams: endless HTTP responses in which one member sends messages to another.
//
// The receiver opens a stream with a GET request. The sender responds with 200 and writes
// messages until the connection breaks, and then the receiver reconnects. Each member
// therefore writes on connections that its peer has opened, and never waits for a
// response to a message.
//
// An idle connection looks the same as a dead one. The writer therefore sends a link
// heartbeat every 1.7 seconds, and the reader gives up after 5 seconds without data.
//
// etcd: stream.go. Tested by rafthttp/stream_test.cpp.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "csp/channel.hpp"
#include "csp/context.hpp"
#include "csp/thread_safety.hpp"
#include "rafthttp/caller.hpp"
#include "rafthttp/codec.hpp"
#include "rafthttp/peer_status.hpp"

namespace rafthttp {

/// Selects the general message stream or the MsgApp stream.
enum class StreamType : std::uint8_t { Message, MsgAppV2 };

/// Returns a new codec for a stream that carries messages from `from` to `to`.
std::unique_ptr<Codec> newCodec(StreamType type, raft::NodeId from, raft::NodeId to);

/// The sending side of a stream. Only the most recent connection is used.
class StreamWriter {
 public:
  explicit StreamWriter(csp::Context until) : until_(std::move(until)) {}

  /// Returns the queue of the current connection, or a nil channel if there is none.
  csp::Channel<Message> messages() const;

  /// Writes bytes to the connection. Returns false if the connection is broken.
  using Write = std::function<bool(std::string_view bytes)>;

  /// Writes queued messages until the connection breaks or a newer one replaces it.
  /// Messages that are still queued then are dropped.
  void writeTo(const Write& write, Codec& codec);

 private:
  struct Connection {
    csp::Channel<Message> messages;
    csp::Cancellable until;
  };
  Connection attach();
  void detach(const Connection& connection);

  const csp::Context until_;
  mutable csp::AnnotatedMutex lock_;
  std::optional<Connection> last_ RAFT_GUARDED_BY(lock_);
};

/// The receiving side of a stream. Each call of listen() opens a new connection.
class StreamReader {
 public:
  using Deliver = std::function<void(Message m)>;

  StreamReader(const Config& config, StreamType type, raft::NodeId peer,
               std::vector<std::string> urls, PeerStatus& status, Deliver deliver);

  /// Opens the stream and delivers its messages until the connection ends. Returns the
  /// reason, which is empty if the peer closed the stream cleanly.
  Error listen();

  /// Makes the current and all later calls of listen() return.
  void stop() { caller_.stop(); }

 private:
  const Config& config_;
  const StreamType type_;
  const raft::NodeId peer_;
  PeerStatus& status_;
  Deliver deliver_;
  Caller caller_;
};

}  // namespace rafthttp
