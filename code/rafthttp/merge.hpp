// Merges and splits the two parts of a snapshot, which are sent separately.
//
// The membership is small and is sent inside the message. The application's state follows
// the message. Raft handles a snapshot as one value, so the merged form is a frame with
// the membership, followed by the state.
//
// etcd: createMergedSnapshotMessage in server/etcdserver/snapshot_merge.go. Tested by
// rafthttp/merge_test.cpp.
#pragma once

#include <string>
#include <string_view>

namespace rafthttp {

/// The two parts of a snapshot's data.
struct Halves {
  std::string_view members;  ///< The encoded membership; may be empty.
  std::string_view state;    ///< The application's state.
};

/// Joins both parts. If the membership is empty, the result is the state alone.
std::string merge(const Halves& halves);

/// Reverses merge(). The results point into `data`.
Halves split(std::string_view data);

}  // namespace rafthttp
