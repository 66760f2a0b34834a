// The parts of a snapshot that describe the cluster to etcd.
//
// etcd has moved the membership from its v2 store to its database over several versions,
// and each version panics without the copy that it reads. A snapshot therefore has both:
//
//   the snapshot's data   the v2 store                read up to 3.6
//   members               ID -> the member as JSON    read from 3.6 on
//   members_removed       ID -> "removed"
//   cluster               clusterVersion, downgrade
//   meta                  consistent_index, term, confState
//
// server/membership/store_v2.hpp describes the v2 store.
//
// etcd: server/etcdserver/api/membership/storev2.go, server/storage/schema/membership.go.
// Tested by server/version/etcd_snapshot_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "raftpb/snapshot.hpp"
#include "server/membership/cluster.hpp"
#include "server/storage/application.hpp"

namespace server {

/// Returns etcd's v2 store with the contents of `cluster`. Cluster::restore and
/// Cluster::restoreRecords read it.
std::string storeV2Of(const Cluster& cluster);

/// Returns the rows that the database of the snapshot `at` needs. `cluster` must be the
/// membership at the snapshot's index.
Buckets bucketsOf(const Cluster& cluster, const raftpb::SnapshotMetadata& at);

/// The reasons why raftetcd cannot follow an etcd cluster.
enum class Unsupported { NewerCluster = 1, V2Keys };

/// Returns the error for `why`. Its message names the cause.
base::Error errorOf(Unsupported why);

/// Returns what an operator can do about a result of errorOf(), or "" for other errors.
std::string remedyForUnsupported(base::Error why);

/// Returns an error if raftetcd would lose data or diverge by applying `entry`.
base::Error checkClusterEntry(const ClusterEntry& entry);

/// Like checkClusterEntry, for the v2 store in a snapshot. Other data passes.
base::Error checkStoreV2(std::string_view tree);

}  // namespace server
