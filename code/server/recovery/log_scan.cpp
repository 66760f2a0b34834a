// Reads the segments of a write-ahead log in order, and classifies the first damage.
// Tested by server/recovery/recovery_test.cpp and
// server/recovery/recovery_damage_test.cpp.
#include "server/recovery/log_scan.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "raftpb/codec.hpp"
#include "wal/error.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace server {
namespace {

// The last record in a tail may end with zeros, which `usedBytes` does not count.
constexpr std::size_t kSlackBytes = 512;

// Compares whole blocks first, because most of a preallocated segment is zeros.
std::size_t sizeWithoutZeros(std::string_view bytes) {
  static constexpr std::array<char, 4096> kZeros = {};
  const std::string_view block(kZeros.data(), kZeros.size());
  while (bytes.ends_with(block)) bytes.remove_suffix(block.size());
  return bytes.find_last_not_of('\0') + 1;
}

class LogScanner {
 public:
  explicit LogScanner(LogScan& log) : log_(log) {}

  // Decodes one segment, and sets the scan's `damage` if a crash cannot have left it.
  base::Error scan(const fs::File& file, const std::string& name, bool isLast) {
    const std::string previous = std::exchange(log_.segment, name);
    const std::uint64_t previousEnd = log_.validBytes;
    if (const base::Error error = load(file, isLast)) return error;
    const base::Error error = takeRecords();
    log_.endsInRecord = error == base::Errc::UnexpectedEof;
    if (error == wal::Errc::CrcMismatch && records_ == 0 && !previous.empty()) {
      return damaged(base::text("the record is corrupt, or ", previous,
                                " has lost the records after offset ", previousEnd));
    }
    if (error && !log_.endsInRecord) return damaged("the record is corrupt", error);
    if (records_ < 2) return damaged("the segment's header is missing");
    if (log_.usedBytes <= log_.validBytes) return {};

    const auto tail =
        file.read(log_.validBytes, log_.usedBytes + kSlackBytes - log_.validBytes);
    if (!tail) return tail.error();
    log_.tail = examineTail(*tail, log_.end);
    if (isLast && !log_.tail.spansWrites) return {};
    return damaged("the record is corrupt, and later writes follow it");
  }

 private:
  // The decoder does not get the preallocated zeros at the end of the file, unless it
  // turns out to need them.
  base::Error load(const fs::File& file, bool isLast) {
    const auto size = file.size();
    if (!size) return size.error();
    log_.fileBytes = *size;
    log_.usedBytes = log_.validBytes = 0;
    records_ = 0;
    std::string bytes = decoder_.takeBuffer();
    bytes.reserve(*size);
    for (std::uint64_t at = 0; at < *size; at += wal::kReadPieceBytes) {
      const auto piece = file.read(at, wal::kReadPieceBytes);
      if (!piece) return piece.error();
      const std::size_t used = sizeWithoutZeros(*piece);
      if (used == 0) continue;
      log_.usedBytes = at + used;
      bytes.resize(at);
      bytes += *piece;
    }
    if (*size - bytes.size() < wal::kReadPieceBytes) bytes.resize(*size);
    decoder_.open(std::move(bytes), isLast);
    return {};
  }

  // A record that fails without the zeros may end with them, or they may prove it torn.
  base::Result<std::optional<wal::Record>> decode() {
    const auto record = decoder_.decode();
    if (record && (*record || decoder_.lastOffset() >= log_.usedBytes)) return record;
    decoder_.extendTo(log_.fileBytes);
    return decoder_.decode();
  }

  base::Error takeRecords() {
    auto record = decode();
    for (; record && *record; record = decode()) {
      if (!take(**record)) return wal::Errc::UnexpectedType;
      if (pending_.index != 0 && pending_.index <= log_.end.state.commit) {
        log_.snapshots[pending_.index] = pending_.term;
      }
      const bool followsReceived = std::exchange(previousIsReceived_, isReceived_);
      const bool isState = (*record)->type == wal::RecordType::StateType;
      log_.receivedSnapshotEnd = followsReceived && isState ? log_.validBytes : 0;
      isReceived_ = false;
      log_.validBytes = decoder_.lastOffset();
      ++records_;
    }
    return record.error();
  }

  // No checksum covers a record's type, so each case checks that the data fits the type.
  bool take(const wal::Record& record) {
    switch (record.type) {
      case wal::RecordType::MetadataType:
        log_.end.metadataBytes = record.data.size();
        return record.data.ends_with(std::exchange(log_.metadata, record.data));
      case wal::RecordType::EntryType:
        return takeEntry(record.data);
      case wal::RecordType::StateType:
        return takeState(record.data);
      case wal::RecordType::CrcType:
        return record.data.empty();
      case wal::RecordType::SnapshotType:
        return takeSnapshot(record.data);
    }
    return false;
  }

  bool takeEntry(std::string_view data) {
    raftpb::Entry entry;
    if (unmarshal(data, entry)) return false;
    const bool looksLikeState = entry.type != raftpb::EntryType::EntryNormal &&
                                entry.data.empty() && entry.index <= log_.end.lastIndex;
    if (looksLikeState) return false;
    log_.end.lastIndex = entry.index;
    auto& terms = log_.uncommitted;
    terms.erase(terms.lower_bound(entry.index), terms.end());
    terms[entry.index] = entry.term;
    pending_ = {};
    return true;
  }

  bool takeState(std::string_view data) {
    raftpb::HardState state;
    if (unmarshal(data, state) || state.term < log_.end.state.term) return false;
    log_.end.state = state;
    auto& terms = log_.uncommitted;
    terms.erase(terms.begin(), terms.upper_bound(state.commit));
    return true;
  }

  bool takeSnapshot(std::string_view data) {
    if (unmarshal(data, pending_)) return false;
    log_.validSnapshotEntries.push_back(pending_);
    const auto entry = log_.uncommitted.find(pending_.index);
    const bool isInLog =
        entry != log_.uncommitted.end() && entry->second == pending_.term;
    isReceived_ = pending_.index > log_.end.state.commit && !isInLog;
    log_.end.lastIndex = std::max(log_.end.lastIndex, pending_.index);
    log_.end.newestSnapshot = std::max(log_.end.newestSnapshot, pending_.index);
    return true;
  }

  base::Error damaged(std::string reason, base::Error error = wal::Errc::CrcMismatch) {
    log_.damage = Damage{error, log_.segment, log_.validBytes, std::move(reason)};
    return {};
  }

  LogScan& log_;
  wal::Decoder decoder_;
  std::size_t records_ = 0;  // valid ones in the current segment
  wal::Snapshot pending_;    // the last snapshot record, unless entries followed it
  bool isReceived_ = false;  // the current record is that of a leader's snapshot
  bool previousIsReceived_ = false;
};

}  // namespace

base::Result<LogScan> scanLog(fs::Directory& directory) {
  const auto segments = wal::segmentsIn(directory);
  if (!segments) return segments.error();
  LogScan log;
  if (segments->empty()) return log;
  const wal::Segment first = segments->front();
  log.wasReleased = first.number != 0;
  log.end.lastIndex = std::max<raftpb::Index>(first.index, 1) - 1;
  LogScanner scanner(log);
  for (std::size_t i = 0; i < segments->size() && !log.damage; ++i) {
    const std::string name = wal::nameOf((*segments)[i]);
    if ((*segments)[i].number != first.number + i) {
      log.damage = Damage{.error = wal::Errc::FileNotFound,
                          .file = name,
                          .reason = "the preceding log segment is missing"};
      break;
    }
    const auto file = directory.open(name);
    if (!file) return file.error();
    const bool isLast = i + 1 == segments->size();
    if (const base::Error error = scanner.scan(**file, name, isLast)) return error;
  }
  std::erase_if(log.validSnapshotEntries, [&](const wal::Snapshot& each) {
    return each.index > log.end.state.commit;
  });
  return log;
}

}  // namespace server
