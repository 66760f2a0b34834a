// The steps of Member::carryOut that do not call the application. The Driver uses them,
// because it leaves the application to another thread. Tested by
// server/driver/driver_test.cpp.
#include <cstddef>
#include <memory>
#include <utility>

#include "base/check.hpp"
#include "raft/confchange/entry.hpp"
#include "server/storage/member.hpp"

namespace server {

// The file is written before the snapshot that needs it.
Result<raft::Ready> Member::saveReceivedFile(const raft::Ready& rd,
                                             std::size_t fileBytes) {
  if (fileBytes == 0) return rd;
  const auto& [data, metadata] = *rd.snapshot;
  const std::size_t split = data.size() - fileBytes;
  const std::string_view state = data.view().substr(split);
  const Error error =
      disk_.saveState(metadata, [&](fs::File& file) { return file.write(0, state); });
  if (error) return error;
  raft::Ready rest = rd;
  rest.snapshot = std::make_shared<const raftpb::Snapshot>(
      raftpb::Snapshot{.data = data.view().substr(0, split), .metadata = metadata});
  return rest;
}

std::ptrdiff_t Member::applyMembership(const raftpb::Entries& entries,
                                       const ApplyConfChange& applyConfChange) {
  std::ptrdiff_t count = 0;
  for (const raftpb::Entry& entry : entries) {
    if (const auto change = raft::confchange::changeIn(entry)) {
      raftpb::ConfState members = applyConfChange(*change);
      if (members.voters.empty()) break;
      setMembers(std::move(members));
    }
    applied_ = entry.index;
    ++count;
  }
  return count;
}

Result<fs::FilePtr> Member::restoreMembership(const raftpb::SnapshotMetadata& snapshot) {
  applied_ = snapshot.index;
  setMembers(snapshot.confState);
  return disk_.openState(snapshot);
}

Error Member::saveSnapshot(const raftpb::Snapshot& snapshot, snap::WriteState file,
                           raft::Index compactIndex) {
  RAFT_CHECK(!disk_.isSavingAside(), "snapshots are written one at a time");
  const auto& [members, index, term] = snapshot.metadata;
  const auto created = log_->createSnapshot(index, members, snapshot.data);
  RAFT_CHECK(created && created->metadata.term == term, "a new snapshot matches the log");
  if (const Error error = writeFiles(snapshot, std::move(file))) return error;
  if (compactIndex >= log_->firstIndex()) return log_->compact(compactIndex);
  return {};
}

}  // namespace server
