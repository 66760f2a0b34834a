// Encodes and decodes cluster entries, in the forms of etcd 3.4 and of later versions.
// Tested by server/membership/cluster_entries_test.cpp.
#include "server/membership/cluster_entries.hpp"

#if STAGE >= JOIN_ETCD
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#endif
#include "etcdserverpb/codec.hpp"
#if STAGE >= JOIN_ETCD
#include "raft/status.hpp"
#include "rafthttp/ids.hpp"
#include "server/membership/json_text.hpp"
#endif
#include "server/membership/peer_version.hpp"

namespace server {
namespace {

constexpr std::uint32_t kVersionField = 1300;

struct VersionSet {
  std::string version = {};

  static void fields(auto& m, auto field) { field(1, "ver", m.version); }
};

#if STAGE >= JOIN_ETCD
constexpr std::uint32_t kV2MethodField = 2;
constexpr std::uint32_t kAttributesField = 1301;
constexpr std::uint32_t kDowngradeField = 1302;
constexpr std::string_view kV2Version = "/0/version";
constexpr std::string_view kV2Members = "/0/members/";
constexpr std::string_view kV2Attributes = "/attributes";

struct AttributeFields {
  std::string name = {};
  std::vector<std::string> clientUrls = {};
  bool isRaftetcd = false;

  static void fields(auto& m, auto field) {
    field(1, "name", m.name);
    field(2, "client_urls", m.clientUrls);
    field(1000, "raftetcd", m.isRaftetcd);  // etcd skips it
  }
};

struct AttributesSet {
  raftpb::NodeId id = 0;
  AttributeFields attributes = {};

  static void fields(auto& m, auto field) {
    field(1, "member_ID", m.id);
    field(2, "member_attributes", m.attributes);
  }
};

struct DowngradeSet {
  bool isEnabled = false;
  std::string version = {};

  static void fields(auto& m, auto field) {
    field(1, "enabled", m.isEnabled);
    field(2, "ver", m.version);
  }
};

// A request of the v2 API. It is a whole entry, in place of an InternalRaftRequest.
struct V2Request {
  std::uint64_t id = 0;
  std::string method = {};
  std::string path = {};
  std::string value = {};

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(kV2MethodField, "Method", m.method);
    field(3, "Path", m.path);
    field(4, "Val", m.value);
  }
};

#endif
// The fields of an InternalRaftRequest that concern the cluster.
struct ClusterRequest {
  std::uint64_t id = 0;
  std::optional<VersionSet> version = {};
#if STAGE >= JOIN_ETCD
  std::optional<AttributesSet> attributes = {};
  std::optional<DowngradeSet> downgrade = {};
  std::string v2Method = {};
#endif

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(kVersionField, "cluster_version_set", m.version);
#if STAGE >= JOIN_ETCD
    field(kAttributesField, "cluster_member_attr_set", m.attributes);
    field(kDowngradeField, "downgrade_info_set", m.downgrade);
    field(kV2MethodField, "Method", m.v2Method);
#endif
  }
};

#if STAGE >= JOIN_ETCD
std::string attributesToJson(const std::string& name,
                             const std::vector<std::string>& clientUrls,
                             bool isRaftetcd) {
  nlohmann::json out = {{"name", name}, {"clientURLs", clientUrls}};
  if (isRaftetcd) out["raftetcd"] = true;
  return jsonText(out);
}

std::optional<PublishedAttributes> attributesInJson(raftpb::NodeId id,
                                                    const std::string& json) {
  const auto members = membersIn("[" + json + "]");
  if (!members || members->size() != 1) return std::nullopt;
  return PublishedAttributes{
      id, members->front().name, members->front().clientUrls,
      nlohmann::json::parse(json, nullptr, false).contains("raftetcd")};
}

// Clients' keys are below /1, and the cluster's own data is below /0.
ClusterEntry clusterEntryInV2(std::string_view data) {
  const auto request = etcdserverpb::unmarshal<V2Request>(data);
  if (!request || (request->method != "PUT" && request->method != "POST")) return {};
  std::string_view path = request->path;
  if (path.starts_with("/1/")) return {.writesV2Key = true};
  if (path == kV2Version) return {.version = rafthttp::versionOf(request->value)};
  if (!path.starts_with(kV2Members)) return {};
  path.remove_prefix(kV2Members.size());
  if (!path.ends_with(kV2Attributes)) return {};
  path.remove_suffix(kV2Attributes.size());
  const auto id = rafthttp::idFromString(path);
  if (!id) return {};
  return {.attributes = attributesInJson(*id, request->value)};
}

#endif
}  // namespace

ClusterEntry clusterEntryIn(std::string_view data) {
  const auto request = etcdserverpb::unmarshal<ClusterRequest>(data);
  if (!request) return {};
  if (request->version)
    return {.version = rafthttp::versionOf(request->version->version)};
#if STAGE >= JOIN_ETCD
  if (!request->v2Method.empty()) return clusterEntryInV2(data);
  if (request->attributes) {
    // The detour through JSON replaces invalid UTF-8, which no snapshot could store.
    const auto& [name, clientUrls, isRaftetcd] = request->attributes->attributes;
    const std::string text = attributesToJson(name, clientUrls, isRaftetcd);
    return {.attributes = attributesInJson(request->attributes->id, text)};
  }
  if (request->downgrade) {
    if (!request->downgrade->isEnabled) return {.downgradeTarget = rafthttp::Version()};
    return {.downgradeTarget = rafthttp::versionOf(request->downgrade->version)};
  }
#endif
  return {};
}

std::string versionEntry(rafthttp::Version version, std::uint64_t request) {
  const std::string text = toString({version});
#if STAGE >= JOIN_ETCD
  if (version < kEtcd35) {
    return etcdserverpb::marshal(
        V2Request{request, "PUT", std::string(kV2Version), text});
  }
#endif
  return etcdserverpb::marshal(
      ClusterRequest{.id = request, .version = VersionSet{text}});
}
#if STAGE >= JOIN_ETCD

std::string attributesEntry(const PublishedAttributes& attributes,
                            rafthttp::Version cluster, std::uint64_t request) {
  const auto& [id, name, clientUrls, isRaftetcd] = attributes;
  if (cluster < kEtcd35) {
    return etcdserverpb::marshal(
        V2Request{request, "PUT", base::text(kV2Members, raft::hex(id), kV2Attributes),
                  attributesToJson(name, clientUrls, isRaftetcd)});
  }
  return etcdserverpb::marshal(ClusterRequest{
      .id = request, .attributes = AttributesSet{id, {name, clientUrls, isRaftetcd}}});
}

std::string downgradeEndEntry(std::uint64_t request) {
  return etcdserverpb::marshal(
      ClusterRequest{.id = request, .downgrade = DowngradeSet()});
}
#endif

}  // namespace server
