// The WAL's record of a snapshot, which identifies the snapshot but omits its data.
//
// The data is in a separate file. The record confirms that this file is complete, and
// marks a point from which the WAL can be replayed.
//
// etcd: Snapshot in walpb/record.proto. Tested by wal/record_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "raft/util.hpp"
#include "raftpb/snapshot.hpp"

namespace wal {

/// The index and term of a snapshot's last entry, and the configuration at that entry.
struct Snapshot {
  raft::Index index = 0;
  raft::Term term = 0;
  std::optional<raftpb::ConfState> confState = {};  ///< Recorded since etcd v3.5.

  bool operator==(const Snapshot&) const = default;
};

/// Serializes a snapshot record in etcd's wire format.
std::string marshal(const Snapshot& snapshot);
/// Parses a snapshot record. On error, `snapshot` is left unchanged.
base::Error unmarshal(std::string_view bytes, Snapshot& snapshot);

}  // namespace wal
