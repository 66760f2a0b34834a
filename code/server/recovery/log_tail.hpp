// The tail of a write-ahead log: the bytes that follow its last valid record.
//
// The log fsyncs each write before it starts the next, so a crash can tear only the last
// write. If the records that survive in the tail cannot all belong to one write, the
// damaged record had been fsynced, and the disk has corrupted it since.
//
// etcd has no counterpart: it examines only the damaged record. Tested by
// server/recovery/recovery_test.cpp and server/recovery/recovery_damage_test.cpp.
#pragma once

#include <cstddef>
#include <string_view>

#include "raftpb/hard_state.hpp"

namespace server {

/// What the valid records of a log say about its end.
struct LogEnd {
  raftpb::Index lastIndex = 0;       ///< Index of the last entry or of a later snapshot.
  raftpb::Index newestSnapshot = 0;  ///< The highest index in any snapshot record.
  raftpb::HardState state = {};      ///< The last hard state.
  std::size_t metadataBytes = 0;     ///< The size of the last metadata record's data.
};

/// What the records that survive in a tail prove.
struct TailEvidence {
  bool spansWrites = false;  ///< The tail holds more than one write, so it is not torn.
  bool hadEntries = false;   ///< Entries were written after the last valid record.
};

/// Searches `tail` for records. It must start where the last valid record ends.
TailEvidence examineTail(std::string_view tail, const LogEnd& end);

}  // namespace server
