// Record: the checksummed unit in which the WAL stores data.
//
// A record is a protobuf message of three fields. Its frame adds a length and padding:
//
//   19 00 00 00 00 00 00 87   length: 0x19 bytes, followed by 7 bytes of padding
//   08 02                     field 1, the type: an entry
//   10 f0 dd f9 88 07         field 2, the checksum
//   1a 0f ......              field 3, 15 bytes of data
//   00 00 00 00 00 00 00      padding to a multiple of eight bytes
//
// The padding aligns every length field to eight bytes, so the field never spans sectors
// and is written atomically. The checksum covers all data since the start of the WAL, so
// removing a record, or inserting one from another WAL, invalidates the later checksums.
//
// etcd: encoder.go and decoder.go in server/storage/wal. Tested by wal/record_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#if STAGE >= SERVER
#include <utility>
#endif

#include "base/result.hpp"

namespace wal {

using base::Error;
using base::Result;

/// The kind of data in a record. The values match etcd's.
enum class RecordType : std::int64_t {
  MetadataType = 1,  ///< Application-defined bytes that identify the WAL's owner.
  EntryType,         ///< A raftpb::Entry.
  StateType,         ///< A raftpb::HardState.
  CrcType,           ///< No data; carries the running checksum into a new segment.
  SnapshotType,      ///< A wal::Snapshot.
};

/// A decoded record, without its length field and padding.
struct Record {
  RecordType type = RecordType();  // zero is not a valid type
  std::uint32_t crc = 0;
  std::string_view data = {};  ///< Points into the Decoder's buffer.
};

/// Encodes records into a buffer and maintains the running checksum.
class Encoder {
 public:
  /// `crc` is the running checksum of all records written earlier.
  explicit Encoder(std::uint32_t crc = 0) : crc_(crc) {}

  /// Appends one framed record to the buffer.
  void encode(RecordType type, std::string_view data = {});
  /// Returns the buffered bytes and clears the buffer. The running checksum is kept.
  std::string take();

 private:
  std::uint32_t crc_;
  std::string frames_;
};

#if STAGE >= SERVER
/// A segment is read in pieces of this size, which the allocator recycles.
inline constexpr std::size_t kReadPieceBytes = 64U << 10U;

#endif
/// Decodes and verifies the records of consecutive segment files.
class Decoder {
 public:
  /// Starts decoding the next segment. Only the last segment may end in a torn record.
  void open(std::string bytes, bool isLast);

  /// Returns the segment's next record, or nullopt at the end of the written data.
  /// Returns base::Errc::UnexpectedEof if a power cut tore the record, and
  /// Errc::CrcMismatch if the record is corrupt or out of sequence.
  Result<std::optional<Record>> decode();

  /// Returns the offset in bytes just past the last valid record.
  std::size_t lastOffset() const { return offset_; }
  /// Returns the running checksum up to the last valid record.
  std::uint32_t lastCrc() const { return crc_; }
#if STAGE >= SERVER

  /// Returns the current segment's memory as an empty string, to be filled for open().
  /// The page faults for a new buffer cost ten times as much as reading a cached file.
  std::string takeBuffer() {
    bytes_.clear();
    return std::move(bytes_);
  }
  /// Extends the current segment with zeros to `size` bytes.
  void extendTo(std::size_t size) { bytes_.resize(size); }
#endif

 private:
  Error check(const Record& record) const;
  bool isLengthWrong() const;
  Error cutShort() const;
  bool isTornEntry(std::size_t frame) const;

  std::string bytes_;
  bool isLast_ = true;
  std::size_t offset_ = 0;
  std::uint32_t crc_ = 0;
};

}  // namespace wal
