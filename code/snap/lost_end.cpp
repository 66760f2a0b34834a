// Tested by snap/lost_end_test.cpp.
#include "snap/lost_end.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "raftpb/codec.hpp"
#include "snap/snapshotter.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace snap {
namespace {

using raft::Index;

Index indexOf(const std::string& name) {
  return wal::readHex(name.substr(name.find('-') + 1, 16)).value_or(0);
}

// Returns the log's last index according to one segment. Ignores unreadable records,
// which Wal::open reports.
Index endOf(const wal::Segment& segment, const std::string& bytes) {
  Index end = segment.index == 0 ? 0 : segment.index - 1;
  wal::Decoder decoder;
  decoder.open(bytes, true);
  for (auto record = decoder.decode(); record && *record; record = decoder.decode()) {
    raftpb::Entry entry;
    wal::Snapshot snapshot;
    if ((*record)->type == wal::RecordType::EntryType) {
      if (!unmarshal((*record)->data, entry)) end = entry.index;
    } else if ((*record)->type == wal::RecordType::SnapshotType) {
      if (!unmarshal((*record)->data, snapshot)) end = std::max(end, snapshot.index);
    }
  }
  return end;
}

bool endsInARecord(const std::string& bytes) {
  wal::Decoder decoder;
  decoder.open(bytes, true);
  auto record = decoder.decode();
  while (record && *record) record = decoder.decode();
  return !record;
}

}  // namespace

base::Result<bool> hasLostItsEnd(fs::Directory& directory,
                                 const std::vector<wal::Snapshot>& known,
                                 std::uint64_t segmentSize) {
  const auto names = directory.names();
  const auto segments = wal::segmentsIn(directory);
  if (!names) return names.error();
  if (!segments) return segments.error();
  const auto isAfter = [&](Index index) {
    return std::ranges::count_if(*names, [index](const std::string& name) {
      return wal::isOwnName(name, kEnd) && indexOf(name) > index;
    });
  };
  const auto newest = std::ranges::max_element(known, {}, &wal::Snapshot::index);
  if (segments->empty() || newest == known.end() || isAfter(newest->index) == 0) {
    return false;  // the common case, which needs no read of the WAL
  }
  const std::string last = wal::nameOf(segments->back());
  const auto file = directory.open(last);
  if (!file) return file.error();
  const auto size = (*file)->size();
  if (!size) return size.error();
  const auto bytes = (*file)->read(0, *size);
  if (!bytes) return bytes.error();

  // The WAL truncates its own segments too, but only at a record boundary.
  const bool isCut = *size < segmentSize && endsInARecord(*bytes);
  return isCut && isAfter(endOf(segments->back(), *bytes)) > 0;
}

}  // namespace snap
