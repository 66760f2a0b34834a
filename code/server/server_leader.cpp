// What a server does because it leads, or to end that. Tested by
// etcdserver/leases_test.cpp and etcdserver/membership_test.cpp.
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "server/server.hpp"

namespace server {

// The node looks at the term: see raft/propose_in_term.hpp.
Error Server::proposeInTerm(const csp::Context& ctx, raft::Term term,
                            raftpb::Entries entries) {
  return node_->step(ctx, {.type = raftpb::MessageType::MsgProp,
                           .term = term,
                           .entries = std::move(entries)});
}

Error Server::moveLeader(const csp::Context& ctx, raft::NodeId transferee) {
  Error error = node_->transferLeadership(ctx, transferee);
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
