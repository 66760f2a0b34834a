// raftetcd snapshot restore: creates a member of a new cluster from the data of an old
// raftetcd or etcd cluster.
//
//   raftetcd snapshot restore SOURCE --name one --initial-cluster one=http://host:2380
//   raftetcd snapshot status SOURCE
//
// SOURCE is a file written by `etcdctl snapshot save`, the member/snap/db of a stopped
// etcd, or the data directory of a stopped raftetcd. Any other file without a checksum
// needs --skip-hash-check.
//
// etcd: etcdutl/snapshot/v3_snapshot.go. Tested by `./book test --only remedies`.
#pragma once

#include "raftdaemon/flags.hpp"

namespace etcdserver {

/// Runs `raftetcd snapshot` and returns its exit code. `defaults` holds the program's
/// default flags.
int runSnapshotCommand(int argc, char** argv, const raftdaemon::Flags& defaults);

}  // namespace etcdserver
