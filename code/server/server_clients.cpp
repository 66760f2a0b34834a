// What a server does for many clients at once: proposals that go together, and reads that
// don't wait for the disk. Tested by server/confirmer_test.cpp and
// etcdserver/v3_server_test.cpp.
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "server/server.hpp"

namespace server {

Error Server::proposeAll(const csp::Context& ctx, raftpb::Entries entries) {
  return node_->step(
      ctx, {.type = raftpb::MessageType::MsgProp, .entries = std::move(entries)});
}

// If nobody answers in the time of a heartbeat, the node may know why.
bool Server::isConfirmed() {
  const auto answer = csp::Channel<csp::Unit>::make(1, "confirmed");
  if (!confirmer_.ask([answer](raft::Index) { answer.send({}); })) return false;
  const auto [soon, cancel] =
      csp::withTimeout(until_.context, options_.heartbeatInterval);
  const bool hasCome = csp::select(csp::recv(answer, [] { return true; }),
                                   csp::recv(soon.done(), [] { return false; }));
  cancel();
  return hasCome;
}

Error Server::carryOutCommittedFirst(const raft::Ready& rd) {
  const auto halves = confirmer_.isOpen() ? committedFirst(rd, term_) : std::nullopt;
  if (rd.hardState) commit_ = rd.hardState->commit;
  if (halves) {
    confirmer_.commit(commit_);
    // This half has no messages, but a snapshot may have waited for its file until now.
    const auto send = [this](const raftpb::Message& snapshot) {
      events_.sent(snapshot);
      transport_.send(snapshot);
    };
    const Error error = member_->carryOut(halves->first, send, {});
    return error ? error : carryOut(halves->second);
  }
  confirmer_.close();
  if (const Error error = carryOut(rd)) return error;
  lastTerm_ = term_;
  lastLead_ = lead_;
  if (options_.limits.readsAside && lead_ == options_.peer.id) openConfirmer();
  return {};
}

// A new leader knows what is committed when an entry of its own is.
void Server::openConfirmer() {
  const auto term = member_->config().storage->term(commit_);
  if (member_->applied() != commit_ || !term || *term != term_) return;
  raft::quorum::MajorityConfig voters;
  for (const MemberInfo& each : cluster_.members()) {
    if (!each.isLearner) voters.insert(each.id);
  }
  confirmer_.open(term_, commit_, std::move(voters));
}

}  // namespace server
