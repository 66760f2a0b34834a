// RecvChannel: a receive-only handle to a channel.
//
// Code that receives from a context's done channel, a timeout or a node's Ready channel
// must not close that channel or send on it. Go expresses this restriction with the type
// <-chan T; RecvChannel does so by omitting send and close. A Channel converts implicitly
// to a RecvChannel, but there is no conversion back.
//
// Tested by csp/recv_channel_test.cpp.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>

#include "csp/case.hpp"
#include "csp/channel.hpp"

namespace csp {

/// A receive-only handle to a channel of T. The handle may be nil.
template <class T>
class RecvChannel {
 public:
  /// Constructs a nil handle.
  RecvChannel() = default;
  RecvChannel(Channel<T> channel) : channel_(std::move(channel)) {}

  /// Returns false if the handle is nil.
  explicit operator bool() const { return static_cast<bool>(channel_); }

  /// Returns whether both handles refer to the same channel or are both nil.
  friend bool operator==(const RecvChannel&, const RecvChannel&) = default;

  /// Receives the next value; see Channel::recv.
  std::optional<T> recv() const { return channel_.recv(); }

  /// Returns the number of buffered values.
  std::size_t size() const { return channel_.size(); }
  /// Returns the capacity of the buffer, or 0 for a nil handle.
  std::size_t capacity() const { return channel_.capacity(); }
  /// Returns the channel's name, or "nil" for a nil handle.
  const char* name() const { return channel_.name(); }
  /// Returns the number of blocked receivers, for tests and diagrams.
  std::size_t waitingReceivers() const { return channel_.waitingReceivers(); }

 private:
  template <class U, class Body>
  friend RecvCase<U, Body> recv(const RecvChannel<U>& channel, Body body);

  Channel<T> channel_;
};

/// Returns a select case that receives from `channel` and then runs `body`.
template <class T, class Body>
RecvCase<T, Body> recv(const RecvChannel<T>& channel, Body body) {
  return {channel.channel_, std::move(body)};
}

}  // namespace csp
