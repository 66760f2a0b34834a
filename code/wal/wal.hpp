// Wal: the write-ahead log, which persists Raft's entries and hard state. A node must
// save them here before it sends messages that depend on them.
//
// Records are appended to segment files of 64 MB. Each segment is preallocated, so only
// its last writes change the file's length. A segment's name consists of its sequence
// number and the index of its first entry:
//
//   0000000000000000-0000000000000000.wal    the first segment
//   0000000000000001-00000000000186a1.wal    the second, from entry 100,001 on
//
// Each segment starts with the running checksum, the metadata and the latest hard state;
// the first also records an empty snapshot. Records are never overwritten: when a new
// leader truncates the log, the WAL appends entries that repeat earlier indexes.
//
// etcd: wal.go in server/storage/wal. Up to v3.6, etcd writes byte-identical files,
// except that etcd starts the next segment one save earlier if a save of more than 128
// KiB fills a segment. Files of later versions can be read by both implementations.
// Tested by wal/wal_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "fs/directory.hpp"
#include "raftpb/hard_state.hpp"
#include "wal/error.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace wal {

using raft::Index;

/// The size in bytes at which a segment is full and the WAL starts a new one.
inline constexpr std::uint64_t kSegmentSize = 64'000'000;

/// The data that Wal::open recovers from a WAL.
struct Contents {
  std::string metadata = {};
  raftpb::HardState state = {};
  raftpb::Entries entries = {};  ///< The entries after the requested snapshot.
};

#if STAGE >= SERVER
/// The end of a WAL, with everything that a writer needs to continue there.
struct Position {
  std::uint64_t segment = 0;     ///< The sequence number of the last segment.
  std::uint64_t offset = 0;      ///< Of the next record in that segment, in bytes.
  Encoder encoder = Encoder();   ///< Has the running checksum.
  std::string metadata = {};     ///< The current metadata.
  raftpb::HardState state = {};  ///< The current hard state.
  Index lastIndex = 0;           ///< Of the last entry or snapshot that was written.
};

#endif
/// A write-ahead log that is open for appending. A file lock keeps every other Wal
/// object, in any process, from opening the same log.
class Wal {
 public:
  /// Creates a new WAL. Returns std::errc::file_exists if the directory already has one.
  /// The directory must outlive the returned Wal.
  static Result<Wal> create(fs::Directory& directory, std::string metadata,
                            std::uint64_t segmentSize = kSegmentSize);

  /// Reads the WAL into `contents`, starting at the snapshot `from`, and opens it for
  /// appending. Returns base::Errc::UnexpectedEof if the last record is torn; see
  /// repair().
  static Result<Wal> open(fs::Directory& directory, const Snapshot& from,
                          Contents& contents, std::uint64_t segmentSize = kSegmentSize);

  /// Appends the hard state and entries of a Ready. They are durable on return if
  /// raft::mustSync requires it. After an error every later write fails, because the
  /// state of the disk is unknown.
  Error save(const raftpb::HardState& state, const raftpb::Entries& entries);

  /// Appends and syncs a snapshot record. The snapshot's file must already be durable.
  /// etcd rejects a record without a ConfState, except for the initial empty snapshot.
  Error saveSnapshot(const Snapshot& snapshot);

  /// Makes everything saved so far durable, including a change of only the commit index.
  Error sync();
#if STAGE >= SERVER

  /// Durably replaces the metadata. The new value must end with the old value, so it can
  /// only add a prefix. A program that requires the metadata to stay the same can no
  /// longer open the WAL and gets Errc::MetadataConflict.
  Error saveMetadata(std::string metadata);
  /// Returns the current metadata.
  const std::string& metadata() const { return metadata_; }

  /// Returns where the next record will be written.
  Position position() const;
  /// Opens the WAL for appending like open(), but without reading it again. `position` is
  /// from a Wal that has read the same files. Returns std::errc::device_or_resource_busy
  /// if another writer has appended a record since then.
  static Result<Wal> resume(fs::Directory& directory, const Position& position,
                            std::uint64_t segmentSize = kSegmentSize);
#endif

 private:
  Wal(fs::Directory& directory, std::uint64_t segmentSize)
      : directory_(&directory), segmentSize_(segmentSize) {}

  Error begin(std::uint64_t number, std::string_view first = {});
  Error cut();
  Error clearEnd();
  void encodeState();

  fs::Directory* directory_;
  std::uint64_t segmentSize_;
  fs::FilePtr file_;  // the last segment
  std::uint64_t number_ = 0;
  std::uint64_t offset_ = 0;  // of the next record in `file_`, in bytes
  Encoder encoder_;           // buffers the records that are not written yet
  std::string metadata_;
  raftpb::HardState state_;
  Index lastIndex_ = 0;
  Error failed_;
};

#if STAGE >= SNAPSHOT_FILES
/// Returns the WAL's snapshot records whose index is at most its last commit index. While
/// the first segment exists, the result starts with the empty snapshot at index 0.
Result<std::vector<Snapshot>> validSnapshotEntries(fs::Directory& directory);

/// Removes the segments that are not needed to replay the WAL from a snapshot at `index`.
Error releaseTo(fs::Directory& directory, Index index);

#endif
/// Truncates a torn last record. Call it after Wal::open has returned
/// base::Errc::UnexpectedEof. A copy of the original segment is kept as NAME.broken.
/// Dropping the record is safe, because the node never acknowledged it.
Error repair(fs::Directory& directory);

}  // namespace wal
