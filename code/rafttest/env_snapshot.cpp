// The state machine of the simulated nodes. Its state is the concatenated data of all
// applied entries. The state is stored as the storage's snapshot and rewritten after each
// entry, so a follower always receives the newest snapshot and a restarted node keeps
// what it had applied.
//
// etcd: processAppend and processApply of rafttest. Tested by
// rafttest/env_snapshot_test.cpp.
#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#if STAGE >= MEMBERSHIP
#include "raft/confchange/entry.hpp"
#endif
#include "raftpb/describe.hpp"
#include "rafttest/interaction_env.hpp"

namespace rafttest {

using base::text;

void InteractionEnv::write(EnvNode& node, const raft::HardState& hardState,
                           const raftpb::Entries& entries,
                           const raft::SnapshotPtr& snapshot) {
  if (snapshot) {
    const base::Error refused = node.storage->applySnapshot(*snapshot);
    RAFT_CHECK(!refused, "a node asks for no snapshot that it has");
  }
  node.storage->append(entries);
  if (hardState != raft::HardState()) node.storage->setHardState(hardState);
}

// Skips entries that the state already includes, because they were applied before a crash
// or are covered by a snapshot.
void InteractionEnv::apply(EnvNode& node, const raftpb::Entries& entries) {
  for (const raftpb::Entry& entry : entries) {
    const raftpb::Snapshot state = *node.storage->snapshot();
    if (entry.index <= state.metadata.index) continue;
    const Applied applied = applyOne(node, entry);
    const auto made = node.storage->createSnapshot(
        entry.index, applied.members, text(state.data.view(), applied.data.view()));
    RAFT_CHECK(made, "entries are applied in their order");
  }
}

#if STAGE >= MEMBERSHIP
// For a configuration change, the change's context is appended to the state.
InteractionEnv::Applied InteractionEnv::applyOne(EnvNode& node,
                                                 const raftpb::Entry& entry) {
  const auto change = raft::confchange::changeIn(entry);
  if (!change) return {.data = entry.data};
  return {.data = change->context, .members = node.raw->applyConfChange(*change)};
}
#else
InteractionEnv::Applied InteractionEnv::applyOne(EnvNode&, const raftpb::Entry& entry) {
  return {.data = entry.data};
}
#endif

// Returns the applied index for a restart, which Raft requires to be at most the commit
// index. Compacted entries were applied and therefore committed, so the stored commit
// index is raised to cover them. If the state is still ahead, Raft delivers the entries
// between the two indexes again.
raft::Index InteractionEnv::appliedOnDisk(raft::MemoryStorage& disk) {
  raft::HardState state = disk.initialState().hardState;
  const raft::Index compacted = disk.firstIndex() - 1;
  if (state.commit < compacted) {
    state.commit = compacted;
    disk.setHardState(state);
  }
  return std::min(disk.snapshot()->metadata.index, state.commit);
}

// Queues a MsgSnap like any other message, but without involving the sender's Raft. The
// receiver treats the sender as the leader, as in etcd.
std::string InteractionEnv::sendSnapshot(Directive& d) {
  const NodeId from = runningNodeIn(d, 0);
  const NodeId to = nodeIn(d, 1);
  if (wrong(d)) return "";
  raftpb::Message m{
      .type = raftpb::MessageType::MsgSnap,
      .to = to,
      .from = from,
      .term = node(from).raw->term(),
      .snapshot = std::make_shared<raftpb::Snapshot>(*node(from).storage->snapshot())};
  output_.print(describeMessage(m));
  queue({std::move(m)});
  return "";
}

// Reports the outcome of a MsgSnap, as a transport must. etcd's test language has no such
// directive, and the environment never reports an outcome automatically.
std::string InteractionEnv::reportSnapshot(Directive& d) {
  const NodeId from = runningNodeIn(d, 0);
  const NodeId to = nodeIn(d, 1);
  const std::string status = d.textOf("status", "");
  if (status != "finish" && status != "failure") {
    d.complain("say how it ended: status=finish or status=failure");
  }
  if (wrong(d)) return "";
  node(from).raw->reportSnapshot(to, status == "finish"
                                         ? raft::SnapshotStatus::SnapshotFinish
                                         : raft::SnapshotStatus::SnapshotFailure);
  changed(from);
  return "";
}

}  // namespace rafttest
