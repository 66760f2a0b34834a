// The Driver's steps for a log that etcds share. Tested by server/etcd_snapshot_test.cpp.
#include "rafthttp/merge.hpp"
#include "server/driver.hpp"
#include "server/etcd_snapshot.hpp"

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

}  // namespace server
