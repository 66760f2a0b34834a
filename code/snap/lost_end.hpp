// Lost end: a log that is shorter than it was.
//
// A log that was cut off looks like one of which the last writes never came. But the
// snapshots beside it name entries that were there. That alone proves nothing: each
// power cut may leave a leader's, of which the record was not written any more. It does
// beside a file that is shorter than it was made, and ends in the middle of a record.
//
// Tested by snap/lost_end_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "fs/directory.hpp"
#include "wal/snapshot.hpp"

namespace snap {

/// Whether the snapshots in a directory prove that its log had more. Those in `known` are
/// in the log; `segmentSize` is that of wal::Wal::open.
base::Result<bool> hasLostItsEnd(fs::Directory& directory,
                                 const std::vector<wal::Snapshot>& known,
                                 std::uint64_t segmentSize);

}  // namespace snap
