// Detects a WAL that has lost acknowledged records through truncation.
//
// A truncated WAL looks like a WAL whose last writes never completed. A snapshot file
// with an index beyond the WAL's end hints at a loss but does not prove it, because a
// power cut can come between writing a leader's snapshot and recording it in the WAL. The
// loss is proven if the last segment is also shorter than its preallocated size and ends
// in the middle of a record.
//
// Tested by snap/lost_end_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "fs/directory.hpp"
#include "wal/snapshot.hpp"

namespace snap {

/// Returns whether the directory's snapshot files prove that its WAL was truncated.
/// `known` lists the WAL's snapshot records; `segmentSize` is as for wal::Wal::open.
base::Result<bool> hasLostItsEnd(fs::Directory& directory,
                                 const std::vector<wal::Snapshot>& known,
                                 std::uint64_t segmentSize);

}  // namespace snap
