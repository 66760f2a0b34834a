// A member whose application keeps its state in a file: see Application::saveFile.
//
// The in-memory snapshot holds only the data that precedes the file. The sender appends
// the file to it, and the receiver splits the two again. Tested by
// server/storage/member_files_test.cpp.
#include <algorithm>
#include <system_error>
#include <utility>

#include "server/storage/member.hpp"

namespace server {

// The snapshot and the file capture the same state, even if the file is written later.
Error Member::writeSnapshot(const raftpb::Snapshot& snapshot) {
  snap::WriteState state = application_->saveFile();
#if STAGE >= DATABASE_FILE
  limits_.snapshotCount = std::max(leastCount_, application_->snapshotCount());
#endif
  return writeFiles(snapshot, std::move(state));
}

Error Member::writeFiles(const raftpb::Snapshot& snapshot, snap::WriteState state) {
  if (limits_.savesAside) {
    fileAside_ = state ? snapshot.metadata.index : 0;
    if (state) {  // the writing thread also frees the copy, which can take long
      state = [copy = std::move(state)](fs::File& file) mutable {
        return std::exchange(copy, nullptr)(file);
      };
    }
    disk_.saveAside(snapshot, limits_.aside, std::move(state));
    return {};
  }
  if (state) {
    if (const Error error = disk_.saveState(snapshot.metadata, state)) return error;
  }
  return disk_.save({}, {}, snapshot);
}

Error Member::restoreFile(const raftpb::SnapshotMetadata& snapshot) {
  const Result<fs::FilePtr> state = disk_.openState(snapshot);
  if (!state) return state.error();
  return *state ? application_->restoreFile(**state) : Error();
}

// The disk keeps two snapshots, so the snapshot that Raft has just chosen still exists.
// If it has no state file now, it never had one.
Result<raft::SnapshotPtr> Member::withFile(const raft::SnapshotPtr& snapshot) const {
#if STAGE >= SEAT
  if (!limits_.makesSnapshots) return snapshot;  // the transport reads the file itself
#endif
  const auto& [data, metadata] = *snapshot;
  const Result<fs::FilePtr> state = disk_.openState(metadata);
  if (!state) return state.error();
  if (!*state) return snapshot;
  const Result<std::uint64_t> size = (*state)->size();
  if (!size) return size.error();
  const Result<std::string> bytes = (*state)->read(0, *size);
  if (!bytes) return bytes.error();
  return std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{.data = std::string(data.view()) + *bytes, .metadata = metadata});
}

// A snapshot has to wait while its file is being written, or is being restored from.
Error Member::sendSnapshots(const Send& send) {
  for (raftpb::Message& m : std::exchange(snapshots_, {})) {
    if (disk_.isSavingAside() && m.snapshot->metadata.index == fileAside_) {
      snapshots_.push_back(std::move(m));
      continue;
    }
#if STAGE >= DATABASE_FILE
    if (limits_.streamsFiles) {  // the transport streams the file
      send(m);
      continue;
    }
#endif
    const Result<raft::SnapshotPtr> whole = withFile(m.snapshot);
    if (whole.error() == std::errc::device_or_resource_busy) {
      snapshots_.push_back(std::move(m));
      continue;
    }
    if (!whole) return whole.error();
    m.snapshot = *whole;
    send(m);
  }
  return {};
}

}  // namespace server
