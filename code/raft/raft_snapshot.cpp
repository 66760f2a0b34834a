// Snapshots (§7): catching up a follower whose next entries have been compacted.
//
// The leader sends the application's whole state, and pauses replication until the
// follower has it. The follower replaces its log and its configuration with the snapshot.
//
// The leader accepts any snapshot from which its log can continue. The application may
// send a newer snapshot than requested, or none if the follower obtained one in another
// way (raft#110).
//
// Tested by raft/raft_snapshot_test.cpp and raft/raft_restore_test.cpp.
#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.hpp"
#include "raft/confchange/restore.hpp"
#include "raft/raft.hpp"

namespace raft {

using base::Errc;
using base::text;
using raftpb::Message;
using raftpb::MessageType;
using ProgressState = tracker::StateType;

namespace {

// Formats as protobuf does in etcd's log: "voters:1 voters:2 auto_leave:false".
std::string inProtobufsWords(const raftpb::ConfState& members) {
  std::string out;
  const auto add = [&out](std::string_view field, const std::vector<NodeId>& ids) {
    for (const NodeId id : ids) out += text(field, ":", id, " ");
  };
  add("voters", members.voters);
  add("learners", members.learners);
  add("voters_outgoing", members.votersOutgoing);
  add("learners_next", members.learnersNext);
  return out + "auto_leave:" + (members.autoLeave ? "true" : "false");
}

}  // namespace

// Snapshots are large, so none is sent to a follower that has not responded recently. A
// follower that acknowledged an index beyond the log may appear to need a snapshot before
// one exists. Nothing is sent in that case; etcd panics.
bool Raft::maybeSendSnapshot(NodeId to, tracker::Progress& pr) {
  if (!pr.recentActive()) {
    debug("ignore sending snapshot to ", hex(to), " since it is not recently active");
    return false;
  }
  const Result<SnapshotPtr> snapshot = raftLog_.snapshot();
  if (!snapshot) {
    RAFT_CHECK(snapshot.error() == Errc::SnapshotTemporarilyUnavailable,
               "a storage has a snapshot, or will have one soon");
    debug(hex(id()), " failed to send snapshot to ", hex(to),
          " because snapshot is temporarily unavailable");
    return false;
  }
  const raftpb::SnapshotMetadata& at = (*snapshot)->metadata;
  const bool isFalse = pr.match() > raftLog_.lastIndex();  // an impossible index
  if (at.index == 0 && isFalse) return false;
  RAFT_CHECK(at.index != 0, "what is compacted is in a snapshot");
  debug(hex(id()), " [firstindex: ", raftLog_.firstIndex(),
        ", commit: ", raftLog_.committed(), "] sent snapshot[index: ", at.index,
        ", term: ", at.term, "] to ", hex(to), " [", toString(pr), "]");
  pr.becomeSnapshot(at.index);
  debug(hex(id()), " paused sending replication messages to ", hex(to), " [",
        toString(pr), "]");
  send({.type = MessageType::MsgSnap, .to = to, .snapshot = *snapshot});
  return true;
}

// Handles the application's report on sending a snapshot. In both cases the leader probes
// before sending more, because only the follower's next response shows what it has.
void Raft::handleSnapStatus(const Message& m, tracker::Progress& pr) {
  if (pr.state() != ProgressState::StateSnapshot) return;
  if (m.reject) {
    pr.becomeProbeAfterFailure();
  } else {
    pr.becomeProbe();
  }
  debug(hex(id()), " snapshot ", m.reject ? "failed" : "succeeded",
        ", resumed sending replication messages to ", hex(m.from), " [", toString(pr),
        "]");
  pr.pause();
}

// Resumes replication if the follower's acknowledged index connects to the leader's log,
// whether or not the follower used the snapshot that the leader sent.
void Raft::leaveSnapshot(NodeId from, tracker::Progress& pr) {
  if (pr.match() + 1 < raftLog_.firstIndex()) return;
  debug(hex(id()), " recovered from needing snapshot, resumed sending replication ",
        "messages to ", hex(from), " [", toString(pr), "]");
  pr.becomeProbe();
  pr.becomeReplicate();
}

void Raft::handleSnapshot(const Message& m) {
  heardFromLeader(m.from);
  const SnapshotPtr snapshot =
      m.snapshot ? m.snapshot : std::make_shared<const raftpb::Snapshot>();
  const bool restored = restore(snapshot);
  const raftpb::SnapshotMetadata& at = snapshot->metadata;
  info(hex(id()), " [commit: ", raftLog_.committed(), "] ",
       restored ? "restored" : "ignored", " snapshot [index: ", at.index,
       ", term: ", at.term, "]");
  send({.type = MessageType::MsgAppResp,
        .to = m.from,
        .index = restored ? raftLog_.lastIndex() : raftLog_.committed()});
}

// Returns false if the snapshot is ignored and the node keeps its log.
bool Raft::restore(const SnapshotPtr& snapshot) {
  const raftpb::SnapshotMetadata& at = snapshot->metadata;
  if (at.index <= raftLog_.committed() || !isOurs(at.confState)) return false;
  if (raftLog_.matchTerm({.term = at.term, .index = at.index})) {
    // We have its last entry, so we have all before it, and now we know it is committed.
    sayWhatBecomesOf(at, "fast-forwarded commit to");
    raftLog_.commitTo(at.index);
    return false;
  }
  raftLog_.restore(snapshot);
  restoreMembers(at.confState);
  sayWhatBecomesOf(at, "restored");
  return true;
}

// Returns whether this node is in the snapshot's configuration. If not, the snapshot
// predates the node's addition or is meant for another node.
bool Raft::isOurs(const raftpb::ConfState& members) const {
  const auto has = [this](const std::vector<NodeId>& ids) {
    return std::ranges::contains(ids, id());
  };
  if (has(members.voters) || has(members.learners) || has(members.votersOutgoing)) {
    return true;
  }
  config_.logger(
      Level::Warning,
      text(hex(id()), " attempted to restore snapshot but it is not in the ConfState ",
           inProtobufsWords(members), "; should never happen"));
  return false;
}

void Raft::sayWhatBecomesOf(const raftpb::SnapshotMetadata& at,
                            std::string_view what) const {
  const EntryId last = raftLog_.lastEntryId();
  info(hex(id()), " [commit: ", raftLog_.committed(), ", lastindex: ", last.index,
       ", lastterm: ", last.term, "] ", what, " snapshot [index: ", at.index,
       ", term: ", at.term, "]");
}

// Takes the configuration from the snapshot, because the node never receives the entries
// that changed it.
void Raft::restoreMembers(const raftpb::ConfState& members) {
  const confchange::Changer nobody{
      .members = {},
      .lastIndex = raftLog_.lastIndex(),
      .window = tracker::Inflights(config_.maxInflightMsgs, config_.maxInflightBytes)};
  auto restored = confchange::restore(nobody, members);
  RAFT_CHECK(restored, "a snapshot has the members of a cluster");
  switchToConfig(*std::move(restored));
}

void Raft::switchToConfig(tracker::ProgressTracker members) {
  trk_ = std::move(members);
  info(hex(id()), " switched to configuration ", toString(trk_.config));
#if STAGE >= MEMBERSHIP
  if (state() == StateType::StateLeader) leadNewMembers();
#endif
}

// Records that the application has applied the snapshot, so later entries can follow.
void Raft::appliedSnap(const SnapshotPtr& snapshot) {
  const Index index = snapshot->metadata.index;
  raftLog_.stableSnapTo(index);
  appliedTo({.last = index});
}

}  // namespace raft
