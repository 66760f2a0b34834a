// A directory in which writing or deleting a large file does not hold up the log.
//
// The Ready thread fsyncs the log before it sends the next messages, and that fsync
// competes with all other work on the disk. This wrapper bounds the other work:
//
// - A snapshot or state file is fsynced after every kMaxUnsyncedBytes, so the disk never
//   has a whole snapshot to write at once.
// - Deleting a file removes its name at once, but keeps the file open, because the slow
//   part is freeing the blocks. A thread shrinks the file in steps, and then closes it.
//
// Invariants:
// - Names change in the caller's order, so a power cut leaves the same files as it would
//   without the wrapper. After a crash, the file system frees a file without a name.
// - A file shrinks only after its deletion is durable, and only if no hard link and no
//   other handle refers to it. The sender of a snapshot, or a backup, sees all its bytes.
// - An operation fails for lack of space only after all deleted files have been freed.
//
// etcd deletes old files on a goroutine: purge.go in client/pkg/fileutil. Tested by
// server/storage/throttled_directory_test.cpp and server/testing/slow_disk_test.cpp.
#pragma once

#include <cstdint>
#include <memory>

#include "fs/directory.hpp"
#include "raft/logger.hpp"

namespace server {

/// The most bytes of a snapshot or state file that are written between two fsyncs.
inline constexpr std::uint64_t kMaxUnsyncedBytes = 1U << 20U;

/// The most bytes of a deleted file that one step frees.
inline constexpr std::uint64_t kMaxFreedBytes = 4U << 20U;

/// Returns a thread-safe directory that forwards every call to `directory`, which must be
/// thread-safe and must outlive the result. The result must outlive its open files.
/// `logger` receives a warning for each error in the background. If that error came from
/// an fsync of the directory, every later Directory::sync returns it too.
std::unique_ptr<fs::Directory> withThrottling(fs::Directory& directory,
                                              raft::Logger logger);

}  // namespace server
