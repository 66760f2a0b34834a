// The segment marker: a small file that names the newest segment of the write-ahead log.
//
// A log without its newest segment is a valid, shorter log, so only another file can show
// that the segment is missing. The marker has one line, with the format, the member's ID,
// the segment's name and a checksum:
//
//   1 8e9e05c52164694d 0000000000000001-00000000000186a1.wal 5f0c1d2e
//
// Invariants:
// - The marker names only a segment that is durable, so a crash leaves it behind the log
//   and never ahead. So does a release that ignores the marker.
// - A running member writes to a new segment only after the marker names that segment.
//
// A log that still has only its first segment needs no marker. etcd has no such file.
// Tested by server/recovery/segment_marker_test.cpp.
#pragma once

#include <memory>
#include <optional>

#include "fs/directory.hpp"
#include "raft/util.hpp"
#include "server/recovery/log_scan.hpp"

namespace server {

/// The marker's file name.
inline constexpr const char* kSegmentMarkerFile = "newest-segment";

/// Returns a directory that forwards every call to `directory`, which must outlive it,
/// and that updates the marker of member `id` whenever the log starts a new segment.
std::unique_ptr<fs::Directory> withSegmentMarker(fs::Directory& directory,
                                                 raft::NodeId id);

/// Makes the marker name the newest segment in `directory`, unless it does so already.
base::Error markNewestSegment(fs::Directory& directory, raft::NodeId id);

/// Returns the damage if the marker names a segment beyond the end of the log. A marker
/// that is damaged, has another format or is another member's proves nothing. An Error
/// means that a file could not be read.
base::Result<std::optional<Damage>> findMissingSegment(fs::Directory& directory,
                                                       raft::NodeId id);

}  // namespace server
