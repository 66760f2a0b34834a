// The maintenance messages that operators send to one member, and the member list.
//
// etcd: the services Maintenance and Cluster in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/services/maintenance_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// A request without fields.
struct EmptyRequest {
  static void fields(auto&, auto) {}
};

/// Whether a downgrade of the cluster to an older version is in progress.
struct DowngradeInfo {
  bool enabled = false;
  Text targetVersion = {};

  static void fields(auto& m, auto field) {
    field(1, "enabled", m.enabled);
    field(2, "targetVersion", m.targetVersion);
  }
};

/// The status of one member: its version, database size, Raft state and errors.
struct StatusResponse {
  ResponseHeader header = {};
  Text version = {};
  std::int64_t dbSize = 0;
  std::uint64_t leader = 0;
  std::uint64_t raftIndex = 0;
  std::uint64_t raftTerm = 0;
  std::uint64_t raftAppliedIndex = 0;
  std::vector<Text> errors = {};
  std::int64_t dbSizeInUse = 0;
  bool isLearner = false;
  Text storageVersion = {};
  std::int64_t dbSizeQuota = 0;
  DowngradeInfo downgradeInfo = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "version", m.version);
    field(3, "dbSize", m.dbSize);
    field(4, "leader", m.leader);
    field(5, "raftIndex", m.raftIndex);
    field(6, "raftTerm", m.raftTerm);
    field(7, "raftAppliedIndex", m.raftAppliedIndex);
    field(8, "errors", m.errors);
    field(9, "dbSizeInUse", m.dbSizeInUse);
    field(10, "isLearner", m.isLearner);
    field(11, "storageVersion", m.storageVersion);
    field(12, "dbSizeQuota", m.dbSizeQuota);
    field(13, "downgradeInfo", m.downgradeInfo);
  }
};

/// A request for the hash of the store at a revision; see mvcc::Store::hashByRev.
struct HashKVRequest {
  std::int64_t revision = 0;

  static void fields(auto& m, auto field) { field(1, "revision", m.revision); }
};

/// The hash of the store, and the range of revisions that the hash covers.
struct HashKVResponse {
  ResponseHeader header = {};
  std::uint32_t hash = 0;
  std::int64_t compactRevision = 0;
  std::int64_t hashRevision = 0;

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "hash", m.hash);
    field(3, "compact_revision", m.compactRevision);
    field(4, "hash_revision", m.hashRevision);
  }
};

/// The response to Defragment, which returns free memory to the operating system.
struct DefragmentResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

/// A chunk of the database file. The last chunk is the file's SHA-256 checksum.
struct SnapshotResponse {
  std::uint64_t remainingBytes = 0;
  std::string blob = {};
  Text version = {};

  static void fields(auto& m, auto field) {
    field(2, "remaining_bytes", m.remainingBytes);
    field(3, "blob", m.blob);
    field(4, "version", m.version);
  }
};

/// A member of the cluster, as clients see it.
struct Member {
  std::uint64_t id = 0;
  Text name = {};
  std::vector<Text> peerUrls = {};
  std::vector<Text> clientUrls = {};
  bool isLearner = false;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "name", m.name);
    field(3, "peerURLs", m.peerUrls);
    field(4, "clientURLs", m.clientUrls);
    field(5, "isLearner", m.isLearner);
  }
};

/// A request for the list of members.
struct MemberListRequest {
  bool linearizable = false;

  static void fields(auto& m, auto field) { field(1, "linearizable", m.linearizable); }
};

/// The list of the cluster's members.
struct MemberListResponse {
  ResponseHeader header = {};
  std::vector<Member> members = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "members", m.members);
  }
};

}  // namespace etcdserverpb
