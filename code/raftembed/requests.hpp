// Requests: the commands that wait for a reply, and the rules that decide their outcome.
//
//   add ──> queued ──take──> proposing ──onProposed──> proposed ──onApplied──> Applied
//
// A command is Rejected only if it is certain to be in no log: it was still queued, or
// Server::propose has returned ProposalDropped or no_buffer_space. Every other failure is
// Unknown. After a timeout or a stop the entry may still be committed. Even after its
// term has ended, a delayed message may deliver it, or a leader's snapshot may have
// contained it.
//
// Invariants:
// - take() returns a command at most once, so the command is applied at most once.
// - Each added command gets exactly one reply.
//
// The class has no thread and reads no clock. Tested by raftembed/requests_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/error.hpp"
#include "csp/recv_channel.hpp"
#include "csp/thread_safety.hpp"
#include "csp/timer.hpp"
#include "raftembed/replica.hpp"

namespace raftembed {

Reply rejected(std::string why);  ///< Returns a reply with Outcome::Rejected.
Reply unknown(std::string why);   ///< Returns a reply with Outcome::Unknown.

/// Any thread may call it.
class Requests {
 public:
  /// Receives a command's reply. It is called with the lock held, so it must only pass
  /// the reply on. The command counts towards the limits until release() is called.
  using Deliver = std::function<void(Reply)>;

  /// A command that is to be proposed.
  struct Proposal {
    std::uint64_t sequence = 0;
    std::string command = {};
    csp::TimePoint deadline = {};
  };

  /// At most `maxPending` commands may wait, each for at most `timeout`.
  Requests(std::size_t maxPending, csp::Duration timeout)
      : maxPending_(maxPending), timeout_(timeout) {}

  /// Queues a command. Returns a rejection instead if a limit or close() forbids that.
  std::optional<Reply> add(std::string command, csp::TimePoint now, Deliver deliver);

  /// Frees the capacity of a command of `bytes` bytes whose reply has been consumed.
  void release(std::size_t bytes);

  /// Returns the oldest queued command, which the caller must propose.
  std::optional<Proposal> take();

  /// Records the result of Server::propose, and of Server::termIsOver after that call.
  void onProposed(std::uint64_t sequence, base::Error error,
                  csp::RecvChannel<csp::Unit> termIsOver);

  /// Replies with the state machine's result, unless the command already has a reply.
  void onApplied(std::uint64_t sequence, std::string result);

  void expire(csp::TimePoint now);  ///< Ends the commands whose deadline has passed.
  void abandonEndedTerms();         ///< Ends the commands whose term is over.

  /// Ends all commands and rejects later ones. The first call's `reason` is kept.
  void close(const std::string& reason);
  std::string closeReason() const;  ///< Returns the reason, or "" before close().

 private:
  struct Request {
    std::string command;
    csp::TimePoint deadline;
    Deliver deliver;
    csp::RecvChannel<csp::Unit> termIsOver = {};  // nil until it is proposed
  };
  using Waiting = std::map<std::uint64_t, Request>;

  void finish(Waiting::iterator request, Reply reply) RAFT_REQUIRES(lock_);
  bool isOldestQueued() const RAFT_REQUIRES(lock_);

  const std::size_t maxPending_;
  const csp::Duration timeout_;
  mutable csp::AnnotatedMutex lock_;
  Waiting waiting_ RAFT_GUARDED_BY(lock_);  // by sequence number
  std::uint64_t lastAdded_ RAFT_GUARDED_BY(lock_) = 0;
  std::uint64_t lastTaken_ RAFT_GUARDED_BY(lock_) = 0;
  std::size_t pending_ RAFT_GUARDED_BY(lock_) = 0;
  std::size_t pendingBytes_ RAFT_GUARDED_BY(lock_) = 0;
  std::string closeReason_ RAFT_GUARDED_BY(lock_);
};

}  // namespace raftembed
