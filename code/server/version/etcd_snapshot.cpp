// Builds the v2 store and the database rows that etcd reads from a snapshot, and detects
// the clusters that raftetcd does not support. Tested by
// server/version/etcd_snapshot_test.cpp.
#include "server/version/etcd_snapshot.hpp"

#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "base/endian.hpp"
#include "raft/status.hpp"
#include "server/membership/json_text.hpp"
#include "server/version/versions.hpp"

namespace server {
namespace {

using base::bigEndian;
using nlohmann::json;

// etcd tells a directory from a key by whether its children are null.
json v2Directory(const std::string& path, json children = json::object()) {
  return {{"Path", path}, {"Children", std::move(children)}};
}

json v2Key(const std::string& path, const std::string& value) {
  return {{"Path", path}, {"Value", value}};
}

json v2Member(const MemberInfo& member) {
  const std::string path = "/0/members/" + raft::hex(member.id);
  json ofRaft = {{"peerURLs", member.peerUrls}};
  if (member.isLearner) ofRaft["isLearner"] = true;
  if (member.isPromoted) ofRaft["isPromoted"] = true;  // etcd skips it
  const json published = {{"name", member.name}, {"clientURLs", member.clientUrls}};
  return v2Directory(
      path, {{"raftAttributes", v2Key(path + "/raftAttributes", jsonText(ofRaft))},
             {"attributes", v2Key(path + "/attributes", jsonText(published))}});
}

// Returns the value at the end of `path`, or null if there is none.
const json* descend(const json& tree, std::initializer_list<const char*> path) {
  const json* node = &tree;
  for (const char* name : path) {
    const auto found = node->find(name);
    if (found == node->end()) return nullptr;
    node = &*found;
  }
  return node;
}

class UnsupportedCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "etcd cluster"; }
  std::string message(int why) const override {
    return static_cast<Unsupported>(why) == Unsupported::V2Keys
               ? "the cluster has keys of etcd's v2 API, which raftetcd does not store"
               : "the cluster version is above 3.7, the newest that raftetcd supports";
  }
};

}  // namespace

std::string storeV2Of(const Cluster& cluster) {
  json members = json::object();
  for (const MemberInfo& member : cluster.members()) {
    members[raft::hex(member.id)] = v2Member(member);
  }
  json removed = json::object();
  for (const raft::NodeId id : cluster.removed()) {
    removed[raft::hex(id)] = v2Key("/0/removed_members/" + raft::hex(id), "");
  }
  json own = {{"members", v2Directory("/0/members", members)},
              {"removed_members", v2Directory("/0/removed_members", removed)}};
  if (cluster.version() != rafthttp::Version()) {
    own["version"] = v2Key("/0/version", toString({cluster.version()}));
  }
  const json root = {{"0", v2Directory("/0", own)}, {"1", v2Directory("/1")}};
  // etcd skips all but the first two fields, because its tree has no place for them.
  json store = {{"Root", v2Directory("/", root)},
                {"CurrentVersion", 2},
                {"raftetcds", cluster.raftetcds()},
                {"downgradeTarget", toString({cluster.downgradeTarget()})}};
  const std::set<raft::NodeId> undecided = cluster.undecidedLearners();
  if (!undecided.empty()) store["undecidedLearners"] = undecided;
  return store.dump();
}

// The store's own consistent index is that of its last request. etcd requires that of the
// snapshot, which may end with a membership change or an empty entry.
Buckets bucketsOf(const Cluster& cluster, const raftpb::SnapshotMetadata& at) {
  Buckets buckets;
  for (const MemberInfo& member : cluster.members()) {
    buckets["members"][raft::hex(member.id)] = toJson(member);
  }
  for (const raft::NodeId id : cluster.removed()) {
    buckets["members_removed"][raft::hex(id)] = "removed";
  }
  if (cluster.version() != rafthttp::Version()) {
    buckets["cluster"]["clusterVersion"] = toString({cluster.version()});
  }
  if (cluster.downgradeTarget() != rafthttp::Version()) {
    const std::string target = toString({cluster.downgradeTarget()});
    buckets["cluster"]["downgrade"] =
        json{{"target-version", target}, {"enabled", true}}.dump();
  }
  json confState = {{"voters", at.confState.voters}, {"auto_leave", false}};
  if (!at.confState.learners.empty()) confState["learners"] = at.confState.learners;
  buckets["meta"] = {{"consistent_index", bigEndian(at.index)},
                     {"term", bigEndian(at.term)},
                     {"confState", confState.dump()}};
  return buckets;
}

base::Error errorOf(Unsupported why) {
  static const UnsupportedCategory category;
  return {static_cast<int>(why), category};
}

std::string remedyForUnsupported(base::Error why) {
  if (why == errorOf(Unsupported::V2Keys)) {
    return "remove this member; to try again, move the v2 keys to the v3 API, run etcd "
           "without --enable-v2, and wait until its snapshots have replaced the log";
  }
  if (why == errorOf(Unsupported::NewerCluster)) {
    return "replace this member with etcd, or with a newer release of raftetcd; move its "
           "directory aside first";
  }
  return "";
}

base::Error checkClusterEntry(const ClusterEntry& entry) {
  if (entry.writesV2Key) return errorOf(Unsupported::V2Keys);
  if (entry.version > kNewestEtcd) return errorOf(Unsupported::NewerCluster);
  return {};
}

base::Error checkStoreV2(std::string_view tree) {
  const json store = json::parse(tree, nullptr, false);
  const json* keys = descend(store, {"Root", "Children", "1", "Children"});
  const json* version =
      descend(store, {"Root", "Children", "0", "Children", "version", "Value"});
  ClusterEntry contents{.writesV2Key = keys != nullptr && !keys->empty()};
  if (version != nullptr && version->is_string()) {
    contents.version = rafthttp::versionOf(version->get<std::string>());
  }
  return checkClusterEntry(contents);
}

}  // namespace server
