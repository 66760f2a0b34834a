// Tested by apply/etcd34_test.cpp.
#include "apply/etcd34.hpp"

#include <algorithm>
#include <string>
#include <variant>

#include "apply/txn.hpp"
#include "etcdserverpb/codec.hpp"

namespace apply {
namespace {

struct V2Write {
  std::string method = {};
  std::string path = {};
  std::string value = {};

  static void fields(auto& m, auto field) {
    field(2, "Method", m.method);
    field(3, "Path", m.path);
    field(4, "Val", m.value);
  }
};

struct ClusterVersionSet {
  std::string version = {};

  static void fields(auto& m, auto field) { field(1, "ver", m.version); }
};

}  // namespace

pb::InternalRaftRequest requestOfV2(std::string_view data) {
  const auto write = pb::unmarshal<V2Write>(data);
  if (!write || write->method != "PUT" || write->path != "/0/version") return {};
  return {.clusterVersionSet = pb::marshal(ClusterVersionSet{write->value})};
}

void followClusterVersion(State& state, const pb::InternalRaftRequest& entry) {
  if (entry.clusterVersionSet.empty()) return;
  const auto set = pb::unmarshal<ClusterVersionSet>(entry.clusterVersionSet);
  if (set) state.clusterVersion = set->version;
}

bool hasOnlyNestedPuts(const pb::Request& request) {
  const auto* r = std::get_if<pb::TxnRequest>(&request);
  const auto isPut = [](const pb::RequestOp& step) {
    return std::holds_alternative<pb::PutRequest>(step.request);
  };
  return r != nullptr && hasPut(*r) && std::ranges::none_of(r->success, isPut) &&
         std::ranges::none_of(r->failure, isPut);
}

}  // namespace apply
