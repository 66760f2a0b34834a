// Finds and reads the log, the snapshot and the database of a stopped member. Tested by
// etcdserver/convert/conversion_test.cpp.
#include "etcdserver/convert/source.hpp"

#include <algorithm>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "bolt/reader.hpp"
#include "etcdserverpb/codec.hpp"
#include "raftdaemon/fatal.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/incoming.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/log_scan.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/recovery/recovery.hpp"
#include "snap/disk_storage.hpp"
#include "wal/files.hpp"

namespace etcdserver::convert {
namespace {

using base::Error;
using base::Result;
using base::text;

std::string snapshotName(raft::Term term, raft::Index index) {
  return text(wal::hex(term), "-", wal::hex(index), snap::kEnd);
}

bool isTorn(const server::LogScan& log) {
  return log.endsInRecord || log.usedBytes > log.validBytes;
}

// Opens one of etcd's database files, and reads what the replay must know in advance.
Error openDatabase(const NamedDirectory& snap, const std::string& name, Source& source) {
  source.databasePath = text(snap.path, "/", name);
  source.consistentIndex = 0;
  source.addedIds.clear();
  source.learnerIds.clear();
  source.isDowngrading = false;
  Result<fs::FilePtr> file = snap.files.open(name);
  if (!file) return file.error();
  source.database = *std::move(file);
  const auto take = [&](std::string_view bucket, std::string_view key,
                        std::string_view value) -> Error {
    if (bucket == "members" || bucket == "members_removed") {
      const raft::NodeId id = wal::readHex(key).value_or(raft::kNone);
      source.addedIds.insert(id);
      if (value.find(R"("isLearner":true)") != value.npos) source.learnerIds.insert(id);
    }
    if (bucket == "cluster" && key == "downgrade") {
      source.isDowngrading = value.find(R"("enabled":true)") != std::string_view::npos;
    }
    if (bucket != "meta" || key != "consistent_index") return {};
    rafthttp::Incoming in;
    in.add(value);
    source.consistentIndex = in.number().value_or(0);
    return {};
  };
  return bolt::readAll(*source.database, take);
}

// etcd saves a leader's database as INDEX.snap.db, records the snapshot in its log, and
// only then renames the file to `db`. If etcd stopped before the rename, `db` is older
// than the snapshot. A .snap.db file that the log does not record is ignored.
MaybeProblem chooseDatabase(const NamedDirectory& snap, raft::Index snapshot,
                            Source& source) {
  Error error = openDatabase(snap, "db", source);
  const bool isMissing = error == std::errc::no_such_file_or_directory;
  if (error && !isMissing) return unreadable(source.databasePath, error);
  if (!isMissing && source.consistentIndex >= snapshot) return std::nullopt;

  const std::string old =
      isMissing ? text(source.databasePath, " is missing")
                : text(source.databasePath, " ends at entry ", source.consistentIndex,
                       ", before the snapshot at entry ", snapshot);
  error = openDatabase(snap, text(wal::hex(snapshot), snap::kEnd, snap::kBeside), source);
  if (error == std::errc::no_such_file_or_directory) return damaged(old);
  if (error) return unreadable(source.databasePath, error);
  source.consistentIndex = std::max(source.consistentIndex, snapshot);
  return std::nullopt;
}

// etcd's snapshot contains only its v2 store. server::State expects a length before it.
MaybeProblem readEtcdSnapshot(const NamedDirectory& snap, const wal::Snapshot& record,
                              Source& source) {
  if (record.index == 0) return std::nullopt;
  server::DryRunDirectory dryRun(snap.files);
  const auto snapshot = snap::Snapshotter(dryRun).loadNewestAvailable({record});
  const std::string path = text(snap.path, "/", snapshotName(record.term, record.index));
  if (snapshot.error() == snap::Errc::NoSnapshot) {
    return damaged(text(path, " is missing or damaged"));
  }
  if (!snapshot) return unreadable(path, snapshot.error());
  std::string data;
  rafthttp::putFrame(data, snapshot->data.view());
  source.snapshot = {.data = std::move(data), .metadata = snapshot->metadata};
  return std::nullopt;
}

// Reads the log from its newest committed snapshot record, and returns that record.
Result<wal::Snapshot> readEtcdLog(fs::Directory& directory, const server::LogScan& scan,
                                  Source& source) {
  server::DryRunDirectory dryRun(directory, scan.segment, scan.validBytes);
  const auto records = wal::validSnapshotEntries(dryRun);
  if (!records) return records.error();
  if (records->empty()) return make_error_code(wal::Errc::SnapshotNotFound);
  const wal::Snapshot newest = std::ranges::max(*records, {}, &wal::Snapshot::index);
  wal::Contents contents;
  if (const Error error = wal::Wal::open(dryRun, newest, contents).error()) return error;
  source.hardState = contents.state;
  source.entries = std::move(contents.entries);
  return newest;
}

// A crash can lose the last hard state. An applied entry was committed, and a member that
// has stored an entry of a later term has not yet voted in that term.
MaybeProblem completeHardState(const std::string& logPath, Source& source) {
  raftpb::HardState& state = source.hardState;
  state.commit = std::max(state.commit, source.consistentIndex);
  const raft::Index last = source.snapshot.metadata.index + source.entries.size();
  if (state.commit > last) {
    return damaged(text("the log in ", logPath, " ends at entry ", last, ", but entry ",
                        state.commit, " was committed"));
  }
  if (!source.entries.empty() && source.entries.back().term > state.term) {
    state = {.term = source.entries.back().term, .commit = state.commit};
  }
  return std::nullopt;
}

}  // namespace

Problem damaged(const std::string& what) {
  return {what,
          text("if the other members have a quorum, ", raftdaemon::rejoinAdvice(false),
               "; otherwise keep all directories and run `snapshot restore` on an intact "
               "member or database file or, if there is none, on a backup")};
}

Problem unreadable(const std::string& path, Error why) {
  if (why == std::errc::device_or_resource_busy) {
    return {text(path, " is in use"), "stop the member first"};
  }
  if (rafthttp::isNewerFormat(why) || why == bolt::Errc::Unknown) {
    return {text(path, ": ", why.message()),
            "use a newer raftetcd; this one converts the data of etcd 3.4 to 3.7"};
  }
  if (why.category() != std::generic_category()) {
    return damaged(text(path, ": ", why.message()));
  }
  // The files of a data directory are locked, which needs write access.
  const bool isDenied =
      why == std::errc::permission_denied || why == std::errc::read_only_file_system;
  return {text("cannot read ", path, ": ", why.message()),
          isDenied ? "run the command as the owner of the files, or on a writable copy"
                   : raftdaemon::remedyFor(why, "check the path and its disk")};
}

// A running etcd locks its last log segment, so scanLog fails with EBUSY.
MaybeProblem readEtcd(const NamedDirectory& snap, const NamedDirectory& log,
                      Source& source) {
  const Result<server::LogScan> scan = server::scanLog(log.files);
  if (!scan) return unreadable(log.path, scan.error());
  if (scan->damage) return damaged(describe(*scan->damage, log.path));
  if (scan->segment.empty()) {
    return Problem{text(log.path, " contains no write-ahead log"),
                   "pass the --wal-dir that etcd was started with"};
  }
  const auto ids = etcdserverpb::unmarshal<EtcdMetadata>(scan->metadata);
  if (!ids || ids->nodeId == raft::kNone) {
    return Problem{text("the log in ", log.path, " was not written by etcd"),
                   "pass the --wal-dir that etcd was started with"};
  }
  source.identity = {.id = ids->nodeId, .clusterId = ids->clusterId};
  source.hasTornTail = isTorn(*scan);
  const Result<wal::Snapshot> record = readEtcdLog(log.files, *scan, source);
  if (!record) return unreadable(log.path, record.error());

  Result<fs::FilePtr> lock = log.files.open(scan->segment);
  if (!lock) return unreadable(log.path, lock.error());
  source.lock = *std::move(lock);
  if (auto problem = chooseDatabase(snap, record->index, source)) return problem;
  if (auto problem = readEtcdSnapshot(snap, *record, source)) return problem;
  return completeHardState(log.path, source);
}

MaybeProblem readRaftetcd(const NamedDirectory& directory, Source& source,
                          std::uint64_t segmentSize) {
  const auto& [files, path] = directory;
  Result<fs::FilePtr> lock = files.open("lock");  // a copy may lack this file
  if (lock) {
    source.lock = *std::move(lock);
  } else if (lock.error() != std::errc::no_such_file_or_directory) {
    return unreadable(path, lock.error());
  }
  if (server::recordedLoss(files)) {
    return damaged(text(path, " has lost entries that it had acknowledged"));
  }
  const Result<server::Identity> identity = server::loadIdentity(files);
  if (identity.error() == std::errc::no_such_file_or_directory ||
      identity.error() == std::errc::illegal_byte_sequence) {
    return damaged(text(path, "/identity is missing or damaged"));
  }
  if (!identity) return unreadable(path, identity.error());
  source.identity = *identity;

  auto diagnosis = server::diagnose(files, identity->id, segmentSize);
  if (!diagnosis) return unreadable(path, diagnosis.error());
  if (diagnosis->damage) return damaged(describe(*diagnosis->damage, path));
  const server::LogScan& scan = diagnosis->log;
  if (scan.segment.empty()) return damaged(text(path, " contains no write-ahead log"));
  if (const unsigned format = rafthttp::formatOf(scan.metadata); format > 1) {
    return unreadable(path, rafthttp::newerFormat(format));
  }
  source.hasTornTail = isTorn(scan);

  snap::Found& found = diagnosis->stored;
  source.hardState = found.state;
  source.snapshot = std::move(found.snapshot);
  source.entries = std::move(found.entries);
  const raftpb::SnapshotMetadata& at = source.snapshot.metadata;
  source.consistentIndex = at.index;
  source.databasePath = text(path, "/", snapshotName(at.term, at.index), snap::kBeside);
  Result<fs::FilePtr> database = snap::openState(files, at);
  if (!database) return unreadable(source.databasePath, database.error());
  source.database = *std::move(database);
  return completeHardState(path, source);
}

}  // namespace etcdserver::convert
