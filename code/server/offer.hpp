// Proposing the writes of clients that may leave before the event loop takes the writes.
//
// The writes of a batch are one proposal, and a context can withdraw only all of them. A
// proposer therefore offers its batch for a short time. If the loop has not taken the
// batch, the proposer removes the writes whose clients have left, and offers the rest.
//
// Invariant: entries are offered again only after ProposalWithdrawn, so they enter the
// log at most once.
//
// etcd proposes each write with its client's context. Tested by
// etcdserver/services/withdrawal_test.cpp and kv/withdrawal_test.cpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "csp/thread_safety.hpp"
#include "server/propose.hpp"

namespace server {

/// A proposer that waits for the event loop looks for departed clients this often.
inline constexpr std::chrono::milliseconds kMaxOfferTime{100};

/// Calls Server::proposeAll for at most kMaxOfferTime. Returns ProposalWithdrawn if the
/// entries have not reached Raft although `ctx` has not ended.
inline Error offerBriefly(const csp::Context& ctx, Server& server,
                          raftpb::Entries entries, const node::IsWanted& isWanted) {
  if (ctx.err()) return ctx.err();
  const auto [soon, cancel] = csp::withTimeout(ctx, kMaxOfferTime);
  const Error error = server.proposeAll(soon, std::move(entries), isWanted);
  cancel();
  const bool isWithdrawn =
      error == base::Errc::DeadlineExceeded || error == base::Errc::Canceled;
  if (!isWithdrawn) return error;
  return ctx.err() ? ctx.err() : base::Errc::ProposalWithdrawn;
}

/// Like proposeAndWait, but for an entry with the writes of clients. Before each offer,
/// `currentEntry` returns the entry for the clients that still wait, or nothing if all
/// have left; the result is then Canceled. The other errors are those of submitAndWait
/// and Server::proposeAll.
template <class T>
Result<T> offerAndWait(const csp::Context& ctx, Server& server, WaitsFor<T>& waits,
                       std::uint64_t id, const node::IsWanted& isWanted,
                       const std::function<std::optional<std::string>()>& currentEntry) {
  const auto submit = [&]() -> Error {
    while (std::optional<std::string> entry = currentEntry()) {
      const Error error =
          offerBriefly(ctx, server, {{.data = *std::move(entry)}}, isWanted);
      if (error != base::Errc::ProposalWithdrawn) return error;
    }
    return base::Errc::Canceled;
  };
  ++server.metrics().proposalsPending;
  Result<T> result = submitAndWait(ctx, server, waits, id, submit);
  --server.metrics().proposalsPending;
  if (!result) ++server.metrics().proposalsFailed;
  return result;
}

/// A context for a proposal that serves one client and shares no batch, such as a
/// membership change. It ends with its parent, or with Canceled when the client leaves.
/// A proposal that the event loop has taken by then may still be applied.
class ClientContext {
 public:
  /// The timer thread calls `hasLeft` every 5 ms until this object is destroyed, so the
  /// function must not block.
  ClientContext(const csp::Context& parent, std::function<bool()> hasLeft)
      : state_(new State{csp::withCancel(parent), {}, std::move(hasLeft)}) {
    poll(state_);
  }
  ~ClientContext() {
    const csp::MutexLock lock(state_->lock);
    state_->child.cancel();
    state_->hasLeft = nullptr;
  }
  ClientContext(const ClientContext&) = delete;

  /// Returns the context.
  const csp::Context& get() const { return state_->child.context; }

 private:
  struct State {
    const csp::Cancellable child;
    csp::AnnotatedMutex lock;
    std::function<bool()> hasLeft RAFT_GUARDED_BY(lock);  // empty after the destructor
  };

  static void poll(const std::shared_ptr<State>& state) {
    const csp::MutexLock lock(state->lock);
    if (!state->hasLeft) return;
    if (state->hasLeft()) return state->child.cancel();
    csp::Timer(csp::fromNow(std::chrono::milliseconds(5)), [state] { poll(state); });
  }

  const std::shared_ptr<State> state_;
};

}  // namespace server
