// Tested by snap/state_file_test.cpp.
#include "snap/state_file.hpp"

#include <algorithm>
#include <optional>
#include <tuple>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "raftpb/wire.hpp"
#include "snap/snapshotter.hpp"
#include "wal/files.hpp"

namespace snap {
namespace {

using raftpb::WireType;

constexpr std::uint32_t kSum = 15;         // a field number unused by raftpb::Snapshot
constexpr std::size_t kPiece = 1U << 20U;  // bytes per read; a file may exceed memory

std::string nameOf(const raftpb::SnapshotMetadata& snapshot) {
  return base::text(wal::hex(snapshot.term), "-", wal::hex(snapshot.index), kEnd,
                    kBeside);
}

Result<fs::FilePtr> openIfThere(fs::Directory& directory, const std::string& name) {
  Result<fs::FilePtr> file = directory.open(name);
  if (!file && file.error() == std::errc::no_such_file_or_directory) return fs::FilePtr();
  return file;
}

// The checksum of a snapshot's state file, or nullopt if there is no state file.
using Sum = std::optional<std::uint32_t>;

Result<Sum> sumOf(fs::Directory& directory, const std::string& snapshot) {
  const Result<fs::FilePtr> file = openIfThere(directory, base::text(snapshot, kBeside));
  if (!file) return file.error();
  if (!*file) return Sum();
  std::uint32_t crc = 0;
  for (std::uint64_t at = 0;;) {
    const Result<std::string> piece = (*file)->read(at, kPiece);
    if (!piece) return piece.error();
    if (piece->empty()) return Sum(crc);
    crc = base::crc32c(crc, *piece);
    at += piece->size();
  }
}

Sum sumIn(std::string_view bytes) {
  Sum sum;
  raftpb::Reader in(bytes);
  while (in.more()) {
    const raftpb::Tag tag = in.tag();
    if (tag.number == kSum && tag.type == WireType::Varint) {
      sum = static_cast<std::uint32_t>(in.varint());
    } else {
      in.skip(tag);
    }
  }
  return sum;
}

}  // namespace

// The directory is synced later, when the snapshot file is saved. An interrupted attempt
// may have left a file with the same name, which is removed first.
Error saveState(fs::Directory& directory, const raftpb::SnapshotMetadata& snapshot,
                const WriteState& write) {
  const std::string name = nameOf(snapshot);
  std::ignore = directory.remove(name);
  const Result<fs::FilePtr> file = directory.create(name);
  if (!file) return file.error();
  if (const Error error = write(**file)) return error;
  return (*file)->sync();
}

Result<fs::FilePtr> openState(fs::Directory& directory,
                              const raftpb::SnapshotMetadata& snapshot) {
  return openIfThere(directory, nameOf(snapshot));
}

Error addSumOfState(fs::Directory& directory, const std::string& snapshot,
                    std::string& bytes) {
  const Result<Sum> sum = sumOf(directory, snapshot);
  if (!sum) return sum.error();
  if (*sum) addStateChecksum(**sum, bytes);
  return {};
}

void addStateChecksum(std::uint32_t checksum, std::string& bytes) {
  raftpb::Writer field(raftpb::tagSize(kSum) + raftpb::varintSize(checksum));
  field.tag(kSum, WireType::Varint);
  field.varint(checksum);
  bytes += field.take();
}

Error checkState(fs::Directory& directory, const std::string& snapshot,
                 std::string_view bytes) {
  const Result<Sum> sum = sumOf(directory, snapshot);
  if (!sum) return sum.error();
  return *sum == sumIn(bytes) ? Error() : make_error_code(Errc::CrcMismatch);
}

// The state file of a corrupt snapshot is kept, so that an operator can inspect both.
Error removeStrayStates(fs::Directory& directory) {
  const Result<std::vector<std::string>> names = directory.names();
  if (!names) return names.error();
  const auto isThere = [&](const std::string& name) {
    return std::ranges::binary_search(*names, name);
  };
  for (const std::string& name : *names) {
    if (!name.ends_with(base::text(kEnd, kBeside))) continue;
    const std::string snapshot = name.substr(0, name.size() - kBeside.size());
    if (isThere(snapshot) || isThere(snapshot + ".broken")) continue;
    if (const Error error = directory.remove(name)) return error;
  }
  return {};
}
#if STAGE >= SEAT

Result<bool> hasState(const fs::Directory& directory,
                      const raftpb::SnapshotMetadata& snapshot) {
  const Result<std::vector<std::string>> names = directory.names();
  if (!names) return names.error();
  return std::ranges::binary_search(*names, nameOf(snapshot));
}

Error adoptState(fs::Directory& directory, const std::string& file,
                 const raftpb::SnapshotMetadata& snapshot) {
  const Result<bool> exists = hasState(directory, snapshot);
  if (!exists) return exists.error();
  return *exists ? directory.remove(file) : directory.rename(file, nameOf(snapshot));
}

Error removeStatesBefore(fs::Directory& directory,
                         const raftpb::SnapshotMetadata& snapshot) {
  const Result<std::vector<std::string>> names = directory.names();
  if (!names) return names.error();
  const std::string end = base::text(kEnd, kBeside);
  for (const std::string& name : *names) {
    if (!wal::isOwnName(name, end) || name >= nameOf(snapshot)) continue;
    if (const Error error = directory.remove(name)) return error;
  }
  return {};
}
#endif

}  // namespace snap
