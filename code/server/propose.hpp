// Proposing entries and waiting for the application to report their results.
//
// etcd: processInternalRaftRequestOnce in server/etcdserver/v3_server.go. Tested by
// server/propose_test.cpp and kv/api_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "server/driver/waits.hpp"
#include "server/server.hpp"

namespace server {

/// Calls `submit`, which proposes entries and returns an Error, and waits until this
/// member has applied the entry with the request ID `id`. The application triggers `id`
/// in `waits` with the result. Returns TimeoutDueToLeaderFail if an entry of a later term
/// is applied first, unless the former leader forwards the entry after a leadership
/// transfer.
///
/// An error that proves that nothing was proposed, such as ProposalDropped or
/// std::errc::no_buffer_space, can only come from `submit`, and is returned unchanged.
/// After Stopped, TimeoutDueToLeaderFail or the error of `ctx`, the entry may have been
/// applied or may be applied later.
template <class T, class Submit>
Result<T> submitAndWait(const csp::Context& ctx, Server& server, WaitsFor<T>& waits,
                        std::uint64_t id, Submit submit) {
  const csp::Channel<T> applied = waits.add(id);
  const auto done = [](T result) { return Result<T>(std::move(result)); };
  const auto cancelled = [&] { return Result<T>(ctx.err()); };
  const auto stopped = [] { return Result<T>(base::Errc::Stopped); };
  const auto lost = [] { return Result<T>(base::Errc::TimeoutDueToLeaderFail); };
  const auto waitUntil = [&](const auto& isLost) {
    return csp::select(csp::recv(applied, done), csp::recv(isLost, lost),
                       csp::recv(ctx.done(), cancelled),
                       csp::recv(server.done(), stopped));
  };
  Error error = ctx.err();  // the deadline may have passed while the request was queued
  if (!error) error = submit();
  Result<T> result = error ? Result<T>(error) : waitUntil(server.termIsOver());
  if (result.error() == base::Errc::TimeoutDueToLeaderFail) {
    result = waitUntil(csp::after(server.transferTimeLeft()));
  }
  if (result) return result;
  waits.remove(id);  // the entry may have been applied just before this call
  return csp::select(csp::recv(applied, done), csp::otherwise([&] { return result; }));
}

/// Proposes one entry that contains the request ID `id`, waits as submitAndWait() does,
/// and counts the proposal in the server's metrics. A retry after any error but
/// ProposalDropped and std::errc::no_buffer_space can apply the entry twice.
template <class T>
Result<T> proposeAndWait(const csp::Context& ctx, Server& server, WaitsFor<T>& waits,
                         std::uint64_t id, std::string entry) {
  const auto submit = [&] { return server.propose(ctx, std::move(entry)); };
  Metrics& metrics = server.metrics();
  ++metrics.proposalsPending;
  Result<T> result = submitAndWait(ctx, server, waits, id, submit);
  --metrics.proposalsPending;
  if (!result) ++metrics.proposalsFailed;
  return result;
}

}  // namespace server
