// Tested by snap/disk_storage_test.cpp.
#include "snap/disk_storage.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "snap/lost_end.hpp"
#include "wal/files.hpp"

namespace snap {
namespace {

Result<wal::Wal> openMended(fs::Directory& directory, const wal::Snapshot& from,
                            wal::Contents& contents, std::uint64_t segmentSize) {
  Result<wal::Wal> log = wal::Wal::open(directory, from, contents, segmentSize);
  if (log || log.error() != base::Errc::UnexpectedEof) return log;
  if (const Error error = wal::repair(directory)) return error;
  return wal::Wal::open(directory, from, contents, segmentSize);
}

// Returns whether `entries` contains the snapshot's last entry. If so, the entries can
// replace a corrupt snapshot. A leader's snapshot covers entries that this node lacks.
bool reaches(const raftpb::Entries& entries, const wal::Snapshot& snapshot) {
  const auto isLast = [&](const raftpb::Entry& entry) {
    return entry.index == snapshot.index && entry.term == snapshot.term;
  };
  return std::ranges::any_of(entries, isLast);
}
#if STAGE >= SERVER

auto ownSnapshotNames(const fs::Directory& directory) {
  Result<std::vector<std::string>> names = directory.names();
  if (!names) return names;
  std::erase_if(*names, [](const std::string& name) {
    return !wal::isOwnName(name, ".snap") && !wal::isOwnName(name, ".snap.db") &&
           !wal::isOwnName(name, ".snap.broken");
  });
  return names;
}

// A view of a directory that lists only the member's snapshots and their state files.
class OwnSnapshots final : public fs::Directory {
 public:
  using Name = std::string;

  explicit OwnSnapshots(fs::Directory& all) : all_(all) {}

  Result<std::vector<Name>> names() const override { return ownSnapshotNames(all_); }
  Result<fs::FilePtr> open(const Name& name) override { return all_.open(name); }
  Result<fs::FilePtr> create(const Name& name) override { return all_.create(name); }
  Error rename(const Name& old, const Name& to) override { return all_.rename(old, to); }
  Error remove(const Name& name) override { return all_.remove(name); }
  Error sync() override { return all_.sync(); }

 private:
  fs::Directory& all_;
};
#endif

}  // namespace

Result<DiskStorage> DiskStorage::create(fs::Directory& directory, std::string metadata,
                                        std::uint64_t segmentSize) {
  const Result<std::vector<std::string>> names = directory.names();
  if (!names) return names.error();
  const auto isSnapshot = [](const auto& name) { return wal::isOwnName(name, kEnd); };
  if (std::ranges::any_of(*names, isSnapshot)) {  // snapshots without their WAL
    return std::make_error_code(std::errc::file_exists);
  }
  Result<wal::Wal> log = wal::Wal::create(directory, std::move(metadata), segmentSize);
  if (!log) return log.error();
  return DiskStorage(directory, *std::move(log));
}

Result<DiskStorage> DiskStorage::open(fs::Directory& directory, Found& found,
                                      std::uint64_t segmentSize) {
  const auto known = wal::validSnapshotEntries(directory);
#if STAGE >= SERVER
  return openKnown(directory, known, found, segmentSize);
}

Result<DiskStorage> DiskStorage::openKnown(
    fs::Directory& directory, const Result<std::vector<wal::Snapshot>>& known,
    Found& found, std::uint64_t segmentSize) {
#endif
  if (!known) return known.error();
  if (known->empty()) return make_error_code(wal::Errc::FileNotFound);
  const Result<bool> isShort = hasLostItsEnd(directory, *known, segmentSize);
  if (!isShort) return isShort.error();
  if (*isShort) return make_error_code(base::Errc::UnexpectedEof);
  Result<raftpb::Snapshot> snapshot = Snapshotter(directory).loadNewestAvailable(*known);
  if (!snapshot && snapshot.error() != Errc::NoSnapshot) return snapshot.error();
  if (!snapshot) snapshot = raftpb::Snapshot();  // replay the WAL from index 1

  const wal::Snapshot from = {snapshot->metadata.index, snapshot->metadata.term};
  wal::Contents contents;
  Result<wal::Wal> log = openMended(directory, from, contents, segmentSize);
  if (!log && log.error() != wal::Errc::SliceOutOfRange) return log.error();
  const bool isComplete = std::ranges::all_of(*known, [&](const wal::Snapshot& each) {
    return each.index <= from.index || reaches(contents.entries, each);
  });
  if (!log || !isComplete) return make_error_code(Errc::NoSnapshot);
#if STAGE >= SERVER
  OwnSnapshots own(directory);
  if (const Error error = removeStrayStates(own)) return error;
#endif
  found = {std::move(contents.metadata), *std::move(snapshot), contents.state,
           std::move(contents.entries)};
  return DiskStorage(directory, *std::move(log));
}

Error DiskStorage::save(const raftpb::HardState& state, const raftpb::Entries& entries,
                        const raftpb::Snapshot& snapshot) {
  if (failed_) return failed_;
#if STAGE >= SERVER
  if (const Error error = finishAside()) return error;
#endif
  if (snapshot.metadata.index == 0) return log_.save(state, entries);
  if (const Error error = snapshotter_.saveSnap(snapshot)) return failed_ = error;
  return saveAfter(snapshot.metadata, state, entries);
}

// Records a snapshot whose file is already durable. This makes the snapshot valid.
Error DiskStorage::saveAfter(const raftpb::SnapshotMetadata& snapshot,
                             const raftpb::HardState& state,
                             const raftpb::Entries& entries) {
  const auto& [members, index, term] = snapshot;
  if (const Error error = log_.saveSnapshot({index, term, members})) return error;
  raftpb::HardState counts = state;
  if (!entries.empty()) counts.commit = index;  // the later entries are not saved yet
  if (const Error error = log_.save(counts, {})) return error;
  if (const Error error = log_.sync()) return error;
  if (!entries.empty()) {
    if (const Error error = log_.save(state, entries)) return error;
  }
  return release();
}

#if STAGE >= SERVER
Result<DiskStorage> DiskStorage::resume(fs::Directory& directory,
                                        const wal::Position& position,
                                        std::uint64_t segmentSize) {
  Result<wal::Wal> log = wal::Wal::resume(directory, position, segmentSize);
  if (!log) return log.error();
  OwnSnapshots own(directory);
  if (const Error error = removeStrayStates(own)) return error;
  return DiskStorage(directory, *std::move(log));
}

Error DiskStorage::saveState(const raftpb::SnapshotMetadata& snapshot,
                             const WriteState& write) {
  if (!failed_) failed_ = snap::saveState(*directory_, snapshot, write);
  return failed_;
}

void DiskStorage::saveAside(const raftpb::Snapshot& snapshot, Aside* aside,
                            WriteState state) {
  aside_ =
      std::make_unique<SnapshotThread>(*directory_, snapshot, aside, std::move(state));
}

Error DiskStorage::finishAside() {
  if (!aside_ || !aside_->isDone()) return {};
  const auto done = std::exchange(aside_, nullptr);
  failed_ = done->error();
  return failed_ ? failed_ : saveAfter(done->metadata(), {}, {});
}

#endif
Error DiskStorage::release() {
  const Result<raft::Index> oldest = snapshotter_.purge(kKept);
  if (!oldest) return oldest.error();
  return *oldest == 0 ? Error() : wal::releaseTo(*directory_, *oldest);
}

}  // namespace snap
