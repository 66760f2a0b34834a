// The parts of a Cluster that cluster entries change. Tested by
// server/membership/cluster_entries_test.cpp.
#include <nlohmann/json.hpp>

#include "server/membership/cluster.hpp"

namespace server {
namespace {

// Returns the version at the JSON pointer `path`, or 0.0.
rafthttp::Version versionAt(const nlohmann::json& state, const char* path) {
  const nlohmann::json::json_pointer at(path);
  if (!state.contains(at) || !state.at(at).is_string()) return {};
  return rafthttp::versionOf(state.at(at).get<std::string>())
      .value_or(rafthttp::Version());
}

#if STAGE >= JOIN_ETCD
std::set<raft::NodeId> idsAt(const nlohmann::json& state, const char* name) {
  std::set<raft::NodeId> ids;
  if (!state.contains(name)) return ids;
  for (const nlohmann::json& id : state.at(name)) {
    if (id.is_number_unsigned()) ids.insert(id.get<raft::NodeId>());
  }
  return ids;
}

#endif
}  // namespace

void Cluster::restoreRecords(std::string_view state) {
  const auto in = nlohmann::json::parse(state, nullptr, false);
  const csp::MutexLock lock(lock_);
  version_ = versionAt(in, "/version");
#if STAGE >= JOIN_ETCD
  if (in.contains("Root")) {  // see storeV2Of
    version_ = versionAt(in, "/Root/Children/0/Children/version/Value");
  }
  downgradeTarget_ = versionAt(in, "/downgradeTarget");
  raftetcds_ = idsAt(in, "raftetcds");
  undecided_ = idsAt(in, "undecidedLearners");
#endif
}

rafthttp::Version Cluster::version() const {
  const csp::MutexLock lock(lock_);
  return version_;
}

void Cluster::applyEntry(const ClusterEntry& entry) {
  if (entry == ClusterEntry()) return;  // nearly every entry, so it takes no lock
  const csp::MutexLock lock(lock_);
  if (entry.version) version_ = *entry.version;
#if STAGE >= JOIN_ETCD
  if (entry.downgradeTarget) downgradeTarget_ = *entry.downgradeTarget;
  if (!entry.attributes) return;
  const auto& [id, name, clientUrls, isRaftetcd] = *entry.attributes;
  const auto member = members_.find(id);
  if (member == members_.end()) return;  // it was removed after it had proposed the entry
  member->second.name = name;
  member->second.clientUrls = clientUrls;
  raftetcds_.erase(id);
  if (isRaftetcd) raftetcds_.insert(id);
#endif
}
#if STAGE >= JOIN_ETCD

rafthttp::Version Cluster::downgradeTarget() const {
  const csp::MutexLock lock(lock_);
  return downgradeTarget_;
}

std::set<raft::NodeId> Cluster::raftetcds() const {
  const csp::MutexLock lock(lock_);
  std::set<raft::NodeId> current;
  for (const raft::NodeId id : raftetcds_) {
    if (members_.contains(id)) current.insert(id);
  }
  return current;
}

void Cluster::limitProposalsToOneLearner(bool isLimited) {
  const csp::MutexLock lock(lock_);
  proposesOneLearner_ = isLimited;
}

bool updatesOnlyUrls(const raftpb::ConfChangeV2& change) {
  using enum raftpb::ConfChangeType;
  if (change.changes.size() != 1) return false;
  if (change.changes.front().type != ConfChangeUpdateNode) return false;
  const auto said = nlohmann::json::parse(change.context.view(), nullptr, false);
  return !said.contains("isLearner") && !said.contains("clientURLs");
}

bool Cluster::omitsLearnerFlag(const raftpb::ConfChangeV2& change) const {
  if (!updatesOnlyUrls(change)) return false;
  const csp::MutexLock lock(lock_);
  const auto member = members_.find(change.changes.front().nodeId);
  return member != members_.end() && member->second.isLearner;
}

void Cluster::clearLearnerFlag(raft::NodeId id) {
  const csp::MutexLock lock(lock_);
  members_.at(id).isLearner = false;
}

std::set<raft::NodeId> Cluster::undecidedLearners() const {
  const csp::MutexLock lock(lock_);
  std::set<raft::NodeId> learners;
  for (const auto& [id, member] : members_) {
    if (member.isLearner && undecided_.contains(id)) learners.insert(id);
  }
  return learners;
}

void Cluster::setUndecided(raft::NodeId id, bool isUndecided) {
  const csp::MutexLock lock(lock_);
  undecided_.erase(id);
  if (isUndecided) undecided_.insert(id);
}

// A change from etcd carries no limit, and etcd before 3.6 always allows one learner.
int Cluster::defaultMaxLearners() const {
  const bool isFixed = version_ != rafthttp::Version() && version_ <= kEtcd35;
  return isFixed ? 1 : maxLearners_;
}
#endif

}  // namespace server
