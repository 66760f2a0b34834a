// The steps of Member::carryOut that do not call the application. The Driver uses them,
// because it leaves the application to another thread. Tested by
// server/driver/driver_test.cpp.
#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>

#include "base/check.hpp"
#include "raft/confchange/entry.hpp"
#include "server/storage/member.hpp"
#include "server/storage/snapshot_policy.hpp"

namespace server {

// A member that loses its commit index normally learns it again from the next leader. The
// last voter cannot: it would wait for the vote of a member that has stopped for good.
// Both voters acknowledge the removal before it commits, so an earlier Ready wrote it.
Error Member::syncRemovalOfSecondVoter(const raft::Ready& rd) {
  const std::vector<raft::NodeId>& voters = members_.voters;
  if (voters.size() != 2 || !rd.hardState || rd.snapshot) return {};
  raftpb::HardState state = log_->initialState().hardState;
  const raft::Index written =
      rd.entries.empty() ? log_->lastIndex() : rd.entries.front().index - 1;
  const raft::Index commit = std::min(rd.hardState->commit, written);
  if (commit <= state.commit) return {};
  const auto isRemoval = [&](const raftpb::ConfChangeSingle& single) {
    return single.type == raftpb::ConfChangeType::ConfChangeRemoveNode &&
           std::ranges::count(voters, single.nodeId) > 0;
  };
  const auto removesVoter = [&](const raftpb::Entry& entry) {
    const auto change = raft::confchange::changeIn(entry);
    return change && std::ranges::any_of(change->changes, isRemoval);
  };
  const auto committed = log_->entries(state.commit + 1, commit + 1, raft::kNoLimit);
  if (!committed) return committed.error();
  if (std::ranges::none_of(*committed, removesVoter)) return {};
  state.commit = commit;
  if (const Error error = disk_.save(state, {})) return error;
  return disk_.sync();
}

#if STAGE >= JOIN_ETCD
// Without the commit index, a restart returns to the old voters and URLs. The members
// might then be unable to elect the leader that would send the index again.
Error Member::syncVoterChange(const raft::Ready& rd) {
  if (!rd.entries.empty()) return {};  // their fsync has covered the commit index
  const auto isChange = [](const raftpb::Entry& entry) {
    return entry.type != raftpb::EntryType::EntryNormal;
  };
  return std::ranges::any_of(rd.committedEntries, isChange) ? syncCommitIndex() : Error();
}

#endif
// The file is written before the snapshot that needs it.
Result<raft::Ready> Member::saveReceivedFile(const raft::Ready& rd,
                                             std::size_t fileBytes) {
  if (fileBytes == 0 && receivedChecksumOf_) {
    const auto checksum = receivedChecksumOf_(rd.snapshot->metadata);
    if (checksum) disk_.setStateChecksum(*checksum);
  }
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
  compactIndex_ = std::max(compactIndex_, compactIndex);
  dropCompactedEntries({});
  return {};
}

// The entries between two snapshots can be half as large as the state, and freeing them
// all at once would delay heartbeats. A step may drop twice as much as its Ready has
// appended, so the log shrinks under any load.
void Member::dropCompactedEntries(const raftpb::Entries& appended) {
  constexpr std::uint64_t kEntriesPerStep = 10'000;
  constexpr std::uint64_t kBytesPerStep = 16U << 20U;
  const raft::Index first = log_->firstIndex();
  if (compactIndex_ < first) return;
  const raft::Index end =
      std::min(compactIndex_ + 1, first + kEntriesPerStep + 2 * appended.size());
  const auto step = log_->entries(first, end, kBytesPerStep + 2 * bytesOf(appended));
  RAFT_CHECK(step && !step->empty(), "the log has the entries up to its own snapshot");
  const Error error = log_->compact(step->back().index);
  RAFT_CHECK(!error, "only this thread compacts the log");
}

}  // namespace server
