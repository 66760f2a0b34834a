// Lost entries: detects that this member's log lacks committed entries, for example
// because its data directory was replaced with an older copy.
//
// The Raft core aborts on such a message, or commits the wrong entries. The server
// therefore checks each message first, and records a loss in the data directory, because
// the evidence disappears with the next election.
//
// Invariant: a member that has kept everything it fsynced is never reported.
//
// etcd panics in raftLog.commitTo. Tested by server/recovery/lost_entries_test.cpp.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "csp/thread_safety.hpp"
#include "fs/directory.hpp"
#include "raft/ready.hpp"
#include "raft/storage.hpp"

namespace server {

/// The file whose presence prevents a start. It contains the evidence in one line.
inline constexpr const char* kLostEntriesFile = "lost-entries";

/// Returns the error with which a server ends, or fails to start, after a loss.
base::Error lostEntriesError();

/// Returns the evidence that the directory has recorded, or nothing if it records no
/// loss.
std::optional<std::string> recordedLoss(fs::Directory& directory);

/// Compares what peers know about this member with its log. Any thread may call it.
class LossDetector {
 public:
  /// `log` must contain what the member found on its disk, and be safe for threads.
  explicit LossDetector(std::shared_ptr<const raft::Storage> log);

  /// Call it before a Ready's messages are sent. `ledTerm` is 0 unless the member leads.
  void onReady(raft::Term ledTerm, const raftpb::Entries& entries);

  /// Call it before `m` is sent.
  void onSend(const raftpb::Message& m);

  /// Returns the evidence if the received message `m`, or an earlier one, proves a loss.
  std::optional<std::string> check(const raftpb::Message& m);

 private:
  std::optional<std::string> checkHeartbeat(const raftpb::Message& m) const
      RAFT_REQUIRES(lock_);
  std::optional<std::string> checkAcknowledgement(const raftpb::Message& m) const
      RAFT_REQUIRES(lock_);

  const std::shared_ptr<const raft::Storage> log_;
  const raft::Term termAtStart_;
  csp::AnnotatedMutex lock_;
  raft::Term acknowledgedTerm_ RAFT_GUARDED_BY(lock_) = 0;
  raft::Index acknowledgedIndex_ RAFT_GUARDED_BY(lock_) =
      0;  // the highest in acknowledgedTerm_
  raft::Term ledTerm_ RAFT_GUARDED_BY(lock_) = 0;
  raft::Index lastIndex_ RAFT_GUARDED_BY(lock_) =
      0;  // a leader sends entries before log_ has them
  std::optional<std::string> evidence_ RAFT_GUARDED_BY(lock_);
};

}  // namespace server
