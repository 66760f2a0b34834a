// Writing a WAL. Tested by wal/wal_test.cpp.
#include "wal/wal.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "raft/ready.hpp"
#include "raftpb/codec.hpp"
#include "wal/files.hpp"

namespace wal {
namespace {

constexpr auto kDialect = raftpb::Dialect::EveryField;  // every etcd version reads it
const std::string kDraft = "0.tmp";

}  // namespace

Result<Wal> Wal::create(fs::Directory& directory, std::string metadata,
                        std::uint64_t segmentSize) {
  const Result<std::vector<Segment>> segments = segmentsIn(directory);
  if (!segments) return segments.error();
  if (!segments->empty()) return std::make_error_code(std::errc::file_exists);
  Wal wal(directory, segmentSize);
  wal.metadata_ = std::move(metadata);
  if (const Error error = wal.begin(0, marshal(Snapshot()))) return error;
  return wal;
}

// Starts a new segment. The file is renamed only after its first records are synced, so
// every file with a segment's name is readable.
Error Wal::begin(std::uint64_t number, std::string_view snapshot) {
  RAFT_CHECK(number == (file_ ? number_ + 1 : 0), "segments are numbered without gaps");
  std::ignore = directory_->remove(kDraft);  // a crash may have left one
  Result<fs::FilePtr> file = directory_->create(kDraft);
  if (!file) return file.error();
  // Keep the previous segment locked until the new segment has its final name.
  const fs::FilePtr before = std::exchange(file_, *std::move(file));
  if (const Error error = file_->resize(segmentSize_)) return error;
  encoder_.encode(RecordType::CrcType);
  encoder_.encode(RecordType::MetadataType, metadata_);
  if (!snapshot.empty()) encoder_.encode(RecordType::SnapshotType, snapshot);
  encodeState();
  number_ = number;
  offset_ = 0;
  if (const Error error = sync()) return error;
  const std::string name = nameOf({number, number == 0 ? 0 : lastIndex_ + 1});
  if (const Error error = directory_->rename(kDraft, name)) return error;
  return directory_->sync();
}

void Wal::encodeState() {
  if (state_ == raftpb::HardState()) return;
  encoder_.encode(RecordType::StateType, marshal(state_, kDialect));
}

Error Wal::save(const raftpb::HardState& state, const raftpb::Entries& entries) {
  const bool changes = state != raftpb::HardState();
  if (!changes && entries.empty()) return failed_;
  const bool mustSync = changes && raft::mustSync(state, state_, 0);
  for (const raftpb::Entry& entry : entries) {
    RAFT_CHECK(&entry == &entries.front() || entry.index == lastIndex_ + 1,
               "the entries of one save have consecutive indexes");
    encoder_.encode(RecordType::EntryType, marshal(entry, kDialect));
    lastIndex_ = entry.index;
  }
  if (changes) {
    state_ = state;
    encodeState();
  }
  if (offset_ >= segmentSize_) return cut();
  return mustSync || !entries.empty() ? sync() : failed_;
}

Error Wal::saveSnapshot(const Snapshot& snapshot) {
  encoder_.encode(RecordType::SnapshotType, marshal(snapshot));
  lastIndex_ = std::max(lastIndex_, snapshot.index);
  return sync();
}

#if STAGE >= SERVER
Error Wal::saveMetadata(std::string metadata) {
  metadata_ = std::move(metadata);
  encoder_.encode(RecordType::MetadataType, metadata_);
  return sync();
}

#endif
// Starts the next segment. The current one is full, so the resize changes it only if
// recovery has left zeros after its last record.
Error Wal::cut() {
  if (!failed_) failed_ = file_->resize(offset_);
  if (const Error error = sync()) return error;
  return failed_ = begin(number_ + 1);
}

Error Wal::sync() {
  RAFT_CHECK(file_ != nullptr, "a Wal is not used after it was moved from");
  RAFT_CHECK(offset_ % 8 == 0, "records start at multiples of eight bytes");
  const std::string frames = encoder_.take();
  if (!failed_) failed_ = file_->write(offset_, frames);
  if (!failed_) failed_ = file_->sync();
  offset_ += frames.size();
  return failed_;
}

}  // namespace wal
