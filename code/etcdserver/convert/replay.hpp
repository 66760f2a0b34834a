// Replay: applies a stopped member's committed entries, and takes one new snapshot.
//
// Copying the old snapshot would not work in either direction. etcd's database is ahead
// of its snapshot, and raftetcd requires the two to be at the same entry. raftetcd's log
// may contain entries that etcd would apply differently. After the replay, the snapshot
// and the database are at the same committed entry, and the other program applies only
// the entries after it.
//
// Invariants:
// - The IDs, the hard state and the entries are those of the source, except that the
//   commit index of a raftetcd that is the only voter includes all its entries.
// - The new snapshot is at or after the source's consistent index, so no entry is applied
//   to the keys twice.
// - The new snapshot is at or before the commit index.
//
// Tested by etcdserver/convert/conversion_test.cpp and
// etcdserver/convert/replay_fuzz.cpp.
#pragma once

#include <string>
#include <vector>

#include "etcdserver/convert/options.hpp"
#include "etcdserver/convert/source.hpp"
#include "rafthttp/version.hpp"
#include "server/membership/cluster.hpp"
#include "snap/state_file.hpp"

namespace etcdserver::convert {

/// Everything that the new directory contains.
struct Replayed {
  server::Identity identity = {};    ///< The member ID and the cluster ID.
  raftpb::HardState hardState = {};  ///< The term, the vote and the commit index.
  raftpb::Entries entries = {};      ///< All entries after the source's snapshot.

  raftpb::Snapshot snapshot =
      {};                        ///< The new snapshot, with raftetcd's form of the data.
  std::string storeV2 = {};      ///< etcd's form of the snapshot's data.
  snap::WriteState saveDb = {};  ///< Writes the database that belongs to the snapshot.

  std::vector<server::MemberInfo> members = {};  ///< The members at the snapshot.
  rafthttp::Version clusterVersion = {};         ///< Zero if none has been recorded.
  std::string contents = {};  ///< The numbers of keys, leases, users and alarms, as text.
};

/// Replays `source` into `result`, and checks that the other program can continue from
/// there. Moves the entries out of `source`.
MaybeProblem replay(Source& source, Direction direction, Replayed& result);

}  // namespace etcdserver::convert
