// The three rules that make a snapshot due, and the choice of the entries to keep in
// memory. Tested by server/storage/snapshot_policy_test.cpp.
#include "server/storage/snapshot_policy.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace server {
namespace {

std::uint64_t bytesOfEntry(const raftpb::Entry& entry) {
  constexpr std::uint64_t kFixedBytes = 48;  // a constant, so that all machines agree
  return kFixedBytes + entry.data.size();
}

}  // namespace

std::uint64_t bytesOf(const raftpb::Entries& entries) {
  std::uint64_t bytes = 0;
  for (const raftpb::Entry& entry : entries) bytes += bytesOfEntry(entry);
  return bytes;
}

void SnapshotPolicy::onCommitted(const raftpb::Entries& entries) {
  entries_ += entries.size();
  logBytes_ += bytesOf(entries);
}

void SnapshotPolicy::onSnapshot(const StateSize& size) {
  olderBytes_ = size.snapshotBytes + logBytes_;
  entries_ = 0;
  logBytes_ = 0;
}

bool SnapshotPolicy::isDue(const StateSize& size) const {
  if (entries_ == 0) return false;
  return entries_ >= std::max(limits_.snapshotCount, size.minSnapshotEntries) ||
         logBytes_ > std::max(limits_.snapshotBytes, size.bytes / 2) || hasShrunk(size);
}

// With a state of constant size, a snapshot and the log after it exceed the state's size
// by about the byte limit. The excess required here is at least twice that limit, so such
// a state never counts as shrunk.
bool SnapshotPolicy::hasShrunk(const StateSize& size) const {
  const std::uint64_t held = std::max(olderBytes_, size.snapshotBytes + logBytes_);
  if (held <= size.bytes) return false;
  return (held - size.bytes) / 2 > std::max(limits_.snapshotBytes, size.bytes);
}

raft::Index SnapshotPolicy::compactIndex(const raft::Storage& log,
                                         raft::Index snapshotIndex) const {
  const raft::Index available = snapshotIndex + 1 - log.firstIndex();
  const raft::Index kept = std::min(available, limits_.catchUpEntries);
  if (kept == 0) return snapshotIndex;
  const auto entries =
      log.entries(snapshotIndex + 1 - kept, snapshotIndex + 1, raft::kNoLimit);
  RAFT_CHECK(entries, "the log has the entries up to the member's own snapshot");
  std::uint64_t bytes = 0;
  for (auto entry = entries->rbegin(); entry != entries->rend(); ++entry) {
    bytes += bytesOfEntry(*entry);
    if (bytes > limits_.catchUpBytes) return entry->index;
  }
  return snapshotIndex - kept;
}

}  // namespace server
