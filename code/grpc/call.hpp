// Call: a client has asked, and waits.
//
// It moves from hand to hand, and whoever has it answers, from any thread. One that is
// dropped without an answer is answered as Unavailable.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <functional>
#include <memory>
#if STAGE >= LEASE
#include <optional>
#endif
#include <string>
#include <string_view>

#include "csp/timer.hpp"
#include "grpc/status.hpp"

namespace grpc {

/// What a client has asked.
struct Request {
  std::string method = {};   ///< such as /etcdserverpb.KV/Put
  std::string message = {};  ///< the first that it has sent
  bool needsLeader = false;  ///< etcd's header `hasleader`: rather a refusal than a wait
  csp::TimePoint came = {};
};

/// By whichever way it has come. The first end counts.
class Call {
 public:
  virtual ~Call() = default;

  virtual const Request& request() const = 0;  ///< until it has ended

  virtual void answer(std::string_view message) = 0;  ///< ends it with one message
  virtual void end(Status status) = 0;                ///< or without one

  /// One message of many. It waits until the client has read the earlier ones; false, if
  /// the client has gone.
  virtual bool send(std::string_view message) = 0;

  /// Has the client gone, or is its time over? Then nothing need be done.
  virtual bool isOver() const = 0;

  /// If the client has not read what it was told before, the call ends here, and comes
  /// again when it has. Only for calls that have changed nothing.
  virtual bool postpone() = 0;

  /// Keeps `resource` alive until the response has been sent or the client has gone. Call
  /// it before answer().
  virtual void holdUntilSent(const std::shared_ptr<void>& /*resource*/) {}
#if STAGE >= LEASE

  /// The client's next message after the first, if one has come.
  virtual std::optional<std::string> receive() { return std::nullopt; }
  virtual bool hasSaidAll() const { return true; }  ///< and none will

  /// One message of many, without waiting. Ask hasRoom() before you make it.
  virtual void push(std::string_view message) { send(message); }
  virtual bool hasRoom() { return true; }  ///< has the client read most of them?

  /// This is called, on the server's thread, when there is a message or room again.
  virtual void wakeWith(const std::function<void()>& /*wake*/) {}
#endif
};

using CallPtr = std::unique_ptr<Call>;  ///< whoever has it has to answer

/// Gets each call, on the server's thread: it must not wait.
using Handle = std::function<void(CallPtr)>;

}  // namespace grpc
