// Writes the log, the snapshot and the database of the converted member. Tested by
// etcdserver/convert/conversion_test.cpp.
#include "etcdserver/convert/target.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "etcdserverpb/codec.hpp"
#include "server/recovery/segment_marker.hpp"
#include "snap/snapshotter.hpp"
#include "snap/state_file.hpp"

namespace etcdserver::convert {
namespace {

using base::Error;

// The log starts a new segment only between two saves, and buffers each save in memory.
Error saveInBatches(wal::Wal& log, std::span<const raftpb::Entry> entries,
                    std::uint64_t segmentSize) {
  const std::uint64_t maxBatchBytes = segmentSize / 16;
  while (!entries.empty()) {
    raftpb::Entries batch;
    for (std::size_t bytes = 0; !entries.empty() && bytes <= maxBatchBytes;) {
      batch.push_back(entries.front());
      bytes += entries.front().data.size();
      entries = entries.subspan(1);
    }
    if (const Error error = log.save({}, batch)) return error;
  }
  return {};
}

// The records have the order in which a running member writes them: the entries that the
// snapshot includes, the snapshot's record, the hard state, and the later entries.
Error writeLog(const Replayed& member, std::string metadata, fs::Directory& directory,
               std::uint64_t segmentSize) {
  const raftpb::SnapshotMetadata& at = member.snapshot.metadata;
  const auto later =
      std::ranges::upper_bound(member.entries, at.index, {}, &raftpb::Entry::index);
  auto log = wal::Wal::create(directory, std::move(metadata), segmentSize);
  if (!log) return log.error();
  Error error = saveInBatches(*log, {member.entries.begin(), later}, segmentSize);
  if (!error) error = log->saveSnapshot({at.index, at.term, at.confState});
  if (!error) error = log->save(member.hardState, {});
  if (!error) error = saveInBatches(*log, {later, member.entries.end()}, segmentSize);
  return error ? error : log->sync();
}

}  // namespace

Error writeRaftetcd(const Replayed& member, fs::Directory& directory,
                    std::uint64_t segmentSize) {
  Error error = server::saveIdentity(directory, member.identity);
  if (!error) error = snap::saveState(directory, member.snapshot.metadata, member.saveDb);
  if (!error) error = snap::Snapshotter(directory).saveSnap(member.snapshot);
  if (error) return error;
  const raft::NodeId id = member.identity.id;
  error = writeLog(member, base::text("member ", id), directory, segmentSize);
  return error ? error : server::markNewestSegment(directory, id);
}

// saveSnap fsyncs the directory, and with it the name of the database.
Error writeEtcd(const Replayed& member, fs::Directory& snap, fs::Directory& log,
                std::uint64_t segmentSize) {
  const base::Result<fs::FilePtr> database = snap.create("db");
  if (!database) return database.error();
  Error error = member.saveDb(**database);
  if (!error) error = (*database)->sync();
  if (error) return error;
  error = snap::Snapshotter(snap).saveSnap(
      {.data = member.storeV2, .metadata = member.snapshot.metadata});
  if (error) return error;
  const EtcdMetadata ids{member.identity.id, member.identity.clusterId};
  return writeLog(member, etcdserverpb::marshal(ids), log, segmentSize);
}

}  // namespace etcdserver::convert
