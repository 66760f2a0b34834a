// One turn's decisions, and what each door leads to. Tested by node/loop_test.cpp.
#include "node/loop.hpp"

#include <memory>
#include <tuple>
#include <utility>

namespace node {

using raft::kNone;

Loop::Loop(raft::RawNode rawNode, Doors doors, raft::Logger logger)
    : rawNode_(std::move(rawNode)),
      doors_(std::move(doors)),
      logger_(std::move(logger)) {}

void Loop::openDoors() {
  if (rawNode_.lead() != lead_) changeLeader();
#if STAGE >= MEMBERSHIP
  const bool isOut = removed_ && !rawNode_.hasProgress(rawNode_.id());
  propc = lead_ == kNone || isOut ? nullptr : doors_.propc;
#else
  propc = lead_ == kNone ? nullptr : doors_.propc;
#endif

  if (!advancec && rawNode_.hasReady()) {
    // Nobody may be there to take it. If another case wins, we come back here and offer a
    // larger one: batching, for nothing.
    rd = std::make_shared<const raft::Ready>(rawNode_.readyWithoutAccept());
    readyc = doors_.readyc;
  }
}

void Loop::changeLeader() {
  const raft::NodeId now = rawNode_.lead();
  logger_(raft::Level::Info,
          describeLeaderChange(rawNode_.id(), lead_, now, rawNode_.term()));
  lead_ = now;
#if STAGE >= MEMBERSHIP
  removed_ = false;  // whom a leader speaks to may be a member again
#endif
}

void Loop::propose(Proposal p) {
  p.message.from = rawNode_.id();
#if STAGE >= API
  const Error verdict = stepIfClaimed(p);
#else
  const Error verdict = rawNode_.step(std::move(p.message));
#endif
  if (p.result) p.result.send(verdict);  // there is room for one, so this never blocks
}

// Local notes come from Node itself; it lets no others in.
void Loop::step(raftpb::Message m) {
#if STAGE >= READY
  std::ignore = raft::isLocalMsg(m.type)
                    ? rawNode_.stepInside(std::move(m))
                    : rawNode_.step(std::move(m));  // and nobody waits to hear
#else
  const bool stranger = !raft::isLocalMsgTarget(m.from) && !rawNode_.hasProgress(m.from);
  if (raft::isResponseMsg(m.type) && stranger) return;  // it was never asked anything
  std::ignore = rawNode_.step(std::move(m));            // and nobody waits to hear
#endif
}

void Loop::tick() {
  rawNode_.tick();
}

void Loop::handOver() {
  rawNode_.acceptReady(*rd);
  readyc = nullptr;
#if STAGE >= ASYNC_STORAGE
  if (rawNode_.asyncStorageWrites()) return rd.reset();  // the next may come at once
#endif
  advancec = doors_.advancec;
}

void Loop::advance() {
  rawNode_.advance(*rd);
  rd = nullptr;
  advancec = nullptr;
}

void Loop::report(Channel<raft::Status> reply) {
#if STAGE >= TRANSFER
  raft::Status status = rawNode_.status();
  status.progress = rawNode_.progress();
  status.config = rawNode_.members();
  reply.send(std::move(status));
#else
  reply.send(rawNode_.status());
#endif
}

#if STAGE >= MEMBERSHIP
// A snapshot that came while the application was busy has newer members than the change
// that it applies. So nothing is changed. (etcd makes the change all the same:
// etcd#11510) Nor is the application told of them: in a snapshot of its own, of the older
// entry, they would be wrong.
//
// Whoever is removed has nobody to propose to. A node that was no member yet is another
// matter: it may be one by now, and not know it.
void Loop::applyConfChange(const raftpb::ConfChangeV2& change) {
  const bool wasMember = rawNode_.hasProgress(rawNode_.id());
  const raftpb::ConfState members =
      rawNode_.isRestoring() ? raftpb::ConfState() : rawNode_.applyConfChange(change);
  if (wasMember && !rawNode_.hasProgress(rawNode_.id())) removed_ = true;
  doors_.confstatec.send(members);  // to whoever brought the change, and waits for them
}

#endif
void Loop::stop() {
  running = false;
  doors_.done.close();
}

std::string describeLeaderChange(raft::NodeId id, raft::NodeId before, raft::NodeId now,
                                 raft::Term term) {
  const std::string at = " at term " + std::to_string(term);
  const std::string node = "raft.node: " + raft::hex(id);
  if (now == kNone) return node + " lost leader " + raft::hex(before) + at;
  if (before == kNone) return node + " elected leader " + raft::hex(now) + at;
  return node + " changed leader from " + raft::hex(before) + " to " + raft::hex(now) +
         at;
}

}  // namespace node
