// The lease messages that never enter the log.
//
// etcd: the service Lease in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/services/leases_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// A request to renew a lease, which restarts its TTL.
struct LeaseKeepAliveRequest {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// The result of renewing a lease.
struct LeaseKeepAliveResponse {
  ResponseHeader header = {};
  std::int64_t id = 0;
  std::int64_t ttl = 0;  ///< The new TTL in seconds; 0 if the lease does not exist.

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "ID", m.id);
    field(3, "TTL", m.ttl);
  }
};

/// A request for the remaining TTL of a lease.
struct LeaseTimeToLiveRequest {
  std::int64_t id = 0;
  bool keys = false;  ///< Also returns the keys that are attached to the lease.

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "keys", m.keys);
  }
};

/// The remaining TTL and the granted TTL of a lease, in whole seconds.
struct LeaseTimeToLiveResponse {
  ResponseHeader header = {};
  std::int64_t id = 0;
  std::int64_t ttl = 0;  ///< The remaining TTL; -1 if the lease does not exist.
  std::int64_t grantedTtl = 0;
  std::vector<std::string> keys = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "ID", m.id);
    field(3, "TTL", m.ttl);
    field(4, "grantedTTL", m.grantedTtl);
    field(5, "keys", m.keys);
  }
};

/// The ID of an existing lease.
struct LeaseStatus {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// The list of all leases in the responding member's state.
struct LeaseLeasesResponse {
  ResponseHeader header = {};
  std::vector<LeaseStatus> leases = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "leases", m.leases);
  }
};

}  // namespace etcdserverpb
