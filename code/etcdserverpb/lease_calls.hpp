// What clients ask about leases, and never gets into the log.
//
// etcd: the service Lease in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/leases_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// Its time is to begin again.
struct LeaseKeepAliveRequest {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// It has.
struct LeaseKeepAliveResponse {
  ResponseHeader header = {};
  std::int64_t id = 0;
  std::int64_t ttl = 0;  ///< 0: there is no such lease

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "ID", m.id);
    field(3, "TTL", m.ttl);
  }
};

/// How long does it have?
struct LeaseTimeToLiveRequest {
  std::int64_t id = 0;
  bool keys = false;  ///< and which keys?

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "keys", m.keys);
  }
};

/// So many whole seconds.
struct LeaseTimeToLiveResponse {
  ResponseHeader header = {};
  std::int64_t id = 0;
  std::int64_t ttl = 0;  ///< -1: there is no such lease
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

/// One that is there.
struct LeaseStatus {
  std::int64_t id = 0;

  static void fields(auto& m, auto field) { field(1, "ID", m.id); }
};

/// All that a member knows.
struct LeaseLeasesResponse {
  ResponseHeader header = {};
  std::vector<LeaseStatus> leases = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "leases", m.leases);
  }
};

}  // namespace etcdserverpb
