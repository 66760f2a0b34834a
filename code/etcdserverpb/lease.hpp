// The lease messages that go through the log: grants, revocations and checkpoints. Expiry
// times are not replicated.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// A request to create a lease.
struct LeaseGrantRequest {
  std::int64_t ttl = 0;  ///< The time to live, in seconds.
  std::int64_t id = 0;

  static void fields(auto& m, auto field) {
    field(1, "TTL", m.ttl);
    field(2, "ID", m.id);
  }
};

/// The ID of the new lease and its TTL in seconds.
struct LeaseGrantResponse {
  ResponseHeader header = {};
  std::int64_t id = 0;
  std::int64_t ttl = 0;

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "ID", m.id);
    field(3, "TTL", m.ttl);
  }
};

/// A request to revoke a lease and delete its keys.
struct LeaseRevokeRequest {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// The response to a successful LeaseRevokeRequest.
struct LeaseRevokeResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

/// The remaining TTL of a lease in seconds, as the leader measured it.
struct LeaseCheckpoint {
  std::int64_t id = 0;
  std::int64_t remainingTtl = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "remaining_TTL", m.remainingTtl);
  }
};

/// A request to record the remaining TTLs of several leases.
struct LeaseCheckpointRequest {
  std::vector<LeaseCheckpoint> checkpoints = {};

  static void fields(auto& m, auto field) { field(1, "checkpoints", m.checkpoints); }
};

}  // namespace etcdserverpb
