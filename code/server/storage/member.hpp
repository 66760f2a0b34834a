// Member: one member of a cluster, with its disk and its application.
//
// Raft returns its pending work in a Ready, which is processed in this order:
//
//   1. write     entries, hard state, a leader's snapshot
//   2. send      messages, whose claims now survive a crash of this member
//   3. apply     committed entries, including membership changes
//   4. advance   Raft may return the next Ready
//
// After a crash, only the disk remains. The application starts from the last snapshot,
// and Raft returns the later entries again as soon as it knows that they are committed. A
// member whose first start was interrupted counts as new again.
//
// etcd: raftNode.start in server/etcdserver/raft.go; applyEntries, snapshot and
// compactRaftLog in server.go. Tested by server/storage/member_test.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#if STAGE >= SERVER
#include <optional>
#endif
#include <utility>
#include <vector>

#if STAGE >= SERVER
#include "node/locked_storage.hpp"
#else
#include "raft/memory_storage.hpp"
#endif
#include "raft/rawnode.hpp"
#include "server/storage/application.hpp"
#include "snap/disk_storage.hpp"

namespace server {

using base::Error;
using base::Result;

/// When snapshots are taken, and how much of the log is kept. The defaults for the
/// numbers of entries and the segment size are etcd's.
struct Limits {
  raft::Index snapshotCount = 10'000;  ///< Entries between snapshots; must not be 0.
  raft::Index catchUpEntries = 5'000;  ///< Entries kept in memory for slow followers.
  std::uint64_t segmentSize = wal::kSegmentSize;  ///< Size of a log segment, in bytes.
#if STAGE >= SERVER
  bool savesAside = false;  ///< Whether snapshots are written in the background.
#endif
#if STAGE >= SEAT
  /// If false, the whole log is kept: see server/witness.hpp.
  bool makesSnapshots = true;
#endif
#if STAGE >= SERVER
  snap::Aside* aside = nullptr;  ///< Runs the background writes. If null, a thread does.
#endif
#if STAGE >= DATABASE_FILE
  /// Whether state files are streamed to peers: see server/storage/state_files.hpp.
  bool streamsFiles = false;
#endif
#if STAGE >= API
  /// Whether reads may bypass the disk: see server/driver/confirmer.hpp.
  bool readsAside = false;
#endif
#if STAGE >= SERVER

  /// A Server also takes a snapshot when the entries since the last one are larger than
  /// both this and half the state: see server/storage/snapshot_policy.hpp.
  std::uint64_t snapshotBytes = 32U << 20U;

  /// A Server keeps fewer than catchUpEntries in memory if they are larger than this.
  std::uint64_t catchUpBytes = 32U << 20U;

  /// While this many bytes of committed entries wait for the application, a Server
  /// rejects proposals and drops the leader's appends.
  std::uint64_t maxApplyQueueBytes = 256U << 20U;

  /// While its log has this many bytes of uncommitted entries, a leader drops proposals.
  std::uint64_t maxUncommittedBytes = 256U << 20U;
#endif
#if STAGE >= AUTH

  /// Whether the entries are etcd's, so that a Server keeps a cluster version in them:
  /// see server/version/versions.hpp.
  bool isEtcdMember = false;
#endif
};

/// Persists and applies one member's Readies. Only one thread may call it at a time.
class Member {
 public:
  /// Opens the member's storage in `directory`, or creates it. `application` must be
  /// empty, and is restored from the last snapshot. Both must outlive the Member. Returns
  /// wal::Errc::MetadataConflict if the directory belongs to another member.
  static Result<Member> open(fs::Directory& directory, raft::NodeId id,
                             Application& application, Limits limits = {});
#if STAGE >= SERVER

  /// Like open(), for a storage that the caller has opened and whose contents are
  /// `found`.
  static Result<Member> load(Result<snap::DiskStorage> disk, snap::Found found,
                             raft::NodeId id, Application& application, Limits limits);
#endif

  /// Returns a Config with the ID and the storage for this member's RawNode.
  raft::Config config() const;

  /// Returns whether nothing has been written yet. In a new cluster, call
  /// RawNode::bootstrap next. A member that joins an existing cluster must not call it,
  /// and waits for the leader instead.
  bool isNew() const;

  /// Returns whether the member has applied its own removal since it was opened.
  bool isRemoved() const { return isRemoved_; }
#if STAGE >= SERVER

  /// Returns the index of the last entry that was handed over to be applied. Another
  /// thread may not have applied that entry yet.
  raft::Index handedOver() const { return applied_; }

  /// Returns the newest format in the log: see server/storage/formats.hpp.
  unsigned format() const;
  /// Records `format` in the log, which older programs then refuse to open.
  Error saveFormat(unsigned format);
#endif

  /// Persists the Ready's entries, hard state and snapshot, after which its messages may
  /// be sent. After an Error the member must stop, because the disk's state is unknown.
  Error write(const raft::Ready& rd);

  /// Passes a committed change to Raft, like RawNode::applyConfChange. A result without
  /// voters means that the next Ready contains a leader's snapshot.
  using ApplyConfChange =
      std::function<raftpb::ConfState(const raftpb::ConfChangeV2& change)>;

  /// Applies the Ready's snapshot and committed entries. Takes a snapshot after
  /// snapshotCount entries, or when a new member may need a snapshot that lists it.
  Error apply(const raft::Ready& rd, const ApplyConfChange& applyConfChange);
#if STAGE >= SERVER

  /// Sends a message to another member.
  using Send = std::function<void(const raftpb::Message&)>;

  /// Writes, sends and applies a Ready, but does not advance the node. A leader sends
  /// before it writes. After an Error the member must stop.
  Error carryOut(const raft::Ready& rd, const Send& send,
                 const ApplyConfChange& applyConfChange);

  // The following steps of carryOut do not call the application. A caller that uses them
  // applies the entries itself.

  /// Writes the Ready and sends its messages in the right order. Also completes a
  /// snapshot that was written in the background, for which an empty Ready is enough.
  Error persist(const raft::Ready& rd, const Send& send);

  /// Writes the last `fileBytes` of the Ready's snapshot to a state file, and returns the
  /// Ready without those bytes.
  Result<raft::Ready> saveReceivedFile(const raft::Ready& rd, std::size_t fileBytes);

  /// Returns the checksum of the state file that arrived for a snapshot, if it is known.
  using ChecksumOf =
      std::function<std::optional<std::uint32_t>(const raftpb::SnapshotMetadata&)>;

  /// Lets the member save a leader's snapshot without reading a streamed state file.
  void setReceivedChecksums(ChecksumOf checksumOf) {
    receivedChecksumOf_ = std::move(checksumOf);
  }

  /// Applies the membership changes among committed entries. Returns the number of
  /// entries before the first change that a leader's snapshot has overtaken, or of all.
  std::ptrdiff_t applyMembership(const raftpb::Entries& entries,
                                 const ApplyConfChange& applyConfChange);

  /// Adopts the index and the members of a persisted snapshot. Returns its state file, or
  /// null if it has none.
  Result<fs::FilePtr> restoreMembership(const raftpb::SnapshotMetadata& snapshot);

  /// Saves this member's own snapshot, and drops the entries up to `compactIndex` from
  /// memory. If there are many, the following writes drop the rest. `file` may be null.
  /// isSavingSnapshot() must be false.
  Error saveSnapshot(const raftpb::Snapshot& snapshot, snap::WriteState file,
                     raft::Index compactIndex);

  /// Returns whether a snapshot that is written in the background is still incomplete.
  bool isSavingSnapshot() const { return disk_.isSavingAside(); }

  /// Returns Raft's configuration after the entry at handedOver().
  const raftpb::ConfState& members() const { return members_; }
#endif
#if STAGE >= JOIN_ETCD

  /// Fsyncs the commit index of the Readies that have been written.
  Error syncCommitIndex() { return disk_.sync(); }

  /// Fsyncs the commit index of a persisted Ready that commits any membership change.
  Error syncVoterChange(const raft::Ready& rd);
#endif

 private:
#if STAGE >= SERVER
  using Log = node::LockedStorage;  // the node reads it on its own thread
#else
  using Log = raft::MemoryStorage;
#endif

  Member(raft::NodeId id, Application& application, Limits limits, snap::DiskStorage disk)
      : id_(id), application_(&application), limits_(limits), disk_(std::move(disk)) {}

  void restore(const raftpb::Snapshot& snapshot);
  void setMembers(raftpb::ConfState members);
  bool needsSnapshot() const;
  Error makeSnapshot();
#if STAGE >= SERVER
  void sendAll(const std::vector<raftpb::Message>& messages, const Send& send);
  Error syncRemovalOfSecondVoter(const raft::Ready& rd);
  void dropCompactedEntries(const raftpb::Entries& appended);

  // For applications that keep their state in a file.
  Error writeSnapshot(const raftpb::Snapshot& snapshot);
  Error writeFiles(const raftpb::Snapshot& snapshot, snap::WriteState state);
  Error restoreFile(const raftpb::SnapshotMetadata& snapshot);
  Result<raft::SnapshotPtr> withFile(const raft::SnapshotPtr& snapshot) const;
  Error sendSnapshots(const Send& send);
#endif

  raft::NodeId id_;
  Application* application_;
  Limits limits_;
  snap::DiskStorage disk_;
  std::shared_ptr<Log> log_;
  raft::Index applied_ = 0;
  raftpb::ConfState members_;  // the configuration at applied_
  bool isRemoved_ = false;
#if STAGE >= SERVER
  bool isLeader_ = false;
  raft::Index fileAside_ = 0;               // snapshot whose file is being written
  std::vector<raftpb::Message> snapshots_;  // MsgSnap messages waiting to be sent
  raft::Index compactIndex_ = 0;            // the last entry to drop from memory
  ChecksumOf receivedChecksumOf_;
#endif
#if STAGE >= DATABASE_FILE
  raft::Index leastCount_ = limits_.snapshotCount;  // the configured value
#endif
};

/// Processes Readies until `node` has none. `send` receives the outgoing messages, and
/// must report a snapshot that is not delivered. Responses to readIndex are ignored.
Error carryOut(raft::RawNode& node, Member& member,
               const std::function<void(const raftpb::Message&)>& send);

}  // namespace server
