// Limits on what clients may cost, and the accounts that track their memory.
//
// A request of twenty bytes can ask for a response of a hundred megabytes, and the client
// does not have to read that response. Every buffered byte is therefore charged to the
// account of its connection until the byte has been processed or sent.
//
// Invariant: requests and responses are limited separately. Unread responses can delay
// other responses, but they never cause the server to reject a request.
//
// Tested by grpc/floods_test.cpp and grpc/backpressure_test.cpp.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "base/check.hpp"
#include "csp/machine.hpp"
#include "grpc/call_stats.hpp"
#include "grpc/slots.hpp"

namespace grpc {

/// A request of at most this size is still accepted when large requests are rejected.
inline constexpr std::size_t kMaxSmallRequestBytes = 16U << 10U;

/// The limits of a server. All sizes are in bytes.
struct Limits {
  /// A larger request message is rejected.
  std::size_t message = 2U << 20U;
  /// A call with larger headers closes its connection.
  std::size_t headers = 16U << 10U;
  /// A connection may have this many open streams; client libraries then wait.
  std::uint32_t streams = 25'000;
  /// A connection that cancels more new calls than this in one second is closed.
  unsigned resets = 5000;
  /// The server rejects new calls while this many are in progress.
  std::size_t calls = 25'000;
  /// Backpressure starts when a connection has this many unread response bytes.
  std::size_t unread = 4U << 20U;
  /// The open streams of a connection pause when it has this many unread bytes.
  std::size_t lost = 32U << 20U;
  /// When all connections together buffer more than this, stalled ones are closed.
  std::size_t all = 256U << 20U;
  /// A client that reads nothing for this long is stalled.
  std::chrono::milliseconds stall{5000};
  /// A client that reads nothing for this long is closed even if memory is available.
  std::chrono::milliseconds patience{60'000};
#if STAGE >= LEASE
  /// A stream ends when this many bytes of its messages are unprocessed.
  std::size_t unheard = 16U << 20U;
  /// A stream pauses when this many bytes of its own responses are unread.
  std::size_t pushed = 256U << 10U;
#endif
  /// Further short calls of a connection wait while this many are in progress.
  std::size_t maxShortCallsPerConnection = 1000;
  /// The maximum number of connections per address. Idle ones are closed to admit new
  /// ones.
  std::size_t maxConnections = 10'000;
  /// Whether a part of `streams` is kept free for short calls: see grpc/slots.hpp.
  bool reservesStreams = true;
};

/// The resources that all connections of a server share. Any thread may use this object.
struct Totals {
  const Limits limits;
  /// Counts all buffered bytes, except those of reserved responses.
  csp::Atomic<std::size_t> bytes = 0;
  /// Counts the calls that a handler owns.
  csp::Atomic<std::size_t> calls = 0;
  /// Counts the part of `bytes` that belongs to requests.
  csp::Atomic<std::size_t> requestBytes = 0;
  /// Equals Limits::maxConnections, unless the limit on open files allows fewer.
  const std::size_t maxConnections =
      std::min(limits.maxConnections, maxConnectionsByFiles());
  /// Limits the calls whose kind is not CallKind::Short.
  SlotCounter longLivedCalls{limits.calls};
  /// Limits the connections that have such a call.
  SlotCounter longLivedConnections{maxConnections};
  /// Classifies an HTTP path, or a method that is not in `stats`, on the server's thread.
  std::function<CallKind(std::string_view method)> kindOf = [](std::string_view) {
    return CallKind::Short;
  };
  /// Returns whether a handler is waiting for the memory of reserved responses.
  std::function<bool()> isReservedMemoryNeeded = [] { return false; };
  /// Counts the calls of the registered methods.
  CallStats stats = {};

  /// Returns whether the connections together buffer more than Limits::all.
  bool isFull() const { return bytes > limits.all; }
};

/// The buffered bytes of one connection. Any thread may use an account.
struct Account {
  const std::shared_ptr<Totals> totals;
  /// Identifies the connection, and is never reused.
  const std::uint64_t connection;
  /// Counts the bytes of requests.
  csp::Atomic<std::size_t> requests = 0;
  /// Counts the unread bytes of responses that end a call and are not reserved.
  csp::Atomic<std::size_t> answers = 0;
  /// Counts the unread bytes of streamed messages that are not reserved.
  csp::Atomic<std::size_t> streamed = 0;
  /// Counts the unread bytes whose memory the handler limits; see Call::holdUntilSent.
  csp::Atomic<std::size_t> reserved = 0;
  /// Counts the messages that make up `reserved`.
  csp::Atomic<std::size_t> reservedMessages = 0;

  /// Returns the number of unread bytes above which backpressure applies now.
  std::size_t maxUnreadBytes() const {
    return totals->isFull() ? 0 : totals->limits.unread;
  }

  /// Returns whether all new short calls must wait until the client has read more.
  bool isBehind() const { return answers > maxUnreadBytes(); }

  /// Returns whether calls with large responses must wait until the client has read more.
  bool hasBacklog() const { return answers + reserved > totals->limits.unread; }
};

/// Keeps a number of bytes on an account until it is destroyed.
class Charge {
 public:
  /// Selects one of the byte counters of an Account.
  using Kind = csp::Atomic<std::size_t> Account::*;

  Charge(std::shared_ptr<Account> account, Kind kind, std::size_t bytes)
      : account_(std::move(account)), kind_(kind) {
    if (kind_ == &Account::reserved) ++account_->reservedMessages;
    add(bytes);
  }
  Charge(Charge&& other) noexcept = default;
  ~Charge() {
    if (!account_) return;
    const std::size_t before = (*account_.*kind_).fetch_sub(bytes_);
    RAFT_CHECK(before >= bytes_, "an account includes the bytes of all its charges");
    if (kind_ == &Account::requests) account_->totals->requestBytes -= bytes_;
    if (kind_ == &Account::reserved) {
      --account_->reservedMessages;
    } else {
      account_->totals->bytes -= bytes_;
    }
  }

  /// Adds `bytes` to this charge.
  void add(std::size_t bytes) {
    bytes_ += bytes;
    *account_.*kind_ += bytes;
    if (kind_ == &Account::requests) account_->totals->requestBytes += bytes;
    if (kind_ != &Account::reserved) account_->totals->bytes += bytes;
  }

  /// Returns the account that is charged.
  const std::shared_ptr<Account>& account() const { return account_; }

 private:
  std::shared_ptr<Account> account_;
  Kind kind_;
  std::size_t bytes_ = 0;
};

}  // namespace grpc
