// The requests of a Server's clients, such as linearizable reads and backups. They run on
// the caller's thread. Tested by server/server_test.cpp.
#include <memory>
#include <system_error>
#include <utility>

#include "csp/select.hpp"
#include "csp/timer.hpp"
#if STAGE >= JOIN_ETCD
#include "server/membership/rejection.hpp"
#endif
#include "server/server.hpp"

namespace server {

using csp::recv;
using csp::select;
using csp::send;

Error Server::linearizableReadNotify(const csp::Context& ctx) {
  // Both ways of reading may signal, and neither may block.
  const auto readable = csp::Channel<csp::Unit>::make(2, "readable");
  const Reads::Reader notify = [readable] { readable.send({}); };
#if STAGE >= API
  if (driver_->tryFastRead(notify) && arrivesSoon(ctx, readable)) return {};
#endif
  const Error error = submitRead(ctx, [this, notify] { driver_->addRead(notify); });
  if (error) return error;
  return select(recv(readable, [] { return Error(); }),
                recv(ctx.done(), [&] { return ctx.err(); }),
                recv(done(), [] { return Error(base::Errc::Stopped); }));
}

Result<raftpb::Snapshot> Server::backup(const csp::Context& ctx) {
  using Backup = Result<raftpb::Snapshot>;
  const auto result = csp::Channel<std::shared_ptr<Backup>>::make(1, "backup");
  const Error error = submitRead(ctx, [this, result, ctx] {
    const auto onBackup = [result](Backup backup) {
      result.send(std::make_shared<Backup>(std::move(backup)));
    };
    driver_->addBackup(onBackup, ctx);
  });
  if (error) return error;
  return select(
      recv(result, [](const std::shared_ptr<Backup>& backup) { return *backup; }),
      recv(ctx.done(), [&] { return Backup(ctx.err()); }),
      recv(done(), [] { return Backup(base::Errc::Stopped); }));
}

Error Server::submitRead(const csp::Context& ctx, AddRead add) {
  return select(send(readers_, std::move(add), [] { return Error(); }),
                recv(ctx.done(), [&] { return ctx.err(); }),
                recv(done(), [] { return Error(base::Errc::Stopped); }));
}

#if STAGE >= API
Error Server::proposeAll(const csp::Context& ctx, raftpb::Entries entries,
                         const node::IsWanted& isWanted) {
  if (!driver_->acceptsProposals()) return make_error_code(std::errc::no_buffer_space);
  const auto offer = [&] { return node_->offer(ctx, std::move(entries), isWanted); };
  return transfer_.pass(ctx, offer);
}

// The ReadConfirmer does not retry, so after a heartbeat interval the caller asks Raft.
bool Server::arrivesSoon(const csp::Context& ctx, const csp::Channel<csp::Unit>& signal) {
  if (signal.size() > 0) return true;  // a single voter needs no timer
  const auto [soon, cancel] =
      csp::withTimeout(until_.context, options_.heartbeatInterval);
  const bool hasArrived = csp::select(csp::recv(signal, [] { return true; }),
                                      csp::recv(soon.done(), [] { return false; }),
                                      csp::recv(ctx.done(), [] { return false; }));
  cancel();
  return hasArrived;
}

#endif
#if STAGE >= LEASE
// The node checks the term: see raft/propose_in_term.hpp.
Error Server::proposeInTerm(const csp::Context& ctx, raft::Term term,
                            raftpb::Entries entries) {
  return node_->step(ctx, {.type = raftpb::MessageType::MsgProp,
                           .term = term,
                           .entries = std::move(entries)});
}

// A confirmation that arrives after the read has begun still counts, because the read
// also waits for the application, which may be far behind.
Error Server::confirmLeadership(const csp::Context& ctx) {
  const auto confirmed = csp::Channel<csp::Unit>::make(2, "confirmed");
  const auto notify = [confirmed] { confirmed.send({}); };
  if (driver_->tryConfirmLeadership(notify) && arrivesSoon(ctx, confirmed)) return {};
  const Error error = submitRead(ctx, [this, notify] { driver_->addRead(notify); });
  if (error) return error;
  return select(recv(confirmed, [] { return Error(); }),
                recv(ctx.done(), [&] { return ctx.err(); }),
                recv(done(), [] { return Error(base::Errc::Stopped); }));
}

Error Server::moveLeader(const csp::Context& ctx, raft::NodeId transferee) {
  Error error = transfer_.transferTo(ctx, transferee);
  while (!error && lead() != transferee) {
    csp::select(csp::recv(csp::after(options_.heartbeatInterval / 10), [] {}),
                csp::recv(ctx.done(), [&] { error = ctx.err(); }),
                csp::recv(done(), [&] { error = base::Errc::Stopped; }));
  }
  return error;
}

#endif
#if STAGE >= JOIN_ETCD
// A change that depends on an undecided learner could give the members different voters.
// A learner that is listed as a voter would let the Cluster remove Raft's last voter.
Error Server::checkUpdatedLearners(raftpb::ConfChangeType type, raft::NodeId id) const {
  if (dependsOnUndecided({type, id}, cluster_.undecidedLearners())) {
    return ChangeRejection::UndecidedLearner;
  }
  if (type == raftpb::ConfChangeType::ConfChangeRemoveNode &&
      node_->status().config.voters.ids() == std::vector{id}) {
    return ChangeRejection::LastVoter;
  }
  return {};
}

#endif
}  // namespace server
