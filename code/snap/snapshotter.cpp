// Tested by snap/snapshotter_test.cpp.
#include "snap/snapshotter.hpp"

#include <algorithm>
#include <tuple>
#if STAGE >= SERVER
#include <utility>
#endif

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "fs/replace.hpp"
#include "raftpb/codec.hpp"
#include "raftpb/wire.hpp"
#if STAGE >= SERVER
#include "snap/state_file.hpp"
#endif
#include "wal/files.hpp"

namespace snap {
namespace {

using raftpb::WireType;

constexpr std::string_view kDraft = ".snap.tmp";  // fs::replaceFile's temporary file

std::string withSum(std::string_view data) {
  const std::uint32_t crc = base::crc32c(0, data);
  raftpb::Writer file(2 + raftpb::varintSize(crc) + raftpb::varintSize(data.size()) +
                      data.size());
  file.tag(1, WireType::Varint);
  file.varint(crc);
  file.tag(2, WireType::Bytes);
  file.bytes(data);
  return file.take();
}

// Returns the data of a snapshot file after verifying its checksum.
Result<std::string_view> checked(std::string_view bytes) {
  std::string_view data;
  std::uint32_t crc = 0;
  raftpb::Reader in(bytes);
  while (in.more()) {
    const raftpb::Tag tag = in.tag();
    if (tag.number == 1 && tag.type == WireType::Varint) {
      crc = static_cast<std::uint32_t>(in.varint());
    } else if (tag.number == 2 && tag.type == WireType::Bytes) {
      data = in.bytes();
    } else {
      in.skip(tag);
    }
  }
  if (in.error()) return in.error();
  if (data.empty() || crc == 0) return make_error_code(Errc::EmptySnapshot);
  if (crc != base::crc32c(0, data)) return make_error_code(Errc::CrcMismatch);
  return data;
}

}  // namespace

Error Snapshotter::saveSnap(const raftpb::Snapshot& snapshot) {
  const raftpb::SnapshotMetadata& at = snapshot.metadata;
  const std::string name = base::text(wal::hex(at.term), "-", wal::hex(at.index), kEnd);
#if STAGE >= SERVER
  std::string data = marshal(snapshot, raftpb::Dialect::EveryField);
  const std::optional<std::uint32_t> known = std::exchange(stateChecksum_, std::nullopt);
  if (known) {
    addStateChecksum(*known, data);
  } else {
    if (const Error error = addSumOfState(*directory_, name, data)) return error;
  }
#else
  const std::string data = marshal(snapshot, raftpb::Dialect::EveryField);
#endif
  return fs::replaceFile(*directory_, name, withSum(data));
}

Result<raftpb::Snapshot> Snapshotter::loadNewestAvailable(
    const std::vector<wal::Snapshot>& known) {
  const Result<std::vector<std::string>> drafts = snapNames(kDraft);
  if (!drafts) return drafts.error();
  for (const std::string& name : *drafts) std::ignore = directory_->remove(name);

  const Result<std::vector<std::string>> names = snapNames(kEnd);
  if (!names) return names.error();
  for (const std::string& name : *names) {
    const Result<raftpb::Snapshot> snapshot = loadSnap(name);
    if (!snapshot && snapshot.error().category() == std::generic_category()) {
      return snapshot.error();  // a disk error: the file itself may be intact
    }
    const auto isThis = [&](const wal::Snapshot& record) {
      return record.index == snapshot->metadata.index &&
             record.term == snapshot->metadata.term;
    };
    if (snapshot && std::ranges::any_of(known, isThis)) return snapshot;
    const Error error =
        snapshot ? directory_->remove(name) : directory_->rename(name, name + ".broken");
    if (error) return error;
  }
  return make_error_code(Errc::NoSnapshot);
}

#if STAGE >= SEAT
Error Snapshotter::verify(const raftpb::SnapshotMetadata& at) {
  return loadSnap(base::text(wal::hex(at.term), "-", wal::hex(at.index), kEnd)).error();
}

#endif
Result<raftpb::Snapshot> Snapshotter::loadSnap(const std::string& name) {
  const Result<fs::FilePtr> file = directory_->open(name);
  if (!file) return file.error();
  const Result<std::uint64_t> size = (*file)->size();
  if (!size) return size.error();
  const Result<std::string> bytes = (*file)->read(0, *size);
  if (!bytes) return bytes.error();
  const Result<std::string_view> data = checked(*bytes);
  if (!data) return data.error();
  raftpb::Snapshot snapshot;
  if (const Error error = unmarshal(*data, snapshot)) return error;
#if STAGE >= SERVER
  if (const Error error = checkState(*directory_, name, *data)) return error;
#endif
  return snapshot;
}

// Returns the names TERM-INDEX + `end`, newest first. Names sort by term and then by
// index, and a later snapshot never has a lower term.
Result<std::vector<std::string>> Snapshotter::snapNames(std::string_view end) const {
  Result<std::vector<std::string>> names = directory_->names();
  if (!names) return names;
  std::erase_if(*names, [&](const auto& name) { return !wal::isOwnName(name, end); });
  std::ranges::reverse(*names);
  return names;
}

Result<raft::Index> Snapshotter::purge(std::size_t keep) {
  Result<std::vector<std::string>> names = snapNames(kEnd);
  if (!names) return names.error();
  for (; names->size() > keep; names->pop_back()) {
    if (const Error error = directory_->remove(names->back())) return error;
#if STAGE >= SERVER
    std::ignore = directory_->remove(base::text(names->back(), kBeside));  // if it exists
#endif
  }
  if (names->size() < keep) return raft::Index{0};
  const std::string& oldest = names->back();
  return wal::readHex(oldest.substr(oldest.find('-') + 1, 16)).value_or(0);
}

}  // namespace snap
