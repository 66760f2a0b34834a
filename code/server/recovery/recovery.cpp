// Examines a data directory's log and snapshots, and then repairs or rejects the
// directory. Tested by server/recovery/recovery_test.cpp and
// server/recovery/recovery_damage_test.cpp.
#include "server/recovery/recovery.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "fs/replace.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/segment_marker.hpp"
#include "server/recovery/shell_quote.hpp"
#include "snap/disk_storage.hpp"
#include "wal/files.hpp"

namespace server {
namespace {

using base::Error;
using base::Result;
using base::text;

constexpr std::string_view kBroken = ".broken";

// The fields encoded in the name of a snapshot file.
struct SnapshotFile {
  std::string name;
  raft::Term term = 0;
  raft::Index index = 0;
  bool isSetAside = false;  // the name ends with kBroken
};

// Returns the snapshot files, oldest first.
Result<std::vector<SnapshotFile>> snapshotFilesIn(const fs::Directory& directory) {
  const auto names = directory.names();
  if (!names) return names.error();
  std::vector<SnapshotFile> files;
  for (const std::string& name : *names) {
    const bool isSetAside = wal::isOwnName(name, text(snap::kEnd, kBroken));
    if (!isSetAside && !wal::isOwnName(name, snap::kEnd)) continue;
    const auto term = wal::readHex(name.substr(0, 16));
    const auto index = wal::readHex(name.substr(name.find('-') + 1, 16));
    if (term && index) files.push_back({name, *term, *index, isSetAside});
  }
  return files;
}

// Verifies the checksums of the snapshot and of its database file.
Result<raftpb::Snapshot> loadIfValid(fs::Directory& directory, const SnapshotFile& file) {
  DryRunDirectory dryRun(directory);
  return snap::Snapshotter(dryRun).loadNewestAvailable({{file.index, file.term}});
}

bool logContains(const LogScan& log, const SnapshotFile& file) {
  const auto entry = log.uncommitted.find(file.index);
  return file.index <= log.end.state.commit ||
         (entry != log.uncommitted.end() && entry->second == file.term);
}

raft::Index newestCommittedSnapshot(const LogScan& log) {
  return log.snapshots.empty() ? 0 : log.snapshots.rbegin()->first;
}

// Old snapshots are purged only after the log has fsynced the record of a new one, and
// the hard state that commits it.
bool wasPurged(const std::vector<SnapshotFile>& files, const LogScan& log) {
  std::size_t kept = 0;
  for (const SnapshotFile& file : files) {
    if (file.isSetAside && !log.snapshots.contains(file.index)) continue;
    if (file.index < newestCommittedSnapshot(log)) return false;
    if (file.index == newestCommittedSnapshot(log)) kept = 1;  // it may have two files
  }
  const std::size_t written = log.wasReleased ? snap::kKept : log.snapshots.size();
  return kept < std::min(written, snap::kKept);
}

Damage lostEnd(const LogScan& log, const SnapshotFile& proof) {
  return {base::Errc::UnexpectedEof, log.segment, log.validBytes,
          text("the log ends at entry ", log.end.lastIndex, ", but the snapshot ",
               proof.name, " proves that it was longer")};
}

// If the record of a leader's snapshot fills a segment, the hard state that follows it
// starts the next segment, and only then are old snapshots purged.
bool lacksNextSegment(const std::vector<SnapshotFile>& files, const LogScan& log,
                      std::uint64_t segmentSize) {
  const bool hadMoreFiles = log.wasReleased || log.snapshots.size() > snap::kKept;
  return log.receivedSnapshotEnd >= segmentSize && hadMoreFiles &&
         files.size() == snap::kKept;
}

// A crash can leave one snapshot that the log does not contain: the one that the leader
// had just sent.
Error checkSnapshots(fs::Directory& directory, const std::vector<SnapshotFile>& files,
                     raft::NodeId id, std::uint64_t segmentSize, Diagnosis& found) {
  const LogScan& log = found.log;
  const bool wasTruncated = log.endsInRecord && log.fileBytes < segmentSize;
  if (lacksNextSegment(files, log, segmentSize))
    found.damage = lostEnd(log, files.back());
  for (const SnapshotFile& file : files) {
    if (file.isSetAside) continue;
    if (file.index > newestCommittedSnapshot(log) && wasPurged(files, log)) {
      found.damage = lostEnd(log, file);
    }
    if (logContains(log, file)) continue;
    const Result<raftpb::Snapshot> snapshot = loadIfValid(directory, file);
    if (snapshot.error() == snap::Errc::NoSnapshot) continue;  // it is damaged
    if (!snapshot) return snapshot.error();
    const raftpb::ConfState& members = snapshot->metadata.confState;
    const bool isOwn =
        members.voters == std::vector{id} && members.votersOutgoing.empty();
    if (isOwn || !found.unexplained.empty() || log.tail.hadEntries || wasTruncated) {
      found.damage = lostEnd(log, file);
    }
    found.unexplained.push_back(file.name);
  }
  return {};
}

// The newest snapshot that the log has committed, if its file no longer exists.
std::optional<std::string> missingSnapshot(const std::vector<SnapshotFile>& files,
                                           const LogScan& log) {
  if (log.snapshots.empty()) return std::nullopt;
  const auto& [index, term] = *log.snapshots.rbegin();
  if (std::ranges::count(files, index, &SnapshotFile::index) > 0) return std::nullopt;
  return text(wal::hex(term), "-", wal::hex(index), snap::kEnd);
}

// Finds the file to blame when DiskStorage::open fails although the log's records are
// valid.
Damage blame(Error error, const DryRunDirectory& dryRun,
             const std::optional<std::string>& missing, const LogScan& log) {
  const std::string noReplacement = ", and the log cannot replace it";
  if (!dryRun.renamed.empty()) {
    return {error, dryRun.renamed.front(), std::nullopt,
            "the snapshot or its database file is damaged" + noReplacement};
  }
  if (missing) {
    return {error, *missing, std::nullopt, "the snapshot is missing" + noReplacement};
  }
  return {error, log.segment, std::nullopt,
          "an earlier part of the log is missing, and no snapshot replaces it"};
}

bool hasTornTail(const LogScan& log) {
  return log.endsInRecord || log.usedBytes > log.validBytes;
}

std::vector<std::string> warningsFor(const Diagnosis& found,
                                     const DryRunDirectory& dryRun,
                                     const std::optional<std::string>& missing,
                                     std::uint64_t segmentSize) {
  const LogScan& log = found.log;
  std::vector<std::string> lines;
  if (hasTornTail(log)) {
    lines.push_back(text("discarding an incomplete write at offset ", log.validBytes,
                         " of ", log.segment, ", after entry ", log.end.lastIndex,
                         "; a copy is kept as ", log.segment, kBroken));
  }
  if (log.fileBytes < segmentSize) {
    lines.push_back(text("extending ", log.segment, " from ", log.fileBytes, " to ",
                         segmentSize, " bytes; if the file was truncated, the entries ",
                         "after ", log.end.lastIndex, " are lost"));
  }
  for (const std::string& name : dryRun.renamed) {
    lines.push_back(text("renaming ", name, " to ", name, kBroken, ": the snapshot or ",
                         "its database file is damaged, and the log replaces it"));
  }
  if (missing) {
    lines.push_back(text("the snapshot ", *missing, " is missing; the log replaces it"));
  }
  for (const std::string& name : found.unexplained) {
    lines.push_back(text("renaming ", name, " to ", name, kBroken, ": the log does not ",
                         "contain this snapshot; either a crash interrupted its ",
                         "installation, or the log has lost its end"));
  }
  for (const std::string& name : dryRun.removed) {
    if (std::ranges::count(found.unexplained, name) > 0) continue;
    lines.push_back(text("removing ", name, ": it belongs to no completed snapshot"));
  }
  return lines;
}

// Opens the storage without changing it, to learn what the real start would do.
Error rehearse(fs::Directory& directory, const std::vector<SnapshotFile>& files,
               std::uint64_t segmentSize, Diagnosis& found) {
  const LogScan& log = found.log;
  DryRunDirectory dryRun(directory, log.segment, log.validBytes);
  snap::Found& stored = found.stored;
  const auto disk =
      snap::DiskStorage::openKnown(dryRun, log.validSnapshotEntries, stored, segmentSize);
  const Error error = disk.error();
  if (error && error.category() == std::generic_category()) return error;  // I/O error
  const std::optional<std::string> missing = missingSnapshot(files, log);
  const raft::Index last = stored.snapshot.metadata.index + stored.entries.size();
  if (error) {
    found.damage = blame(error, dryRun, missing, log);
  } else if (stored.state.commit > last) {
    found.damage = Damage{wal::Errc::SliceOutOfRange, log.segment, log.validBytes,
                          text("the log ends at entry ", last, ", but entry ",
                               stored.state.commit, " was committed")};
  } else {
    found.warnings = warningsFor(found, dryRun, missing, segmentSize);
    found.position = disk->position();
    found.damagedSnapshots = dryRun.renamed;
    found.leftovers = dryRun.removed;
  }
  return {};
}

// Keeps a copy of a torn segment, erases the tail, and preallocates the segment again.
Error repairTail(fs::Directory& directory, const LogScan& log,
                 std::uint64_t segmentSize) {
  const Result<fs::FilePtr> file = directory.open(log.segment);
  if (!file) return file.error();
  if (hasTornTail(log)) {
    const auto bytes = (*file)->read(0, std::max(log.usedBytes, log.validBytes));
    if (!bytes) return bytes.error();
    const std::string copy = text(log.segment, kBroken);
    if (const Error error = fs::replaceFile(directory, copy, *bytes)) return error;
    if (const Error error = (*file)->resize(log.validBytes)) return error;
    if (const Error error = (*file)->sync()) return error;
  }
  if (const Error error = (*file)->resize(std::max(log.validBytes, segmentSize))) {
    return error;
  }
  return (*file)->sync();
}

// Opening the log fsyncs the directory, and with it the new names.
Error setAside(fs::Directory& directory, const std::string& snapshot) {
  if (const Error error = directory.rename(snapshot, text(snapshot, kBroken)))
    return error;
  const std::string database = text(snapshot, snap::kBeside);
  const Error error = directory.rename(database, text(database, kBroken));
  return error == std::errc::no_such_file_or_directory ? Error() : error;
}

// Changes the snapshot files as the dry run would have. The unexplained snapshots have
// been renamed, and DiskStorage::resume removes the stray state files.
Error tidySnapshots(fs::Directory& directory, const Diagnosis& found) {
  for (const std::string& name : found.leftovers) {
    if (name.ends_with(snap::kBeside) ||
        std::ranges::count(found.unexplained, name) > 0) {
      continue;
    }
    const Error error = directory.remove(name);
    if (error && name.ends_with(snap::kEnd)) return error;  // a temporary file may stay
  }
  for (const std::string& name : found.damagedSnapshots) {
    if (const Error error = directory.rename(name, text(name, kBroken))) return error;
  }
  return {};
}

}  // namespace

Result<Diagnosis> diagnose(fs::Directory& directory, raft::NodeId id,
                           std::uint64_t segmentSize) {
  const auto files = snapshotFilesIn(directory);
  if (!files) return files.error();
  Result<LogScan> log = scanLog(directory);
  if (!log) return log.error();
  Diagnosis found{.damage = log->damage, .log = *std::move(log)};
  if (found.damage) return found;
  const auto missing = findMissingSegment(directory, id);
  if (!missing) return missing.error();
  if (*missing) return Diagnosis{.damage = *missing, .log = std::move(found.log)};
  if (found.log.segment.empty()) {
    if (files->empty()) return found;  // a new member
    found.damage = Damage{wal::Errc::FileNotFound, files->back().name, std::nullopt,
                          "the log that belongs to this snapshot is missing"};
    return found;
  }
  if (!found.log.metadata.ends_with(text("member ", id))) {
    return make_error_code(wal::Errc::MetadataConflict);
  }
  Error error = checkSnapshots(directory, *files, id, segmentSize, found);
  if (!error && !found.damage) error = rehearse(directory, *files, segmentSize, found);
  if (error) return error;
  return found;
}

Error repair(fs::Directory& directory, const Diagnosis& found, std::uint64_t segmentSize,
             const raft::Logger& logger) {
  if (found.damage) return found.damage->error;
  for (const std::string& line : found.warnings) logger(raft::Level::Warning, line);
  const LogScan& log = found.log;
  if (!log.segment.empty() && (hasTornTail(log) || log.fileBytes < segmentSize)) {
    if (const Error error = repairTail(directory, log, segmentSize)) return error;
  }
  for (const std::string& name : found.unexplained) {
    if (const Error error = setAside(directory, name)) return error;
  }
  return {};
}

Error recover(fs::Directory& directory, raft::NodeId id, std::uint64_t segmentSize,
              const raft::Logger& logger) {
  const Result<Diagnosis> found = diagnose(directory, id, segmentSize);
  return found ? repair(directory, *found, segmentSize, logger) : found.error();
}

Result<Member> openDiagnosed(fs::Directory& directory, Diagnosis found, raft::NodeId id,
                             Application& application, Limits limits) {
  RAFT_CHECK(!found.damage, "a damaged directory is not opened");
  if (found.log.segment.empty()) return Member::open(directory, id, application, limits);
  if (const Error error = tidySnapshots(directory, found)) return error;
  return Member::load(
      snap::DiskStorage::resume(directory, found.position, limits.segmentSize),
      std::move(found.stored), id, application, limits);
}

std::string describe(const Damage& damage, const std::string& path) {
  const std::string where = damage.offset ? text(" at offset ", *damage.offset) : "";
  return text(path, "/", damage.file, where, ": ", damage.reason);
}

std::string remedyFor(fs::Directory& directory, const std::string& path) {
  std::string remedy =
      "nothing was changed; keep this directory until the cluster is known to have every "
      "write; if the other members have a quorum, move it aside, remove this member and "
      "add it again with an empty directory; otherwise run `snapshot restore` on the "
      "directory of an intact member or, if there is none, on a backup";
  auto files = snapshotFilesIn(directory);
  for (; files && !files->empty(); files->pop_back()) {
    const SnapshotFile& file = files->back();
    const std::string database = text(file.name, snap::kBeside);
    const bool hasDatabase = static_cast<bool>(directory.open(database));
    if (!hasDatabase || !loadIfValid(directory, file)) continue;
    return text(remedy, ", or run `raftetcd snapshot restore ",
                shellQuote(text(path, "/", database)),
                "` with the member's flags and a new --data-dir, which loses the writes "
                "after entry ",
                file.index);
  }
  return remedy;
}

}  // namespace server
