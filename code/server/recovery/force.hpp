// Turns the directory of a stopped member into a cluster of that member alone, after the
// cluster has lost its quorum for good.
//
// The member appends membership changes to its own log, and marks the whole log as
// committed. The next start applies those entries like any others, and so does a member
// that joins later. The member ID and the cluster ID do not change.
//
// Invariants:
// - No entry is discarded. The stored commit index lags, so a later entry may have been
//   acknowledged to a client.
// - After a power cut, a second call completes the work of the first.
//
// etcd: ForceNewCluster in server/etcdserver/bootstrap.go, which discards the entries
// beyond the commit index. Tested by server/recovery/force_test.cpp.
#pragma once

#include "fs/directory.hpp"
#include "server/storage/options.hpp"

namespace server {

/// Makes the member `options.peer.id` the only member of its cluster, under the name
/// `options.name`, and logs each change. `newestFormat` is the result of
/// Application::newestFormat. Returns false if the log is empty. Returns
/// rafthttp::Errc::MemberNotFound if the log has removed the member or has not added it,
/// and otherwise the errors of Server::start.
Result<bool> forceNewCluster(fs::Directory& directory, const Options& options,
                             unsigned newestFormat);

}  // namespace server
