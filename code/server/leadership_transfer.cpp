// Runs a leadership transfer, and recognizes the transfers of other members by their
// messages. Tested by server/leadership_transfer_test.cpp.
#include "server/leadership_transfer.hpp"

#include <algorithm>
#include <tuple>

namespace server {
namespace {

// One election timeout for the transfer, and one to commit the forwarded proposals.
constexpr int kTransferTimeouts = 2;

}  // namespace

// The node's proposal channel is unbuffered. When the gate is empty, the node has
// therefore received every earlier proposal, and appends it before the transfer starts.
Error LeadershipTransfer::transferTo(const csp::Context& ctx, raft::NodeId transferee) {
  const csp::TimePoint end = csp::fromNow(options_.electionTimeout);
  const auto waitUntil = [&](const auto& isDone) {
    while (!isDone()) {
      if (csp::Clock::now() >= end || ctx.err() || until_.context.err()) return false;
      std::ignore = csp::after(options_.heartbeatInterval / 10).recv();
    }
    return true;
  };
  const auto hasSuccessor = [&] {
    const raft::NodeId lead = hooks_.status().softState.lead;
    return lead == transferee || (lead != raft::kNone && lead != options_.peer.id);
  };
  proposalGate_.close();
  waitUntil([this] { return proposalGate_.isEmpty(); });
  noteTransfer();
  const Error error = hooks_.transferLeadership(ctx, transferee);
  if (!error && !waitUntil(hasSuccessor)) awaitAbort(ctx);
  proposalGate_.open();
  return error;
}

// Raft abandons a transfer after an election timeout of ticks, which fall behind the
// clock when the process stalls, and drops proposals until then. The ticks also pause
// while the disk hangs, so the wait needs a limit. It counts polls, which stall with the
// ticks.
void LeadershipTransfer::awaitAbort(const csp::Context& ctx) {
  const csp::Duration interval = csp::Duration(options_.heartbeatInterval) / 10;
  for (auto polls = kTransferTimeouts * options_.electionTimeout / interval;
       polls > 0 && !ctx.err() && !until_.context.err(); --polls) {
    std::ignore = csp::after(interval).recv();
    if (hooks_.status().leadTransferee == raft::kNone) return;
  }
}

// The transferee receives MsgTimeoutNow, and the other voters receive its vote request,
// which is the only kind of vote request that has a context.
Error LeadershipTransfer::step(const csp::Context& ctx, raftpb::Message m) {
  using raftpb::MessageType;
  const bool isTransferVote = m.type == MessageType::MsgVote && !m.context.empty();
  if (isTransferVote || m.type == MessageType::MsgTimeoutNow) noteTransfer();
  const auto step = [&] { return hooks_.step(ctx, std::move(m)); };
  return m.type == MessageType::MsgProp ? proposalGate_.pass(ctx, step) : step();
}

void LeadershipTransfer::noteTransfer() {
  transferEnd_ = csp::fromNow(kTransferTimeouts * options_.electionTimeout);
}

csp::Duration LeadershipTransfer::timeLeft() const {
  return std::max(transferEnd_.load() - csp::Clock::now(), csp::Duration::zero());
}

// Followers may still have proposals on their way to this member. The read then follows
// those proposals to the new leader, so its response shows that they have arrived.
void LeadershipTransfer::flushForwardedProposals() {
  if (timeLeft() == csp::Duration::zero()) return;
  const raft::NodeId lead = hooks_.status().softState.lead;
  if (lead == raft::kNone || lead == options_.peer.id) return;
  std::ignore = csp::after(options_.heartbeatInterval).recv();
  const auto [soon, cancel] = csp::withTimeout(until_.context, options_.electionTimeout);
  std::ignore = hooks_.read(soon);  // a shutdown cannot wait any longer
  cancel();
}

}  // namespace server
