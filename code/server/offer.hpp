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
#include <string>
#include <utility>

#include "csp/repeating_timer.hpp"
#include "server/propose.hpp"

namespace server {

/// Proposers and queues look for departed clients this often.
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

/// Repeats `offer` for as long as it returns ProposalWithdrawn, and returns its last
/// result. Between two offers, `dropDeparted` removes the writes whose clients have left,
/// and returns whether a write remains. If none remains, the result is Canceled.
template <class Offer, class DropDeparted>
Error offerUntilTaken(Offer offer, DropDeparted dropDeparted) {
  do {
    const Error error = offer();
    if (error != base::Errc::ProposalWithdrawn) return error;
  } while (dropDeparted());
  return base::Errc::Canceled;
}

/// Like proposeAndWait, but for an entry with the writes of clients. `entry` encodes the
/// writes that `dropDeparted` has not removed: see offerUntilTaken. The other errors are
/// those of submitAndWait and Server::proposeAll.
template <class T>
Result<T> offerAndWait(const csp::Context& ctx, Server& server, WaitsFor<T>& waits,
                       std::uint64_t id, const std::function<std::string()>& entry,
                       const node::IsWanted& isWanted,
                       const std::function<bool()>& dropDeparted) {
  const auto offer = [&] {
    return offerBriefly(ctx, server, {{.data = entry()}}, isWanted);
  };
  const auto submit = [&] { return offerUntilTaken(offer, dropDeparted); };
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
  ClientContext(const csp::Context& parent, const std::function<bool()>& hasLeft)
      : child_(csp::withCancel(parent)),
        poll_(std::chrono::milliseconds(5), [this, hasLeft] {
          if (hasLeft()) child_.cancel();
        }) {}
  ~ClientContext() { child_.cancel(); }

  /// Returns the context.
  const csp::Context& get() const { return child_.context; }

 private:
  const csp::Cancellable child_;
  const csp::RepeatingTimer poll_;
};

}  // namespace server
