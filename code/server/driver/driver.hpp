// Driver: everything that a server does with a Ready, without threads and clocks.
//
//   node ──Ready──> Driver ──> Member: the log on the disk
//                     ├──────> Hooks::send: the peers
//                     └──────> Applier: the queue of committed entries ──> application
//
// Server calls it on its Ready thread, and the simulator calls it step by step, so both
// run the same logic.
//
// Invariants:
// - The Ready thread neither calls the application nor waits for it. The one exception is
//   that it writes the snapshot's file if Limits::savesAside is false.
// - Membership changes are applied here, before the node is advanced. Raft's
//   configuration is therefore current even if the application is far behind.
// - A snapshot covers only entries whose commit index the log has been given.
// - A read is released only when the application has applied its read index.
//
// etcd: raftNode.start in server/etcdserver/raft.go. Tested by
// server/driver/driver_test.cpp and by the simulator.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "csp/context.hpp"
#include "csp/thread_safety.hpp"
#include "server/driver/applier.hpp"
#include "server/membership/started_members.hpp"
#if STAGE >= API
#include "server/driver/confirmer.hpp"
#endif
#include "server/driver/reads.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/storage/formats.hpp"
#include "server/storage/member.hpp"
#include "server/storage/snapshot_policy.hpp"
#include "server/storage/state.hpp"

namespace server {

/// Processes the Readies of one member.
class Driver {
 public:
  /// What the driver needs from its owner. No hook may wait for the application.
  struct Hooks {
    Member::Send send;                        ///< Any thread may call it.
    Member::ApplyConfChange applyConfChange;  ///< Passes a change to the node.

    /// Passes a ReadIndex request to the node. Call retryReads() if it gets no response.
    std::function<void(const base::Bytes& requestCtx)> readIndex;

    std::function<void()> onMembersChanged = [] {};  ///< The Cluster has new contents.
    std::function<void()> onNewFormat = [] {};       ///< Older programs must disconnect.
    std::function<void()> wakeApplier = [] {};       ///< Applier::runNext has work.
    std::function<void()> wakeDriver = [] {};        ///< maintain() has work; any thread.
  };

  /// The decision about a message from a peer.
  struct Admission {
    bool isAccepted = false;  ///< If it is true, the node must step the message.

    /// If it is set, the log has lost committed entries, and the member must stop.
    std::optional<std::string> lossEvidence = {};
  };

  /// `member` must have been opened with `state` and `limits`, and `state` must contain
  /// `cluster`. All three must outlive the driver. The IDs of reads depend on `now`.
  /// Returns an Error if the log has a format that the application cannot read.
  static Result<std::unique_ptr<Driver>> open(Member& member, Cluster& cluster,
                                              State& state, const Limits& limits,
                                              Hooks hooks, std::chrono::milliseconds now);

  // Only the Ready thread may call the following functions.

  /// Does everything that `rd` asks for, except for advancing the node. The committed
  /// entries are only enqueued. After an Error the member must stop.
  Error process(const raft::Ready& rd);

  /// Continues the snapshot work that needs no Ready. Call it after Hooks::wakeDriver,
  /// and about once a second. After an Error the member must stop.
  Error maintain();

  /// Ends the fast reads, whose heartbeats would keep the peers from electing another
  /// leader. Call it when the Ready thread ends. After an Error it has been called.
  void stop();

  /// Adds a linearizable read. Any thread may call `reader`, which must not block.
  void addRead(Reads::Reader reader);

  /// Receives a backup, or std::errc::not_supported if the state is in a file.
  using OnBackup = std::function<void(Result<raftpb::Snapshot>)>;

  /// Adds a linearizable read of the whole state. The apply thread calls `onBackup`,
  /// unless `ctx` has ended before the backup's turn.
  void addBackup(OnBackup onBackup, const csp::Context& ctx = {});

  void startReads();  ///< Sends one ReadIndex request for the reads that were added.
  void retryReads();  ///< Repeats the ReadIndex request that has got no response.

  // Any thread may call the following functions.

  /// Examines a message from a peer before the node gets it. While the apply queue is
  /// full, messages that would make the log longer are dropped.
  Admission admit(const raftpb::Message& m);

  /// Returns false while the apply queue is full.
  bool acceptsProposals() const {
    return applier_.queuedBytes() < limits_.maxApplyQueueBytes;
  }

#if STAGE >= API
  /// Starts a linearizable read that bypasses the Ready thread. Returns false if the
  /// ReadConfirmer is closed. If messages are lost, `reader` is never called.
  bool tryFastRead(Reads::Reader reader);

  /// Closes the ReadConfirmer until the end of a Ready. Call it while the disk hangs, so
  /// that the confirmer's heartbeats do not keep the peers from electing another leader.
  void suspendFastReads() { confirmer_.close(); }

  /// Returns true if the ReadConfirmer has consumed `m`. Call it before admit().
  bool intercept(const raftpb::Message& m) { return confirmer_.take(m); }

#endif
#if STAGE >= LEASE
  /// Like tryFastRead, but calls `confirmed` without waiting for the application.
  bool tryConfirmLeadership(Reads::Reader confirmed) {
    return confirmer_.ask(
        [confirmed = std::move(confirmed)](raft::Index) { confirmed(); });
  }

#endif
  const raft::Storage& log() const { return *log_; }  ///< Returns the persisted entries.

  /// Returns whether this member leads, and the log is not yet in the newest format.
  bool wantsNewFormat() const { return lead_ == id_ && formats_.mayRise(); }

  /// Returns the entry that activates the newest format, if all other members read that
  /// format. `versions` is the result of askVersions.
  std::optional<std::string> newFormatEntry(
      const std::vector<std::string>& versions) const;

  /// Returns whether the owner should propose an empty entry, so that a snapshot can
  /// release disk space. Two snapshots cannot have the same index.
  bool needsEmptyEntry() const { return needsEmptyEntry_; }

  /// Returns a channel that is closed when an entry is applied whose term is later than
  /// that of every proposal which the node has accepted so far.
  csp::RecvChannel<csp::Unit> termIsOver();

  raft::Term term() const { return term_; }    ///< Returns the term of the last Ready.
  raft::NodeId lead() const { return lead_; }  ///< Returns the leader of the last Ready.
  unsigned format() const { return formats_.now(); }  ///< Returns the log's format.

  /// Returns the members, and marks those that have ever started as promoted.
  std::vector<MemberInfo> startedMembers() const { return started_.members(); }

  Applier& applier() { return applier_; }  ///< Returns the queue of committed entries.

 private:
  struct ReceivedFile {
    std::weak_ptr<const raftpb::Snapshot> snapshot;
    std::size_t bytes = 0;  // at the end of the snapshot's data
  };

  Driver(Member& member, Cluster& cluster, State& state, const Limits& limits,
         Hooks hooks, std::chrono::milliseconds now);
  Error processSteps(const raft::Ready& rd);
  Error maintainSteps();
  Error inspect(const raft::Ready& rd);
  void applyCommitted(const raftpb::Entries& entries);
  void releaseReads();

  void noteReceivedFile(const raft::SnapshotPtr& snapshot);
  Error persistAndRestore(const raft::Ready& rd);
  Error advanceSnapshot();
  void requestSnapshot(const StateSize& size);
  Error saveCapturedSnapshot();
#if STAGE >= API
  void updateConfirmer(const raft::Ready& rd);
  void openConfirmer();
#endif
#if STAGE >= AUTH
  std::ptrdiff_t applyToCluster(const raftpb::Entries& entries,
                                const Member::ApplyConfChange& applyConfChange);
#endif
#if STAGE >= JOIN_ETCD
  Error checkEtcdSupport(const raft::Ready& rd) const;
  void enqueueSnapshot(const Applier::OnCapture& onCapture);
  void snapshotIfNeeded();
  raft::Index takeCompactIndex(raft::Index snapshotIndex);
#endif

  const Limits limits_;
  const Hooks hooks_;
  const std::shared_ptr<const raft::Storage> log_;
  const raft::NodeId id_;
  const Member::Send send_;  // every outgoing message passes through it
  Cluster& cluster_;
  State& state_;
  Formats formats_;
  StartedMembers started_;
  LossDetector lossDetector_;
  Applier applier_;
  csp::Atomic<raft::Term> term_;
  csp::Atomic<raft::NodeId> lead_ = raft::kNone;
  csp::Atomic<raft::Term> newestLeaderTerm_ = 0;  // of the admitted messages
  csp::Atomic<bool> needsEmptyEntry_ = false;
#if STAGE >= API
  ReadConfirmer confirmer_{id_, send_};
#endif

  // Only the Ready thread uses these fields.
  Member& member_;
  Reads reads_;
  SnapshotPolicy policy_;
  raft::Index commit_;
  raft::Index advancedIndex_ = 0;            // the node knows that this index is applied
  raftpb::SnapshotMetadata newestSnapshot_;  // saved, or requested from the applier
  bool isCapturing_ = false;
  bool hasSavedSinceReady_ = false;
  bool awaitsSnapshot_ = false;  // the next Ready replaces the state
#if STAGE >= JOIN_ETCD
  bool mustCompact_ = false;  // the next snapshot must shorten the log
#endif

  csp::AnnotatedMutex lock_;
  std::optional<std::pair<raftpb::SnapshotMetadata, CapturedState>> captured_
      RAFT_GUARDED_BY(lock_);
  std::vector<ReceivedFile> receivedFiles_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
