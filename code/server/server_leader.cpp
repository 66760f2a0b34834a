// Leader-only proposals, leadership checks, campaigns and transfers. Tested by
// etcdserver/services/leases_test.cpp and etcdserver/services/membership_test.cpp.
#include <tuple>
#include <utility>
#include <vector>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "server/server.hpp"

namespace server {

// The node checks the term: see raft/propose_in_term.hpp.
Error Server::proposeInTerm(const csp::Context& ctx, raft::Term term,
                            raftpb::Entries entries) {
  return node_->step(ctx, {.type = raftpb::MessageType::MsgProp,
                           .term = term,
                           .entries = std::move(entries)});
}

Error Server::confirmLeadership(const csp::Context& ctx) {
  const auto confirmed = csp::Channel<csp::Unit>::make(1, "confirmed");
  const auto notify = [confirmed] { confirmed.send({}); };
  if (driver_->tryConfirmLeadership(notify) && arrivesSoon(ctx, confirmed)) return {};
  return linearizableReadNotify(ctx);
}

// The only voter has no competing candidates, so it need not wait for an election
// timeout. A candidate does not campaign again, because its vote's fsync may outlast a
// tick.
void Server::campaignIfAlone() {
  auto voters = members();
  std::erase_if(voters, [](const MemberInfo& each) { return each.isLearner; });
  if (voters.size() != 1 || voters.front().id != options_.peer.id) return;
  if (status().softState.raftState != raft::StateType::StateFollower) return;
  std::ignore = node_->campaign(until_.context);
}

Error Server::moveLeader(const csp::Context& ctx, raft::NodeId transferee) {
  Error error = handOver(ctx, transferee);
  while (!error && lead() != transferee) {
    csp::select(csp::recv(csp::after(options_.heartbeatInterval / 10), [] {}),
                csp::recv(ctx.done(), [&] { error = ctx.err(); }),
                csp::recv(done(), [&] { error = base::Errc::Stopped; }));
  }
  return error;
}

bool Server::isActiveSince(raft::NodeId id, csp::TimePoint then) const {
  const auto peer = transport_.find(id);
  return id == options_.peer.id || (peer && peer->status().isActiveSince(then));
}

}  // namespace server
