// LeadershipTransfer: transfers the leadership without losing a proposal.
//
// Raft drops proposals during a transfer. The leader therefore holds them at a
// ProposalGate, and its node forwards them to the new leader afterwards. Their proposers
// must keep waiting although the term has ended, so every member records when it last saw
// a transfer.
//
// etcd: MoveLeader in server/etcdserver/server.go, which holds no proposals back. Tested
// by server/leadership_transfer_test.cpp.
#pragma once

#include <functional>
#include <utility>

#include "csp/context.hpp"
#include "csp/timer.hpp"
#include "raft/status.hpp"
#include "server/proposal_gate.hpp"
#include "server/storage/options.hpp"

namespace server {

/// One member's part in leadership transfers. Any thread may call it.
class LeadershipTransfer {
 public:
  /// The calls to the member. The first three are those of node::Node.
  struct Hooks {
    std::function<raft::Status()> status;
    std::function<Error(const csp::Context&, raftpb::Message)> step;
    std::function<Error(const csp::Context&, raft::NodeId)> transferLeadership;
    std::function<Error(const csp::Context&)> read;  ///< Performs a linearizable read.
  };

  /// `options` and `until` must outlive this object. Cancelling `until` ends a transfer.
  LeadershipTransfer(const Options& options, const csp::Cancellable& until, Hooks hooks)
      : options_(options), until_(until), hooks_(std::move(hooks)) {}

  /// Starts a transfer to `transferee`, and holds proposals back until another member
  /// leads or Raft has abandoned the transfer, which takes about an election timeout.
  /// Returns an error only if the node did not receive the request.
  Error transferTo(const csp::Context& ctx, raft::NodeId transferee);

  /// Waits until this member is not transferring its leadership, and then returns the
  /// result of `propose()`. If `ctx` ends first, returns its error instead.
  template <class Propose>
  Error pass(const csp::Context& ctx, Propose propose) {
    return proposalGate_.pass(ctx, std::move(propose));
  }

  /// Passes a peer's message to the node. A forwarded proposal waits as in pass().
  Error step(const csp::Context& ctx, raftpb::Message m);

  /// Returns for how much longer a transfer can explain a missing leader or a proposal
  /// that outlives its term. The result is zero if there was no recent transfer.
  csp::Duration timeLeft() const;

  /// After a transfer, waits until the new leader has the proposals that this member was
  /// still forwarding, but for little more than an election timeout.
  void flushForwardedProposals();

 private:
  void awaitAbort(const csp::Context& ctx);
  void noteTransfer();

  const Options& options_;
  const csp::Cancellable& until_;
  const Hooks hooks_;
  ProposalGate proposalGate_;
  csp::Atomic<csp::TimePoint> transferEnd_ = csp::TimePoint();
};

}  // namespace server
