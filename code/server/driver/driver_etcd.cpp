// The Driver's steps for a log that etcds share. Tested by
// server/version/etcd_snapshot_test.cpp.
#include <algorithm>
#include <utility>

#include "rafthttp/merge.hpp"
#include "server/driver/driver.hpp"
#include "server/version/etcd_snapshot.hpp"

namespace server {

// The member stops before it stores such a snapshot or applies such an entry.
Error Driver::checkEtcdSupport(const raft::Ready& rd) const {
  if (!limits_.isEtcdMember) return {};
  if (rd.snapshot) {
    const Error error = checkStoreV2(rafthttp::split(rd.snapshot->data.view()).members);
    if (error) return error;
  }
  for (const raftpb::Entry& entry : rd.committedEntries) {
    if (entry.type != raftpb::EntryType::EntryNormal) continue;
    const Error error = checkClusterEntry(clusterEntryIn(entry.data.view()));
    if (error) return error;
  }
  return {};
}

// Every snapshot has etcd's form, because any snapshot may later be sent to an etcd.
void Driver::enqueueSnapshot(const Applier::OnCapture& onCapture) {
  if (!limits_.isEtcdMember) return applier_.enqueueCapture(cluster_.save(), onCapture);
  applier_.enqueueCapture(storeV2Of(cluster_), onCapture, {},
                          bucketsOf(cluster_, newestSnapshot_));
}

// See Application::applyAmongEtcds. After the snapshot, neither a restart nor a member
// that this member adds replays the entry.
void Driver::snapshotIfNeeded() {
  const bool isBusy = isCapturing_ || awaitsSnapshot_ || member_.isSavingSnapshot();
  if (isBusy || hasSavedSinceReady_ || member_.handedOver() <= newestSnapshot_.index)
    return;
  if (!limits_.makesSnapshots || !state_.needsSnapshot.exchange(false)) return;
  mustCompact_ = true;
  requestSnapshot(applier_.progress().size);
}

// A new member gets the newest snapshot as soon as the log lacks its first entry. The
// other entries can stay for the followers that lag behind.
raft::Index Driver::takeCompactIndex(raft::Index snapshotIndex) {
  const raft::Index least = std::exchange(mustCompact_, false) ? 1 : 0;
  return std::max(policy_.compactIndex(*log_, snapshotIndex), least);
}

}  // namespace server
