// Reading a WAL and repairing a torn last record. Tested by wal/wal_test.cpp.
#include <algorithm>
#include <functional>
#include <utility>

#include "base/check.hpp"
#include "fs/replace.hpp"
#include "raftpb/codec.hpp"
#include "wal/files.hpp"
#include "wal/wal.hpp"

namespace wal {
namespace {

Result<std::string> contentOf(const fs::File& file) {
  const Result<std::uint64_t> size = file.size();
  return size ? file.read(0, *size) : size.error();
}

#if STAGE >= SERVER
// Like contentOf, but uses the memory of the empty string `buffer`.
Result<std::string> readInto(std::string buffer, const fs::File& file) {
  const Result<std::uint64_t> size = file.size();
  if (!size) return size.error();
  buffer.reserve(*size);
  for (std::uint64_t at = 0; at < *size; at += kReadPieceBytes) {
    const Result<std::string> piece = file.read(at, kReadPieceBytes);
    if (!piece) return piece.error();
    buffer += *piece;
  }
  return buffer;
}

#endif
// Parses a record's data. The checksum has already been verified, so a parse error means
// that the record's type, which the checksum does not cover, is corrupt.
template <typename Message>
Error readMessage(std::string_view data, Message& message) {
  return unmarshal(data, message) ? make_error_code(Errc::CrcMismatch) : Error();
}

// Rebuilds the WAL's Contents by replaying its records in order.
class Reader {
 public:
  Reader(const Snapshot& from, Contents& contents) : from_(from), contents_(contents) {}

  Error take(const Record& record) {
    switch (record.type) {
      case RecordType::MetadataType:
        return takeMetadata(record.data);
      case RecordType::EntryType:
        return takeEntry(record.data);
      case RecordType::StateType:
        return readMessage(record.data, contents_.state);
      case RecordType::CrcType:
        return {};  // the decoder has verified the checksum
      case RecordType::SnapshotType:
        return takeSnapshot(record.data);
    }
    return Errc::UnexpectedType;
  }

  bool found() const { return found_; }  // whether the starting snapshot was seen
  Index lastIndex() const { return lastIndex_; }  // of the last entry or snapshot written

 private:
  Error takeMetadata(std::string_view data) {
#if STAGE >= SERVER
    if (!data.ends_with(contents_.metadata)) return Errc::MetadataConflict;
#else
    if (!contents_.metadata.empty() && contents_.metadata != data) {
      return Errc::MetadataConflict;
    }
#endif
    contents_.metadata = data;
    return {};
  }

  // An entry with a repeated index replaces the old entry and all later entries (§5.3).
  Error takeEntry(std::string_view data) {
    raftpb::Entry entry;
    if (const Error error = readMessage(data, entry)) return error;
    lastIndex_ = entry.index;
    if (entry.index <= from_.index) {
      contents_.entries.clear();
      leadsHere_ = entry.index == from_.index && entry.term == from_.term;
      return {};
    }
    const std::uint64_t place = entry.index - from_.index - 1;
    if (place > contents_.entries.size()) return Errc::SliceOutOfRange;
    contents_.entries.resize(place);
    contents_.entries.push_back(std::move(entry));
    return {};
  }

  // If the log contains the snapshot's last entry, this node took the snapshot and the
  // later entries remain valid. Otherwise a leader sent it, and it replaced the log (§7).
  Error takeSnapshot(std::string_view data) {
    Snapshot snapshot;
    if (const Error error = readMessage(data, snapshot)) return error;
    lastIndex_ = std::max(lastIndex_, snapshot.index);
    if (snapshot.index != from_.index) return {};
    if (snapshot.term != from_.term) return Errc::SnapshotMismatch;
    if (!leadsHere_) contents_.entries.clear();
    leadsHere_ = found_ = true;
    return {};
  }

  const Snapshot& from_;
  Contents& contents_;
  bool found_ = false;
  bool leadsHere_ = false;  // is the snapshot's last entry in the log?
  Index lastIndex_ = 0;
};

// Passes every record of `segments` to `take`. Returns the last file, still open, so that
// the caller can append to it.
Result<fs::FilePtr> readAll(fs::Directory& directory,
                            const std::vector<Segment>& segments, Decoder& decoder,
                            const std::function<Error(const Record&)>& take) {
  fs::FilePtr last;
  for (const Segment& segment : segments) {
    Result<fs::FilePtr> file = directory.open(nameOf(segment));
    if (!file) return file;
#if STAGE >= SERVER
    Result<std::string> bytes = readInto(decoder.takeBuffer(), **file);
#else
    Result<std::string> bytes = contentOf(**file);
#endif
    if (!bytes) return bytes.error();
    decoder.open(*std::move(bytes), segment == segments.back());
    auto record = decoder.decode();
    for (; record && *record; record = decoder.decode()) {
      if (const Error error = take(**record)) return error;
    }
    if (!record) return record.error();
    last = *std::move(file);
  }
  return last;
}

}  // namespace

Result<Wal> Wal::open(fs::Directory& directory, const Snapshot& from, Contents& contents,
                      std::uint64_t segmentSize) {
  const Result<std::vector<Segment>> segments = segmentsFrom(directory, from.index);
  if (!segments) return segments.error();
  Wal wal(directory, segmentSize);
  Decoder decoder;
  Contents found;
  Reader reader(from, found);
  Result<fs::FilePtr> file =
      readAll(directory, *segments, decoder,
              [&](const Record& record) { return reader.take(record); });
  if (!file) return file.error();
  if (!reader.found()) return make_error_code(Errc::SnapshotNotFound);
  RAFT_CHECK(found.entries.empty() ||
                 found.entries.back().index == from.index + found.entries.size(),
             "the reader returns the entries after the snapshot without gaps");
  wal.file_ = *std::move(file);
  wal.number_ = segments->back().number;
  wal.offset_ = decoder.lastOffset();
  wal.encoder_ = Encoder(decoder.lastCrc());
  wal.metadata_ = found.metadata;
  // Everything in a snapshot is committed, even if the saved commit index is lower.
  found.state.commit = std::max(found.state.commit, from.index);
  wal.state_ = found.state;
  wal.lastIndex_ = reader.lastIndex();
  contents = std::move(found);
  if (const Error error = wal.clearEnd()) return error;
  // The process that renamed the last segment may have crashed before syncing the name.
  if (const Error error = directory.sync()) return error;
  return wal;
}

#if STAGE >= SERVER
Position Wal::position() const {
  return {number_, offset_, encoder_, metadata_, state_, lastIndex_};
}

Result<Wal> Wal::resume(fs::Directory& directory, const Position& position,
                        std::uint64_t segmentSize) {
  const Result<std::vector<Segment>> segments = segmentsIn(directory);
  if (!segments) return segments.error();
  if (segments->empty()) return make_error_code(Errc::FileNotFound);
  Result<fs::FilePtr> file = directory.open(nameOf(segments->back()));
  if (!file) return file.error();
  const Result<std::string> nextLength = (*file)->read(position.offset, 8);
  if (!nextLength) return nextLength.error();
  if (segments->back().number != position.segment ||
      nextLength->find_first_not_of('\0') != std::string::npos) {
    return std::make_error_code(std::errc::device_or_resource_busy);
  }
  Wal wal(directory, segmentSize);
  wal.file_ = *std::move(file);
  wal.number_ = position.segment;
  wal.offset_ = position.offset;
  wal.encoder_ = position.encoder;
  wal.metadata_ = position.metadata;
  wal.state_ = position.state;
  wal.lastIndex_ = position.lastIndex;
  if (const Error error = wal.clearEnd()) return error;
  if (const Error error = directory.sync()) return error;  // as in open()
  return wal;
}

#endif
// Zeroes the file after the last valid record. A power cut may lose a length field but
// keep later sectors. New records would overwrite only some of that stale data, and the
// decoder would read the remainder as further records.
Error Wal::clearEnd() {
  const Result<std::uint64_t> size = file_->size();
  if (!size) return size.error();
  if (const Error error = file_->resize(offset_)) return error;
  if (const Error error = file_->resize(*size)) return error;
  return file_->sync();
}

#if STAGE >= SNAPSHOT_FILES
Result<std::vector<Snapshot>> validSnapshotEntries(fs::Directory& directory) {
  const Result<std::vector<Segment>> segments = segmentsIn(directory);
  if (!segments) return segments.error();
  std::vector<Snapshot> found;
  raftpb::HardState state;
  Decoder decoder;
  const auto last = readAll(directory, *segments, decoder, [&](const Record& record) {
    if (record.type == RecordType::StateType) return readMessage(record.data, state);
    if (record.type != RecordType::SnapshotType) return Error();
    return readMessage(record.data, found.emplace_back());
  });
  if (!last && last.error() != base::Errc::UnexpectedEof) return last.error();
  std::erase_if(found, [&](const Snapshot& each) { return each.index > state.commit; });
  return found;
}

// Removes the oldest segment first, so that a power cut never leaves a gap.
Error releaseTo(fs::Directory& directory, Index index) {
  const Result<std::vector<Segment>> all = segmentsIn(directory);
  const Result<std::vector<Segment>> needed = segmentsFrom(directory, index);
  if (!all) return all.error();
  if (!needed) return needed.error();
  RAFT_CHECK(!needed->empty(), "the last segment is always needed");
  for (const Segment& segment : *all) {
    if (segment == needed->front()) break;
    if (const Error error = directory.remove(nameOf(segment))) return error;
  }
  return directory.sync();
}

#endif
Error repair(fs::Directory& directory) {
  const Result<std::vector<Segment>> segments = segmentsIn(directory);
  if (!segments) return segments.error();
  if (segments->empty()) return Errc::FileNotFound;
  const std::string name = nameOf(segments->back());
  const Result<fs::FilePtr> file = directory.open(name);
  if (!file) return file.error();
  const Result<std::string> bytes = contentOf(**file);
  if (!bytes) return bytes.error();
  Decoder decoder;
  decoder.open(*bytes, true);
  auto record = decoder.decode();
  while (record && *record) record = decoder.decode();
  if (record) return {};  // the file has no torn record
  if (record.error() != base::Errc::UnexpectedEof) return record.error();
  if (const Error error = fs::replaceFile(directory, name + ".broken", *bytes))
    return error;
  if (const Error error = (*file)->resize(decoder.lastOffset())) return error;
  return (*file)->sync();
}

}  // namespace wal
