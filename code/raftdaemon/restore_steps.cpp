// Tested by `./book test --only remedies`.
#include "raftdaemon/restore_steps.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <vector>

#include "base/text.hpp"
#include "fs/posix.hpp"
#include "raftdaemon/process.hpp"
#if STAGE >= API
#include "raftdaemon/data_dir.hpp"
#endif
#include "raftdaemon/deleted_data.hpp"
#include "raftdaemon/fatal.hpp"
#include "server/recovery/backup.hpp"
#include "server/recovery/recovery.hpp"
#include "server/recovery/restored.hpp"
#include "wal/wal.hpp"

namespace raftdaemon {
namespace {

using base::Error;
using base::text;

// Takes the lock that a running member holds. A copy of a directory may have no lock
// file, and none is created in it. A member may also run although its files are deleted.
fs::FilePtr lockIfPresent(fs::Directory& directory, const std::string& path) {
  auto lock = directory.open("lock");
  if (lock) return *std::move(lock);
  if (lock.error() == std::errc::device_or_resource_busy || isWatchedByMember(path)) {
    fail(text(path, " is in use"), "stop the member first");
  }
  if (lock.error() == std::errc::no_such_file_or_directory) return nullptr;
  failToRead(path, lock.error());
}

[[noreturn]] void failToReadMember(fs::Directory& directory, const std::string& path,
                                   Error why) {
  const auto id = server::memberIdOf(directory);
  const auto found =
      server::diagnose(directory, id ? *id : raft::kNone, wal::kSegmentSize);
  if (found && found->damage) {
    fail(describe(*found->damage, path), server::remedyFor(directory, path));
  }
  if (found && found->log.segment.empty()) {
    fail(text(path, " contains no write-ahead log"),
         "give a backup file, or the --data-dir of a member that has run");
  }
  if (why.category() == std::generic_category()) failToRead(path, why);
  fail(text(path, ": ", why.message()),
       remedyFor(why, "use another member's data directory, or a backup"));
}

bool isInside(const std::string& path, const std::string& directory) {
  std::error_code ignored;
  const auto resolve = [&](const std::string& name) {
    return std::filesystem::weakly_canonical(std::filesystem::absolute(name, ignored),
                                             ignored);
  };
  const std::filesystem::path inner = resolve(path);
  const std::filesystem::path outer = resolve(directory);
  return std::ranges::mismatch(outer, inner).in1 == outer.end();
}

// A start that failed early leaves `lock`, and raftetcd's also leaves `program`.
// `lost+found` is in every directory that is the root of an ext4 file system.
bool isData(const std::string& name) {
  return name != "lock" && name != "program" && name != "lost+found";
}

void requireUnused(const Flags& flags, fs::Directory& directory,
                   const std::vector<std::string>& names) {
  rejectIncompleteRestore(directory, flags.dataDir);
  if (const auto found = std::ranges::find_if(names, isData); found != names.end()) {
    fail(text("--data-dir ", flags.dataDir, " is not empty: it contains ", *found),
         "give a new directory, or move all its files aside, including hidden ones");
  }
#if STAGE >= API
  rejectForeignDirectory(flags, directory, flags.dataDir, "");
#endif
}

}  // namespace

raftpb::Snapshot readDataDirectory(const std::string& path,
                                   [[maybe_unused]] const Flags& flags,
                                   [[maybe_unused]] std::string_view command,
                                   server::Application& application) {
  const auto opened = fs::openDirectory(path);
  if (!opened) failToRead(path, opened.error());
  fs::Directory& directory = **opened;
  const fs::FilePtr lock = lockIfPresent(directory, path);
  rejectIncompleteRestore(directory, path);
#if STAGE >= API
  rejectForeignDirectory(flags, directory, path, command);
#endif
  auto state = server::readMember(directory, application);
  if (!state) failToReadMember(directory, path, state.error());
  return *std::move(state);
}

void failToRead(const std::string& path, Error why) {
  std::string remedy = remedyFor(why, "check the path and its disk");
  if (why == std::errc::permission_denied || why == std::errc::read_only_file_system) {
    // The files of a data directory are locked, which needs write access.
    remedy = "run the command as the owner of the files, or on a writable copy";
  }
  fail(text("cannot read ", path, ": ", why.message()), remedy);
}

void writeDataDirectory(const std::string& source, const Flags& flags,
                        const std::string& contents,
                        const std::function<Error(fs::Directory&)>& write) {
  const std::string& path = flags.dataDir;
  if (isInside(path, source)) {
    fail(text("--data-dir ", path, " is inside the source ", source),
         "give a new directory outside it");
  }
  installExhaustionHandlers();
  const auto opened = makeDirectory(path);
  const auto names = opened ? (*opened)->names() : opened.error();
  if (!names) {
    fail(text("--data-dir ", path, ": ", names.error().message()),
         "give a directory that this user can create and write to");
  }
  fs::Directory& directory = **opened;
  fs::FilePtr lock = lockIfPresent(directory, path);
  requireUnused(flags, directory, *names);
  const Error error = server::restoreAtomically(directory, [&]() -> Error {
    if (!lock) {
      auto created = directory.create("lock");
      if (!created) return created.error();
      lock = *std::move(created);
    }
#if STAGE >= API
    if (const Error failure = write(directory)) return failure;
    return claimDirectory(flags, directory);
#else
    return write(directory);
#endif
  });
  if (error) {
    fail(text("cannot restore into ", path, ": ", error.message()),
         text("correct the cause, move ", path, " aside, and run the restore again"));
  }
  std::puts(text("Restored ", contents, " into ", path, ". Start ", flags.name,
                 " with the same flags.\n",
                 "Warning: if you have started a cluster from this data before, move ",
                 path,
                 " aside and restore every member with another --initial-cluster-token. ",
                 "Otherwise a member of that cluster may rejoin with different data.")
                .c_str());
}

void rejectIncompleteRestore(const fs::Directory& directory, const std::string& path) {
  if (!server::isRestoreIncomplete(directory)) return;
  fail(text(path, " is incomplete, because a restore into it has not finished"),
       text("move ", path, " aside, and run the restore again"));
}

}  // namespace raftdaemon
