// Lock and election messages, for clients whose library does not implement either.
//
// etcd: v3lock.proto and v3election.proto in server/etcdserver/api. Tested by
// etcdserver/services/concurrency_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// Waits until the client holds the lock `name`, for at most the lifetime of `lease`.
struct LockRequest {
  std::string name = {};
  std::int64_t lease = 0;

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "lease", m.lease);
  }
};

/// Asks for the leader of the election `name`, once (Leader) or continuously (Observe).
struct LeaderRequest {
  std::string name = {};

  static void fields(auto& m, auto field) { field(1, "name", m.name); }
};

/// Waits until the client leads the election `name`, and publishes `value`.
struct CampaignRequest {
  std::string name = {};
  std::int64_t lease = 0;
  base::Bytes value = {};

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "lease", m.lease);
    field(3, "value", m.value);
  }
};

/// The response to a LockRequest. The client holds the lock as long as `key` exists.
struct LockResponse {
  ResponseHeader header = {};
  std::string key = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "key", m.key);
  }
};

/// A request to release a lock by deleting its key.
struct UnlockRequest {
  std::string key = {};

  static void fields(auto& m, auto field) { field(1, "key", m.key); }
};

/// A candidate's key in the queue of an election.
struct LeaderKey {
  std::string name = {};
  std::string key = {};
  std::int64_t rev = 0;  ///< The revision at which the key was created.
  std::int64_t lease = 0;

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "key", m.key);
    field(3, "rev", m.rev);
    field(4, "lease", m.lease);
  }
};

/// The response that a candidate receives when it has become the leader.
struct CampaignResponse {
  ResponseHeader header = {};
  LeaderKey leader = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "leader", m.leader);
  }
};

/// A request by the leader of an election to publish a new value, or to resign.
struct ProclaimRequest {
  std::optional<LeaderKey> leader = {};
  base::Bytes value = {};

  static void fields(auto& m, auto field) {
    field(1, "leader", m.leader);
    field(2, "value", m.value);
  }
};

/// The key and the published value of an election's current leader.
struct LeaderResponse {
  ResponseHeader header = {};
  KeyValue kv = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "kv", m.kv);
  }
};

}  // namespace etcdserverpb
