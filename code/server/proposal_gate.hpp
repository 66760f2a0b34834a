// ProposalGate: makes proposals wait while the leader transfers its leadership.
//
// Raft drops proposals during a transfer, and does not notify a follower that has
// forwarded one. A proposal that waits at the gate reaches the node after the transfer
// instead, and the node forwards it to the new leader.
//
// Invariant: a proposal is passed on at most once, so it cannot enter the log twice.
//
// etcd has no equivalent. Tested by server/leadership_transfer_test.cpp.
#pragma once

#include <cstddef>
#include <utility>

#include "base/check.hpp"
#include "base/result.hpp"
#include "csp/context.hpp"
#include "csp/select.hpp"
#include "csp/thread_safety.hpp"

namespace server {

/// A gate in front of the node's proposal channel. Any thread may call it.
class ProposalGate {
 public:
  /// Waits until the gate is open, and then returns the result of `propose()`. If `ctx`
  /// ends first, returns its error without calling `propose`.
  template <class Propose>
  base::Error pass(const csp::Context& ctx, Propose propose) {
    while (const csp::RecvChannel<csp::Unit> opened = tryEnter()) {
      const base::Error error =
          csp::select(csp::recv(opened, [] { return base::Error(); }),
                      csp::recv(ctx.done(), [&] { return ctx.err(); }));
      if (error) return error;
    }
    const base::Error error = propose();
    const csp::MutexLock lock(lock_);
    --passing_;
    return error;
  }

  /// Closes the gate until open() has been called as often as close().
  void close() {
    const csp::MutexLock lock(lock_);
    if (closers_++ == 0) opened_ = csp::Channel<csp::Unit>::make(0, "opened");
  }

  /// Undoes one call of close().
  void open() {
    const csp::MutexLock lock(lock_);
    RAFT_CHECK(closers_ > 0, "only a closed gate is opened");
    if (--closers_ == 0) std::exchange(opened_, {}).close();
  }

  /// Returns whether no call of `propose` is in progress.
  bool isEmpty() const {
    const csp::MutexLock lock(lock_);
    return passing_ == 0;
  }

 private:
  // Returns nil if the caller has entered, and otherwise the channel to wait for.
  csp::RecvChannel<csp::Unit> tryEnter() {
    const csp::MutexLock lock(lock_);
    if (closers_ == 0) ++passing_;
    return opened_;
  }

  mutable csp::AnnotatedMutex lock_;
  std::size_t closers_ RAFT_GUARDED_BY(lock_) = 0;
  std::size_t passing_ RAFT_GUARDED_BY(lock_) = 0;
  csp::Channel<csp::Unit> opened_ RAFT_GUARDED_BY(lock_);  // nil while the gate is open
};

}  // namespace server
