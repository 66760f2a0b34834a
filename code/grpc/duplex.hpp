// Duplex: the state of a call in which both sides send many messages.
//
//   frames ──add──> [ messages ] ──take──> the call's owner
//   frames <──sent── [ responses ] <──pushed──┘
//
// No function blocks. The owner is woken when a message has arrived or the stream can
// accept output again, so one thread can serve any number of streams.
//
// Tested by grpc/duplex_test.cpp and grpc/session_fuzz.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "csp/thread_safety.hpp"
#include "grpc/account.hpp"
#include "grpc/status.hpp"

namespace grpc {

/// The buffers and counters of a bidirectional stream. The server's thread calls
/// acceptGzip(), add(), close() and sent(); the call's owner calls the rest.
class Duplex {
 public:
  explicit Duplex(const std::shared_ptr<Account>& account)
      : account_(account), part_(std::in_place, account, &Account::requests, 0) {}

  /// Makes add() inflate the messages that are marked as compressed.
  void acceptGzip() { acceptsGzip_ = true; }

  /// Appends bytes from the client. Returns an error if the stream must end.
  std::optional<Status> add(std::string_view bytes);

  /// Records that the client has closed its side, and wakes the owner.
  void close();

  /// Records that response bytes were sent, and wakes an owner that is waiting to push.
  void sent(std::size_t bytes);

  /// Returns the number of bytes that were added and not yet taken.
  std::size_t bufferedBytes() const;

  /// Returns whether a message has arrived in part. Only the server's thread may call it.
  bool hasPartialMessage() const { return !bytes_.empty(); }

  /// Removes and returns the next complete message, if there is one.
  std::optional<std::string> take();

  /// Returns whether the client has closed its side and all messages were taken.
  bool hasSaidAll() const;

  /// Records that the owner has queued response bytes.
  void pushed(std::size_t bytes);

  /// Returns whether the owner may push. If not, sent() wakes the owner when it may.
  bool hasRoom();

  /// Sets the function that wakes the owner. The function runs with the lock held, so it
  /// must not call this object.
  void wakeWith(const std::function<void()>& wake);

 private:
  struct Message {
    std::string bytes;
    Charge charge;
  };
  std::optional<Status> cut() RAFT_REQUIRES(lock_);
  std::optional<Status> decode(char format, std::string_view payload,
                               std::string& message) const RAFT_REQUIRES(lock_);
  bool fits() const RAFT_REQUIRES(lock_);

  const std::shared_ptr<Account> account_;
  std::string bytes_;           // an incomplete message; server's thread only
  std::optional<Charge> part_;  // accounts for bytes_
  bool acceptsGzip_ = false;    // server's thread only
  mutable csp::AnnotatedMutex lock_;
  std::list<Message> messages_ RAFT_GUARDED_BY(lock_);
  std::size_t unheard_ RAFT_GUARDED_BY(lock_) = 0;
  std::size_t pushed_ RAFT_GUARDED_BY(lock_) = 0;
  std::size_t sent_ RAFT_GUARDED_BY(lock_) = 0;
  bool isClosed_ RAFT_GUARDED_BY(lock_) = false;
  bool wantsRoom_ RAFT_GUARDED_BY(lock_) = false;
  std::function<void()> wake_ RAFT_GUARDED_BY(lock_) = [] {};
};

}  // namespace grpc
