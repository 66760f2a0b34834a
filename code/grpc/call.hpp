// Call: one request of a client, and the means to respond to it.
//
// A call has one owner at a time, which may respond from any thread. A call that is
// destroyed without a response ends with the status Unavailable.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "csp/timer.hpp"
#if STAGE >= AUTH
#include "grpc/credentials.hpp"
#endif
#include "grpc/status.hpp"

namespace grpc {

/// The method and the first message of a call.
struct Request {
  std::string method = {};   ///< The path, such as /etcdserverpb.KV/Put.
  std::string message = {};  ///< The client's first message, in protobuf encoding.
  bool needsLeader = false;  ///< The client wants an error if the member has no leader.
  csp::TimePoint came = {};  ///< The server's own timeout runs from this time.
#if STAGE >= LEASE
  bool hasMessage = true;  ///< False if a stream starts without a message.
#endif
#if STAGE >= AUTH
  Credentials credentials = {};  ///< Identifies the user.
#endif
};

/// A call that arrived as gRPC or as JSON. Only its first final response counts.
class Call {
 public:
  virtual ~Call() = default;

  /// Returns the request, which is valid until the call ends.
  virtual const Request& request() const = 0;

  /// Ends the call successfully with one message.
  virtual void answer(std::string_view message) = 0;

  /// Ends the call with a status and no further message.
  virtual void end(Status status) = 0;

  /// Sends one message of many, after waiting until the client has read most of this
  /// call's earlier messages. Returns false if the client has gone.
  virtual bool send(std::string_view message) = 0;

  /// Returns whether the client has gone or its deadline has passed.
  virtual bool isOver() const = 0;

  /// Like isOver(), but also true at once for an HTTP/1 client that has closed its side
  /// of the connection: see raftnet::kMinAbandonedAge.
  virtual bool hasHungUp() const { return isOver(); }

  /// If the connection has many unread responses, ends this object and returns true; the
  /// handler gets the call again after the client has read them. Use it only for calls
  /// that have changed nothing.
  virtual bool postpone() = 0;

  /// Returns the size of the largest response that should be built now. A handler with a
  /// larger response should call postpone().
  virtual std::size_t maxResponseBytes() const { return SIZE_MAX; }

  /// Keeps `resource` alive until the response has been sent or the client has gone. The
  /// response is then *reserved*: the resource accounts for its memory, so the response
  /// does not count against Limits::all. Call it before answer().
  virtual void holdUntilSent(const std::shared_ptr<void>& /*resource*/) {}

  /// Sets Request::came to the current time, after backpressure has delayed the call.
  virtual void restartTimeout() {}
#if STAGE >= LEASE

  /// Returns the client's next message after the first, if one has arrived.
  virtual std::optional<std::string> receive() { return std::nullopt; }

  /// Returns whether the client has closed its side and all messages were received.
  virtual bool hasSaidAll() const { return true; }

  /// Sends one message of many without waiting. Check hasRoom() before building it.
  virtual void push(std::string_view message) { send(message); }

  /// Returns whether the client has read enough for the caller to push another message.
  virtual bool hasRoom() { return true; }

  /// Registers a function that the server's thread calls when a message arrives, when the
  /// client closes its side, and when hasRoom() becomes true again.
  virtual void wakeWith(const std::function<void()>& /*wake*/) {}
#endif
};

/// Owns a call, and with it the duty to respond.
using CallPtr = std::unique_ptr<Call>;

/// Receives each call on the server's thread, so it must not block.
using Handle = std::function<void(CallPtr)>;

}  // namespace grpc
