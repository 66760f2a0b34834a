// InternalRaftRequest: the payload of an entry in etcd's log, from version 3.4 to 3.7.
//
#if STAGE >= AUTH
// The fields 1000 to 1204 manage users and permissions: see auth_requests.hpp.
#else
// The fields 1000 to 1204 manage users and permissions. They are omitted here, so the
// decoder treats them as unknown fields.
#endif
//
// etcd: api/etcdserverpb/raft_internal.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "etcdserverpb/alarm.hpp"
#if STAGE >= AUTH
#include "etcdserverpb/auth_requests.hpp"
#endif
#include "etcdserverpb/kv.hpp"
#include "etcdserverpb/lease.hpp"
#include "etcdserverpb/txn.hpp"

namespace etcdserverpb {

/// The ID of a request and the user who sent it.
struct RequestHeader {
  std::uint64_t id = 0;  ///< The request ID under which the proposer awaits the result.
  Text username = {};
  std::uint64_t authRevision = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "username", m.username);
    field(3, "auth_revision", m.authRevision);
  }
};

/// Any request that a log entry can contain.
using Request = std::variant<std::monostate, RangeRequest, PutRequest, DeleteRangeRequest,
                             TxnRequest, CompactionRequest, LeaseGrantRequest,
                             LeaseRevokeRequest, AlarmRequest, LeaseCheckpointRequest>;

/// Any response that applying a Request can produce.
using Response = std::variant<std::monostate, RangeResponse, PutResponse,
                              DeleteRangeResponse, TxnResponse, CompactionResponse,
                              LeaseGrantResponse, LeaseRevokeResponse, AlarmResponse>;

/// The payload of one log entry. The fields for cluster metadata, such as versions and
/// member attributes, change no key and therefore stay encoded.
struct InternalRaftRequest {
  std::uint64_t id = 0;  ///< The request ID, if the header has none.
  RequestHeader header = {};
  std::string clusterVersionSet = {};     ///< Exists since etcd 3.5.
  std::string clusterMemberAttrSet = {};  ///< Exists since etcd 3.5.
  std::string downgradeInfoSet = {};      ///< Exists since etcd 3.5.
  std::string downgradeVersionTest = {};  ///< Exists since etcd 3.6.
  Request request = {};
#if STAGE >= AUTH
  AuthRequest auth = {};  ///< An entry has this request or `request`, but not both.
#endif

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
#if STAGE >= AUTH
    authRequestFields(m.auth, field);
#endif
    field(1300, "cluster_version_set", m.clusterVersionSet);
    field(1301, "cluster_member_attr_set", m.clusterMemberAttrSet);
    field(1302, "downgrade_info_set", m.downgradeInfoSet);
    field(9900, "downgrade_version_test", m.downgradeVersionTest);
  }
};

}  // namespace etcdserverpb
