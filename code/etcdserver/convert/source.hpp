// Reads the data directory of a stopped etcd or raftetcd member.
//
// The two programs use the same file formats, but arrange the files differently:
//
//                   etcd                            raftetcd
//   log             member/wal/*.wal                *.wal
//   IDs             in the log's metadata record    in the file `identity`
//   snapshot        member/snap/*.snap              *.snap
//   database        member/snap/db, which is        *.snap.db, one for each snapshot
//                   usually ahead of the snapshot
//
// Invariant: the source is never changed. All code that repairs a directory while it
// reads runs on a server::DryRunDirectory.
//
// etcd: recoverSnapshot in server/etcdserver/bootstrap.go. Tested by
// etcdserver/convert/conversion_test.cpp.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "etcdserver/convert/problem.hpp"
#include "fs/directory.hpp"
#include "raftpb/hard_state.hpp"
#include "raftpb/snapshot.hpp"
#include "server/membership/identity.hpp"
#include "wal/wal.hpp"

namespace etcdserver::convert {

/// The metadata record of etcd's write-ahead log.
struct EtcdMetadata {
  std::uint64_t nodeId = 0;
  std::uint64_t clusterId = 0;

  static void fields(auto& m, auto field) {
    field(1, "NodeID", m.nodeId);
    field(2, "ClusterID", m.clusterId);
  }
};

/// An open directory, together with its name for messages.
struct NamedDirectory {
  fs::Directory& files;
  std::string path;
};

/// The persistent state of a stopped member, independent of the directory's layout.
struct Source {
  std::string path = {};  ///< The name of the data directory, for messages.
  server::Identity identity = {};
  raftpb::HardState hardState = {};

  /// The newest snapshot, whose data has the format of server::State::save(). Its index
  /// is 0 if the member has no snapshot.
  raftpb::Snapshot snapshot = {};
  raftpb::Entries entries = {};  ///< All entries after the snapshot.

  fs::FilePtr database = {};      ///< Null if raftetcd has not written a snapshot.
  std::string databasePath = {};  ///< The name of `database`, for messages.
  /// The last entry that `database` includes. It is between the snapshot's index and the
  /// commit index.
  raft::Index consistentIndex = 0;
  /// The IDs of all current and removed members in etcd's database.
  std::set<raft::NodeId> addedIds = {};
  /// The IDs of the members that etcd's database lists as learners.
  std::set<raft::NodeId> learnerIds = {};
  bool isDowngrading = false;  ///< etcd's database says that a downgrade is running.

  bool hasTornTail = false;  ///< The log ends with an incomplete write, which is ignored.
  fs::FilePtr lock = {};     ///< Keeps the member from starting during the conversion.
};

/// Reads the directories member/snap and member/wal of an etcd member into `source`.
MaybeProblem readEtcd(const NamedDirectory& snap, const NamedDirectory& log,
                      Source& source);

/// Reads the data directory of a raftetcd member into `source`. `segmentSize` is the size
/// of its log segments in bytes.
MaybeProblem readRaftetcd(const NamedDirectory& directory, Source& source,
                          std::uint64_t segmentSize = wal::kSegmentSize);

/// Describes the error `why` that occurred while the file `path` was read.
Problem unreadable(const std::string& path, base::Error why);

/// Describes damage to the source. `what` names the file and what is wrong with it.
Problem damaged(const std::string& what);

}  // namespace etcdserver::convert
