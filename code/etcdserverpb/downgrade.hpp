// The request that prepares a cluster for an older version of etcd.
//
// etcd: the service Maintenance in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "etcdserverpb/kv.hpp"
#include "etcdserverpb/names.hpp"

namespace etcdserverpb {

/// The steps of a downgrade.
enum class DowngradeAction : std::int32_t { Validate, Enable, Cancel };

/// Returns the names of the steps of a downgrade.
template <>
inline std::vector<std::string_view> namesOf<DowngradeAction>() {
  return {"VALIDATE", "ENABLE", "CANCEL"};
}

/// A request to validate, start or cancel a downgrade to `version`.
struct DowngradeRequest {
  DowngradeAction action = {};
  Text version = {};

  static void fields(auto& m, auto field) {
    field(1, "action", m.action);
    field(2, "version", m.version);
  }
};

/// The response to a valid request.
struct DowngradeResponse {
  ResponseHeader header = {};
  Text version = {};  ///< The cluster version without a patch number, such as "3.7".

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "version", m.version);
  }
};

}  // namespace etcdserverpb
