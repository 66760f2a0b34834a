// Record framing and checksums, and how the decoder distinguishes a torn write from
// corruption. Tested by wal/record_test.cpp.
#include "wal/record.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/crc32c.hpp"
#include "base/endian.hpp"
#include "raftpb/wire.hpp"
#include "wal/error.hpp"

namespace wal {
namespace {

using raftpb::WireType;

constexpr std::size_t kLength = 8;    // bytes in a record's length field
constexpr std::size_t kSector = 512;  // bytes that a disk writes atomically
constexpr unsigned kTop = 56;  // shift of the top byte, which holds the padding size
constexpr std::uint64_t kPadded = 0x80U;  // set in the top byte if there is padding

// Returns the number of padding bytes that align the next record to eight bytes.
constexpr std::uint64_t zerosAfter(std::uint64_t size) {
  return (kLength - size % kLength) % kLength;
}

std::string lengthField(std::uint64_t size, std::uint64_t zeros) {
  std::uint64_t length = size;
  if (zeros != 0) length |= (kPadded | zeros) << kTop;
  return base::littleEndian(length);
}

std::uint64_t readLength(std::string_view bytes) {
  return base::readLittleEndian(bytes);
}

Result<Record> readRecord(std::string_view bytes) {
  Record record;
  raftpb::Reader in(bytes);
  while (in.more()) {
    const raftpb::Tag tag = in.tag();
    if (tag.number == 1 && tag.type == WireType::Varint) {
      record.type = static_cast<RecordType>(in.varint());
    } else if (tag.number == 2 && tag.type == WireType::Varint) {
      record.crc = static_cast<std::uint32_t>(in.varint());
    } else if (tag.number == 3 && tag.type == WireType::Bytes) {
      record.data = in.bytes();
    } else {
      in.skip(tag);
    }
  }
  if (in.error()) return in.error();
  return record;
}

}  // namespace

void Encoder::encode(RecordType type, std::string_view data) {
  crc_ = base::crc32c(crc_, data);
  const auto number = static_cast<std::uint64_t>(type);
  std::size_t size = 1 + raftpb::varintSize(number) + 1 + raftpb::varintSize(crc_);
  if (!data.empty()) size += 1 + raftpb::varintSize(data.size()) + data.size();
  raftpb::Writer record(size);
  record.tag(1, WireType::Varint);
  record.varint(number);
  record.tag(2, WireType::Varint);
  record.varint(crc_);
  if (!data.empty()) {
    record.tag(3, WireType::Bytes);
    record.bytes(data);
  }
  const std::size_t zeros = zerosAfter(size);
  frames_ += lengthField(size, zeros);
  frames_ += record.take();
  frames_.append(zeros, '\0');
}

std::string Encoder::take() {
  return std::exchange(frames_, {});
}

void Decoder::open(std::string bytes, bool isLast) {
  bytes_ = std::move(bytes);
  isLast_ = isLast;
  offset_ = 0;
}

Result<std::optional<Record>> Decoder::decode() {
  RAFT_CHECK(offset_ <= bytes_.size(),
             "the decoder passes only frames that are complete");
  const std::string_view rest = std::string_view(bytes_).substr(offset_);
  if (rest.empty()) return std::optional<Record>();
  if (rest.size() < kLength) return cutShort();
  const std::uint64_t length = readLength(rest);
  if (length == 0 && !isLengthWrong()) return std::optional<Record>();  // unused space

  const std::uint64_t size = length & ~(std::uint64_t{0xff} << kTop);
  const std::uint64_t zeros = length >> kTop & kPadded ? length >> kTop & 0x7U : 0;
  if (zeros != zerosAfter(size)) return make_error_code(Errc::CrcMismatch);
  if (size > rest.size() - kLength || zeros > rest.size() - kLength - size) {
    return isLengthWrong() ? make_error_code(Errc::CrcMismatch) : cutShort();
  }
  const std::size_t frame = kLength + size + zeros;
  const Result<Record> record = readRecord(rest.substr(kLength, size));
  const Error error = record ? check(*record) : make_error_code(Errc::CrcMismatch);
  if (error && isTornEntry(frame) && !isLengthWrong()) return base::Errc::UnexpectedEof;
  if (error) return error;
  offset_ += frame;
  crc_ = record->crc;
  return std::optional(*record);
}

// Verifies a record's checksum. Reading may start at a later segment, whose initial
// checksum cannot be verified and must be trusted.
Error Decoder::check(const Record& record) const {
  const bool isSum = record.type == RecordType::CrcType;
  if (isSum && crc_ == 0) return {};
  const std::uint32_t expected = isSum ? crc_ : base::crc32c(crc_, record.data);
  if (record.crc == expected) return {};
  return Errc::CrcMismatch;
}

// Detects a corrupt length field, which no checksum covers. A record's protobuf fields
// also determine its size, so if they pass the checksum but the length field differs, the
// field is corrupt. It cannot be torn, because its eight bytes are in one sector.
bool Decoder::isLengthWrong() const {
  const std::string_view length = std::string_view(bytes_).substr(offset_, kLength);
  const std::size_t begin = offset_ + kLength;
  const bool isWritten = length.find_first_not_of('\0') != length.npos;
  if (!isWritten && begin % kSector == 0) return false;  // sector never written
  raftpb::Reader in(std::string_view(bytes_).substr(begin));
  const auto isNext = [&](std::uint32_t number, WireType type) {
    const raftpb::Tag tag = in.tag();
    return tag.number == number && tag.type == type;
  };
  Record record;
  if (!isNext(1, WireType::Varint)) return false;
  record.type = static_cast<RecordType>(in.varint());
  if (!isNext(2, WireType::Varint)) return false;
  record.crc = static_cast<std::uint32_t>(in.varint());
  if (isNext(3, WireType::Bytes)) record.data = in.bytes();
  if (check(record)) return false;
  Encoder again(crc_);
  again.encode(record.type, record.data);
  return !again.take().starts_with(length);
}

// Returns the error for an incomplete record. Only the last segment can be torn, because
// a segment is synced before the next one is created.
Error Decoder::cutShort() const {
  return isLast_ ? make_error_code(base::Errc::UnexpectedEof)
                 : make_error_code(Errc::CrcMismatch);
}

// A segment is preallocated with zeros and a disk writes whole sectors. If the part of
// the frame in any one sector is all zeros, that sector is taken to be unwritten.
bool Decoder::isTornEntry(std::size_t frame) const {
  if (!isLast_) return false;
  const std::size_t end = offset_ + frame;
  for (std::size_t at = offset_ + kLength, next = 0; at < end; at = next) {
    next = std::min(end, at + kSector - at % kSector);
    const std::string_view part = std::string_view(bytes_).substr(at, next - at);
    if (part.find_first_not_of('\0') == part.npos) return true;
  }
  return false;
}

}  // namespace wal
