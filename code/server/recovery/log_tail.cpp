// Finds the records that survive in a log's tail, and decides whether one write explains
// them. Tested by server/recovery/recovery_test.cpp and
// server/recovery/recovery_damage_test.cpp.
#include "server/recovery/log_tail.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/endian.hpp"
#include "raftpb/codec.hpp"
#include "raftpb/wire.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace server {
namespace {

using wal::RecordType;

constexpr std::size_t kFrameAlignment = 8;  // also the size of the length field

// A record that was found in the tail. Its checksum cannot be verified.
struct Survivor {
  RecordType type = RecordType();
  std::string_view data = {};
  std::size_t begin = 0;
  std::size_t end = 0;
  raftpb::Index index = 0;       // of an entry
  raftpb::HardState state = {};  // of a hard state
};

// Accepts a frame only if its length, its padding and its three fields all agree.
std::optional<Survivor> frameAt(std::string_view tail, std::size_t begin) {
  const auto size = base::readLittleEndian(tail.substr(begin, kFrameAlignment - 1));
  const std::size_t body = begin + kFrameAlignment;
  const std::size_t padding = -size % kFrameAlignment;
  const std::size_t paddingByte = static_cast<unsigned char>(tail[body - 1]);
  if (size == 0 || size > tail.size() - body) return std::nullopt;
  if (paddingByte != (padding == 0 ? 0 : 0x80U | padding)) return std::nullopt;

  raftpb::Reader in(tail.substr(body, size));
  const auto hasField = [&](std::uint32_t number, raftpb::WireType type) {
    const raftpb::Tag tag = in.tag();
    return tag.number == number && tag.type == type;
  };
  Survivor found{.begin = begin, .end = body + static_cast<std::size_t>(size) + padding};
  if (!hasField(1, raftpb::WireType::Varint)) return std::nullopt;
  found.type = static_cast<RecordType>(in.varint());
  if (!hasField(2, raftpb::WireType::Varint)) return std::nullopt;
  (void)in.varint();  // the checksum continues that of a record that is lost
  if (!hasField(3, raftpb::WireType::Bytes)) return std::nullopt;
  found.data = in.bytes();
  if (in.error() || in.more()) return std::nullopt;
  return found;
}

// Decodes the record's data, and rejects a record that this log cannot have written after
// `end`. A client's value may contain old log records, for example.
bool decodeIfNewer(Survivor& record, const LogEnd& end) {
  if (record.type == RecordType::StateType) {
    return !unmarshal(record.data, record.state) && record.state.term >= end.state.term &&
           record.state.commit >= end.state.commit;
  }
  if (record.type == RecordType::EntryType) {
    raftpb::Entry entry;
    if (unmarshal(record.data, entry)) return false;
    record.index = entry.index;
    return entry.index > end.state.commit;
  }
  if (record.type == RecordType::MetadataType) {
    return record.data.size() > end.metadataBytes;
  }
  wal::Snapshot snapshot;
  return record.type == RecordType::SnapshotType && !unmarshal(record.data, snapshot) &&
         snapshot.index > end.newestSnapshot;
}

std::vector<Survivor> survivorsIn(std::string_view tail, const LogEnd& end) {
  std::vector<Survivor> survivors;
  for (std::size_t at = 0; at + kFrameAlignment <= tail.size();) {
    std::optional<Survivor> record = frameAt(tail, at);
    at = record ? record->end : at + kFrameAlignment;
    if (record && decodeIfNewer(*record, end)) survivors.push_back(*record);
  }
  return survivors;
}

bool isSyncedAlone(const Survivor& record) {
  return record.type == RecordType::SnapshotType ||
         record.type == RecordType::MetadataType;
}

// One write is: buffered commit indexes, then either a snapshot or metadata record, or
// entries and at most one hard state.
bool spansWrites(const std::vector<Survivor>& survivors, const LogEnd& end) {
  bool hasEntries = false;
  for (std::size_t i = 0; i + 1 < survivors.size(); ++i) {
    const Survivor& record = survivors[i];
    const Survivor& next = survivors[i + 1];
    if (isSyncedAlone(record)) return true;
    if (record.type == RecordType::EntryType) {
      if (isSyncedAlone(next)) return true;
      hasEntries = true;
      continue;
    }
    // This hard state is not the last record, so it must be a buffered commit index.
    const bool wasSynced = record.state.term > end.state.term ||
                           (record.state.vote != 0 && end.state.vote == 0);
    const bool followsEntries =
        hasEntries || record.state.commit > end.lastIndex ||
        (next.begin == record.end && next.index > end.lastIndex + 1);
    if (wasSynced || followsEntries) return true;
  }
  return false;
}

}  // namespace

TailEvidence examineTail(std::string_view tail, const LogEnd& end) {
  const std::vector<Survivor> survivors = survivorsIn(tail, end);
  const auto provesEntry = [&](const Survivor& record) {
    return record.type == RecordType::EntryType || record.state.commit > end.lastIndex;
  };
  // The indexes within one write rise, so an entry that overwrites another came later.
  const auto overwrites = [](const Survivor& record, const Survivor& next) {
    return next.type == RecordType::EntryType && next.index <= record.index;
  };
  return {
      .spansWrites = spansWrites(survivors, end) ||
                     std::ranges::adjacent_find(survivors, overwrites) != survivors.end(),
      .hadEntries = std::ranges::any_of(survivors, provesEntry)};
}

}  // namespace server
