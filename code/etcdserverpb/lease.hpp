// Leases, as far as the log knows them: they are granted and revoked. When one runs out
// is no business of the log's.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// A lease is to begin.
struct LeaseGrantRequest {
  std::int64_t ttl = 0;  ///< seconds
  std::int64_t id = 0;

  static void fields(auto& m, auto field) {
    field(1, "TTL", m.ttl);
    field(2, "ID", m.id);
  }
};

/// It has begun.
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

/// It is to end, and its keys with it.
struct LeaseRevokeRequest {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// It has ended.
struct LeaseRevokeResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

/// What a leader had left of a lease.
struct LeaseCheckpoint {
  std::int64_t id = 0;
  std::int64_t remainingTtl = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "remaining_TTL", m.remainingTtl);
  }
};

/// The same of several.
struct LeaseCheckpointRequest {
  std::vector<LeaseCheckpoint> checkpoints = {};

  static void fields(auto& m, auto field) { field(1, "checkpoints", m.checkpoints); }
};

}  // namespace etcdserverpb
