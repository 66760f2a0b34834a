// States: the interface of a member that stores the states of snapshots in files, because
// they may not fit in memory. States are sent and received in pieces.
//
// etcd: SaveDBFrom in server/etcdserver/api/snap/db.go. Tested by
// rafthttp/big_states_test.cpp.
#pragma once

#include <memory>
#include <string_view>

#include "base/result.hpp"
#include "fs/directory.hpp"
#include "raftpb/message.hpp"
#include "raftpb/snapshot.hpp"

namespace rafthttp {

/// A state that is being received. The destructor discards the state unless finish() has
/// succeeded.
class ArrivingState {
 public:
  virtual ~ArrivingState() = default;

  /// Appends `piece`. After an error, the caller must add no more pieces.
  virtual base::Error add(std::string_view piece) = 0;
  /// Marks the state as complete and keeps it.
  virtual base::Error finish() = 0;
};

/// The files that hold the states of snapshots. Any thread may call it.
class States {
 public:
  virtual ~States() = default;

  /// Starts to receive the state of the snapshot in `m`.
  virtual base::Result<std::unique_ptr<ArrivingState>> receive(
      const raftpb::Message& m) = 0;

  /// Opens the state of a snapshot for sending. Returns null if the message contains the
  /// whole state.
  virtual base::Result<fs::FilePtr> open(const raftpb::SnapshotMetadata& snapshot) = 0;
};

}  // namespace rafthttp
