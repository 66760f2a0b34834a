// Builds the directories of stopped members for the tests of the conversion.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "backend/backend.hpp"
#include "backend/etcd_buckets.hpp"
#include "base/check.hpp"
#include "base/text.hpp"
#include "etcdserver/convert/source.hpp"
#include "etcdserverpb/codec.hpp"
#include "raft/confchange/entry.hpp"
#include "server/version/etcd_snapshot.hpp"
#include "snap/snapshotter.hpp"
#include "wal/wal.hpp"

namespace etcdserver::convert {

inline constexpr std::uint64_t kTestSegmentSize = 16'384;  ///< In bytes.
inline constexpr server::Identity kTestIdentity = {.id = 1, .clusterId = 0xc1};

/// Aborts if a step that prepares a test has failed.
inline void mustSucceed(base::Error error) {
  RAFT_CHECK(!error, "the directory of a test can be prepared");
}

/// Returns the contents of all files in `directory`, by name.
inline std::map<std::string, std::string> filesIn(fs::Directory& directory) {
  std::map<std::string, std::string> files;
  for (const std::string& name : *directory.names()) {
    files[name] = *(*directory.open(name))->read(0, 1U << 30U);
  }
  return files;
}

/// The log of member 1, and the files that etcd or raftetcd would write for it. All
/// entries have term 2.
class TestHistory {
 public:
  /// Starts with three entries: the voters 1 and 2 are added, and the cluster version is
  /// set. If `version` is zero, the third entry is empty.
  explicit TestHistory(rafthttp::Version version = {3, 6}) {
    change(raftpb::ConfChangeType::ConfChangeAddNode, 1);
    change(raftpb::ConfChangeType::ConfChangeAddNode, 2);
    append({.data = version.major == 0 ? "" : server::versionEntry(version, 1)});
  }

  /// Appends `entry`, and returns its index.
  raft::Index append(raftpb::Entry entry) {
    entry.term = 2;
    entry.index = entries.size() + 1;
    entries.push_back(std::move(entry));
    return entries.size();
  }

  /// Appends a client's request, and returns its index.
  raft::Index request(etcdserverpb::Request what) {
    const etcdserverpb::InternalRaftRequest entry{.header = {.id = 9},
                                                  .request = std::move(what)};
    return append({.data = etcdserverpb::marshal(entry)});
  }

  /// Appends a put of the key "k", which adds one revision, and returns its index.
  raft::Index put(std::string value = "v") {
    return request(etcdserverpb::PutRequest{.key = "k", .value = std::move(value)});
  }

  /// Appends a membership change, and returns its index.
  raft::Index change(raftpb::ConfChangeType type, raft::NodeId id,
                     std::string name = {}) {
    const server::MemberInfo member{
        .id = id, .name = std::move(name), .peerUrls = {base::text("http://m:", id)}};
    return append(raft::confchange::entryOf(
        raftpb::ConfChange{.type = type, .nodeId = id, .context = toJson(member)}));
  }

  /// Writes the file `name` with etcd's database after the entry `index`.
  void writeDatabase(fs::Directory& snap, const std::string& name,
                     raft::Index index) const {
    server::Cluster cluster(maxLearners);
    backend::Backend backend;
    applyUpTo(index, cluster, backend);
    backend::Database database = backend.database();
    backend::addBuckets(database,
                        server::bucketsOf(cluster, {.index = index, .term = 2}));
    mustSucceed(backend::save(database, **snap.create(name)));
  }

  /// Returns etcd's v2 store after the entry `index`.
  std::string storeV2At(raft::Index index) const {
    server::Cluster cluster(maxLearners);
    backend::Backend backend;
    applyUpTo(index, cluster, backend);
    return server::storeV2Of(cluster);
  }

  /// Writes the log, with the hard state `state` and a record of the snapshot at the
  /// index `snapshot`, unless that index is 0.
  void writeLog(fs::Directory& directory, std::string metadata, raft::Index snapshot,
                const raftpb::HardState& state) const {
    auto log = wal::Wal::create(directory, std::move(metadata), kTestSegmentSize);
    for (const raftpb::Entry& entry : entries) {
      mustSucceed(log->save({}, {entry}));
      if (entry.index == snapshot) mustSucceed(log->saveSnapshot({snapshot, 2}));
    }
    mustSucceed(log->save(state, {}));
    mustSucceed(log->sync());
  }

  /// Writes etcd's files. The snapshot and the database are at the given indexes.
  void writeEtcdFiles(fs::Directory& snap, fs::Directory& log, raft::Index snapshot,
                      raft::Index database, const raftpb::HardState& state) const {
    writeDatabase(snap, "db", database);
    if (snapshot != 0) {
      mustSucceed(snap::Snapshotter(snap).saveSnap(
          {.data = storeV2At(snapshot), .metadata = {.index = snapshot, .term = 2}}));
    }
    const EtcdMetadata ids{kTestIdentity.id, kTestIdentity.clusterId};
    writeLog(log, etcdserverpb::marshal(ids), snapshot, state);
  }

  /// Writes the files of a raftetcd member that has no snapshot.
  void writeRaftetcdFiles(fs::Directory& directory, raft::Index commit) const {
    mustSucceed(server::saveIdentity(directory, kTestIdentity));
    writeLog(directory, "member 1", 0, {.term = 2, .vote = 2, .commit = commit});
  }

  raftpb::Entries entries;  ///< The whole log, from index 1.
  int maxLearners = 1;      ///< The flag with which the member has run.

 private:
  void applyUpTo(raft::Index index, server::Cluster& cluster,
                 backend::Backend& backend) const {
    for (raft::Index i = 0; i < index; ++i) {
      const raftpb::Entry& entry = entries[i];
      if (const auto each = raft::confchange::changeIn(entry)) {
        if (cluster.allows(each->changes[0], each->context.view())) cluster.apply(*each);
      } else {
        cluster.applyEntry(server::clusterEntryIn(entry.data.view()));
        backend.apply(entry);
      }
    }
  }
};

}  // namespace etcdserver::convert
