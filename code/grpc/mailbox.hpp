// Mailbox: the queue that carries responses to the one thread that uses the connections.
//
// A call's owner posts each response as a Letter. The first queued response wakes the
// server's thread, which takes the whole queue at once. A hundred responses thus cost one
// wake-up, and one write for each connection.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "csp/thread_safety.hpp"
#include "grpc/account.hpp"
#include "grpc/call.hpp"
#if STAGE >= LEASE
#include "grpc/duplex.hpp"
#endif
#include "grpc/socket.hpp"

namespace grpc {

/// The state that a stream and its call share. Either may be destroyed first.
struct Exchange {
  const std::int32_t stream;
  Charge charge;  ///< Accounts for the request.
  Request request = {};
  csp::Atomic<bool> isOver = false;  ///< The stream has ended.
  std::shared_ptr<void> held = {};   ///< Set by Call::holdUntilSent, and never read.
#if STAGE >= LEASE
  Duplex duplex{charge.account()};  ///< Buffers the messages of the client.
#endif
  CallKind kind = CallKind::Short;           ///< Set before the call starts.
  Slot slot = {};                            ///< Held unless the call is short.
  csp::Atomic<std::size_t> unsentBytes = 0;  ///< Counts the call's unsent message bytes.
  csp::Atomic<bool> isReserved = false;      ///< The call has set `held`.
  csp::Atomic<bool> blocksThread = false;    ///< The call has used Call::send.
  MethodStats* stats = nullptr;  ///< Set before the call starts, if it is counted.
  bool isHttp = false;           ///< The request is not gRPC: see grpc/http_stream.hpp.
  /// The headers of an HTTP response, which the call sets before its first Letter.
  std::vector<std::pair<std::string, std::string>> responseHeaders = {};
};

/// A queued response, on its way from a call to its stream.
struct Letter {
  std::shared_ptr<Exchange> exchange;
  std::string bytes;             ///< A message with its prefix, or nothing.
  Charge charge;                 ///< Accounts for `bytes`.
  std::optional<Status> status;  ///< If set, it ends the call.
  bool isPostponed;              ///< The call must start again; see Call::postpone.
};

/// The queue of responses for the server's thread. Any thread may post to it.
class Mailbox {
 public:
  Mailbox();

  void post(Letter letter);    ///< Queues a response without blocking.
  std::vector<Letter> take();  ///< Removes and returns all responses, oldest first.
  void ring();                 ///< Wakes the server's thread without a response.

  /// Returns a file descriptor that is readable when take() should be called.
  int bell() const { return bell_->get(); }

 private:
  const std::shared_ptr<const Descriptor> bell_;
  csp::AnnotatedMutex lock_;
  std::vector<Letter> letters_ RAFT_GUARDED_BY(lock_);
};

/// Creates the call of an exchange. The call posts its responses to `mailbox`.
CallPtr callOf(std::shared_ptr<Exchange> exchange, std::shared_ptr<Mailbox> mailbox);

}  // namespace grpc
