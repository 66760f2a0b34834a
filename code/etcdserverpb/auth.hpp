// The messages of the Auth service that raftetcd uses.
//
// etcd: the service Auth in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <cstdint>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// Whether authentication is on, and the revision of the users and roles.
struct AuthStatusResponse {
  ResponseHeader header = {};
  bool enabled = false;
  std::uint64_t authRevision = 0;

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "enabled", m.enabled);
    field(3, "authRevision", m.authRevision);
  }
};

}  // namespace etcdserverpb
