// Detects that the data of a running member has been deleted, and keeps the member
// running, because its memory may be the last copy of the data. The program rejects its
// clients' writes meanwhile, because no restart would find them.
//
// Writes to a deleted file succeed, so the member itself would notice nothing until its
// next snapshot or log segment, and would then stop with an error.
//
// etcd exits instead, when purge.go in client/pkg/fileutil cannot list a directory.
// Tested by raftdaemon/deleted_data_test.cpp, raftdaemon/rejected_writes_test.cpp and
// `./book test --only remedies`.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "csp/thread_safety.hpp"
#include "fs/directory.hpp"
#include "raft/logger.hpp"
#include "raftdaemon/flags.hpp"
#include "server/storage/error_files.hpp"

namespace raftdaemon {

/// A data directory that remembers which files the member has stored in it. If another
/// program deletes the member's log or the whole directory, this class logs the deletion,
/// and the member can still start segments, save snapshots and purge old files. A file
/// that is created in a deleted directory discards its contents. While the log exists, a
/// failure to store a file is returned. Any thread may call any function.
class WatchedDirectory final : public fs::Directory {
 public:
  /// `inner` is the directory that `flags.dataDir` names. `flags` must outlive this
  /// object. `errorFiles` receives the errors that do not come from `inner`.
  WatchedDirectory(std::unique_ptr<fs::Directory> inner, const Flags& flags,
                   raft::Logger log, server::ErrorFiles errorFiles = {});
  ~WatchedDirectory() override;

  /// Logs an error if the next start would not find the member's data. The member's log
  /// must be open.
  void check();

  /// Returns whether such an error has been logged, and no later check() has found the
  /// data again. This function does not use the disk.
  bool isDataDeleted() const { return isDataDeleted_; }

  /// Returns the name of a file that the next start needs, and that another program has
  /// deleted or replaced. The member's log must be open. This function holds no lock
  /// while it waits for the disk, so it delays no write.
  std::optional<std::string> findDeletedFile();

  /// Returns the files that the next start needs and the directory lacks. Unlike
  /// findDeletedFile(), this function also works after the log has failed.
  std::vector<std::string> findAbsentFiles() const;

  /// Also lists the segments that another program has deleted.
  fs::Result<std::vector<std::string>> names() const override;
  /// Returns std::errc::io_error for the deleted state file of a saved snapshot.
  fs::Result<fs::FilePtr> open(const std::string& name) override;
  fs::Result<fs::FilePtr> create(const std::string& name) override;
  /// Fails for a snapshot whose state file has been deleted, while the log exists.
  fs::Error rename(const std::string& from, const std::string& to) override;
  fs::Error remove(const std::string& name) override;
  fs::Error sync() override;

 private:
  std::vector<std::string> findMissingFiles();
  bool isPathTakenOver() const;
  bool hasLostState(const std::string& snapshot) const;
  bool mayContinueAfter(fs::Error error);
  void logOnce(const std::string& subject, const std::string& line);
  void remember(const std::string& name);
  bool forget(const std::string& name);
  std::set<std::string> stored() const;

  const std::unique_ptr<fs::Directory> inner_;
  const Flags& flags_;
  const raft::Logger log_;
  const server::ErrorFiles errorFiles_;
  const int descriptor_;  // of the directory; negative if it cannot be opened
  csp::Atomic<bool> isDataDeleted_ = false;
  mutable csp::AnnotatedMutex lock_;
  std::set<std::string> logged_ RAFT_GUARDED_BY(lock_);  // the subjects of logOnce()
  // A name is added after its file appears, and is erased before the member removes it.
  std::set<std::string> stored_ RAFT_GUARDED_BY(lock_);
};

/// Returns whether a running member watches the directory, even if its files are deleted.
bool isWatchedByMember(const std::string& path);

}  // namespace raftdaemon
