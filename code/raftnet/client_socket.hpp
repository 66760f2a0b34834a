// ClientSocket: when an HTTP/1 client's request arrived, and whether the client has left.
//
// A request can wait in the kernel for a long time, for example while the process is
// paused. No single source has the time of its first byte, so the earliest of three
// counts: the time at which a thread read the byte, the kernel's timestamp of buffered
// input, and the time of the connection's last data. The last source is needed because
// the kernel merges a FIN into the buffered input, and keeps the FIN's timestamp.
//
// Invariant: no source is earlier than the first byte, apart from the error of the
// kernel's clocks, so a request is not dropped because its connection is old.
//
// Tested by grpc/withdrawal_test.cpp.
#pragma once

#include <sys/types.h>

#include <span>

#include "csp/thread_safety.hpp"
#include "csp/timer.hpp"

namespace raftnet {

/// Like recv(), but never blocks, and sets `arrival` to the kernel's timestamp of the
/// received bytes, or to the current time if they have none. listenAt() turns the
/// timestamps on.
ssize_t receiveTimed(int socket, std::span<char> buffer, int flags,
                     csp::TimePoint& arrival);

/// Observes a socket that it does not own. Any thread may call its functions.
class ClientSocket {
 public:
  explicit ClientSocket(int socket) : socket_(socket) {}

  /// Records that part of the current request, or of a later one, arrived at `time`.
  void noteArrival(csp::TimePoint time);

  /// Calls noteArrival() for the input that is waiting in the socket.
  void noteUnreadInput();

  /// Calls noteArrival() for the connection's last data. If the client certainly cannot
  /// receive a response, the request gets the age kMinAbandonedAge instead.
  void noteLastInput();

  /// Returns the age of the current request, and starts the next request.
  csp::Duration takeAge();

  /// Returns whether the client has closed the connection or its sending side, even if
  /// input is still unread.
  bool hasHungUp() const;

  /// Marks the client as gone. The socket's owner calls it before closing the socket.
  void detach();

 private:
  mutable csp::AnnotatedMutex lock_;
  int socket_ RAFT_GUARDED_BY(lock_);  // negative after detach()
  csp::TimePoint arrival_ RAFT_GUARDED_BY(lock_) = csp::TimePoint::max();
};

}  // namespace raftnet
