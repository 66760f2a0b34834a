// InternalRaftRequest: what stands in an entry of etcd's log, from 3.4 to 3.7.
//
// Users and permissions have the numbers from 1000 to 1204. They are missing here, and so
// they are unknown.
//
// etcd: api/etcdserverpb/raft_internal.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "etcdserverpb/alarm.hpp"
#include "etcdserverpb/kv.hpp"
#include "etcdserverpb/lease.hpp"
#include "etcdserverpb/txn.hpp"

namespace etcdserverpb {

/// Who has asked.
struct RequestHeader {
  std::uint64_t id = 0;  ///< somebody waits for it under this number
  Text username = {};
  std::uint64_t authRevision = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "username", m.username);
    field(3, "auth_revision", m.authRevision);
  }
};

/// What can be asked for.
using Request = std::variant<std::monostate, RangeRequest, PutRequest, DeleteRangeRequest,
                             TxnRequest, CompactionRequest, LeaseGrantRequest,
                             LeaseRevokeRequest, AlarmRequest, LeaseCheckpointRequest>;

/// And what is answered.
using Response = std::variant<std::monostate, RangeResponse, PutResponse,
                              DeleteRangeResponse, TxnResponse, CompactionResponse,
                              LeaseGrantResponse, LeaseRevokeResponse, AlarmResponse>;

/// One request. What members say of themselves changes no key, and is not looked into.
struct InternalRaftRequest {
  std::uint64_t id = 0;  ///< if there is none in the header
  RequestHeader header = {};
  std::string clusterVersionSet = {};     ///< since 3.5
  std::string clusterMemberAttrSet = {};  ///< likewise
  std::string downgradeInfoSet = {};      ///< likewise
  std::string downgradeVersionTest = {};  ///< since 3.6
  Request request = {};

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(3, "range", oneOf<RangeRequest>(m.request));
    field(4, "put", oneOf<PutRequest>(m.request));
    field(5, "delete_range", oneOf<DeleteRangeRequest>(m.request));
    field(6, "txn", oneOf<TxnRequest>(m.request));
    field(7, "compaction", oneOf<CompactionRequest>(m.request));
    field(8, "lease_grant", oneOf<LeaseGrantRequest>(m.request));
    field(9, "lease_revoke", oneOf<LeaseRevokeRequest>(m.request));
    field(10, "alarm", oneOf<AlarmRequest>(m.request));
    field(11, "lease_checkpoint", oneOf<LeaseCheckpointRequest>(m.request));
    field(100, "header", m.header);
    field(1300, "cluster_version_set", m.clusterVersionSet);
    field(1301, "cluster_member_attr_set", m.clusterMemberAttrSet);
    field(1302, "downgrade_info_set", m.downgradeInfoSet);
    field(9900, "downgrade_version_test", m.downgradeVersionTest);
  }
};

}  // namespace etcdserverpb
