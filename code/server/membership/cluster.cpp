// Encodes members as JSON, and validates and applies membership changes. Tested by
// server/membership/cluster_test.cpp.
#include "server/membership/cluster.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "raft/confchange/entry.hpp"
#include "server/membership/json_text.hpp"
#if STAGE >= AUTH
#include "server/membership/peer_version.hpp"
#endif
#if STAGE >= SEAT
#include "server/membership/store_v2.hpp"
#endif

namespace server {

using nlohmann::json;
using raftpb::ConfChangeType;

namespace {

constexpr const char* kIsPromote = "isPromote";      // the change promotes a learner
constexpr const char* kMaxLearners = "maxLearners";  // the proposer's learner limit

json asJson(const MemberInfo& member) {
  json out = {{"id", member.id}, {"peerURLs", member.peerUrls}};
  if (!member.name.empty()) out["name"] = member.name;
  if (!member.clientUrls.empty()) out["clientURLs"] = member.clientUrls;
  if (member.isLearner) out["isLearner"] = true;
  if (member.isPromoted) out["isPromoted"] = true;
  return out;
}

// A missing or mistyped field counts as empty, because other versions write other fields.
std::vector<std::string> textsIn(const json& in, const char* name) {
  std::vector<std::string> texts;
  const auto list = in.find(name);
  if (list == in.end() || !list->is_array()) return texts;
  for (const json& text : *list) {
    if (text.is_string()) texts.push_back(text);
  }
  return texts;
}

bool isTrue(const json& in, const char* name) {
  const auto found = in.find(name);
  return found != in.end() && *found == true;
}

std::optional<std::uint64_t> numberIn(const json& in, const char* name) {
  const auto found = in.find(name);
  if (found == in.end() || !found->is_number_unsigned()) return std::nullopt;
  return found->get<std::uint64_t>();
}

MemberInfo memberIn(const json& in) {
  MemberInfo member;
  if (!in.is_object()) return member;
  member.peerUrls = textsIn(in, "peerURLs");
  member.clientUrls = textsIn(in, "clientURLs");
  member.id = numberIn(in, "id").value_or(raft::kNone);
  if (const auto name = in.find("name"); name != in.end() && name->is_string()) {
    member.name = *name;
  }
  member.isLearner = isTrue(in, "isLearner");
  member.isPromoted = isTrue(in, "isPromoted");
  return member;
}

json asJson(const std::vector<MemberInfo>& members) {
  json out = json::array();
  for (const MemberInfo& member : members) out.push_back(asJson(member));
  return out;
}

void forEachEntry(const raft::Storage& log, raft::Index last,
                  const std::function<void(const raftpb::Entry&)>& use) {
  constexpr std::uint64_t kAtATime = 1U << 20U;
  for (raft::Index next = log.firstIndex(); next <= last;) {
    const auto entries = log.entries(next, last + 1, kAtATime);
    for (const raftpb::Entry& entry : *entries) {
      use(entry);
      next = entry.index + 1;
    }
  }
}

}  // namespace

std::string toJson(const MemberInfo& member) {
  return jsonText(asJson(member));
}

std::string toJson(const std::vector<MemberInfo>& members) {
  return jsonText(asJson(members));
}

base::Result<std::vector<MemberInfo>> membersIn(std::string_view text) {
  const json list = json::parse(text, nullptr, false);
  if (!list.is_array()) return make_error_code(std::errc::invalid_argument);
  std::vector<MemberInfo> members;
  for (const json& each : list) members.push_back(memberIn(each));
  return members;
}

std::vector<MemberInfo> Cluster::members() const {
  const csp::MutexLock lock(lock_);
  std::vector<MemberInfo> members;
  for (const auto& [id, member] : members_) members.push_back(member);
  return members;
}

bool Cluster::isIdRemoved(raft::NodeId id) const {
  const csp::MutexLock lock(lock_);
  return removed_.contains(id);
}

std::set<raft::NodeId> Cluster::removed() const {
  const csp::MutexLock lock(lock_);
  return removed_;
}

std::string Cluster::contextOf(ConfChangeType type, const MemberInfo& member) const {
  json out = asJson(member);
  const csp::MutexLock lock(lock_);
  if (type == ConfChangeType::ConfChangeAddNode && members_.contains(member.id)) {
    out[kIsPromote] = true;
  }
  if (type == ConfChangeType::ConfChangeAddLearnerNode) out[kMaxLearners] = maxLearners_;
#if STAGE >= JOIN_ETCD
  if (proposesOneLearner_ && out.contains(kMaxLearners)) {
    out[kMaxLearners] = std::min(maxLearners_, 1);
  }
#endif
  return jsonText(out);
}

// A removed ID is never reused, a peer URL belongs to one member, the number of learners
// is limited, an existing member can be promoted but not added, and one voter must
// remain.
bool Cluster::allows(const raftpb::ConfChangeSingle& change,
                     std::string_view context) const {
  const json said = json::parse(context, nullptr, false);
  const std::vector<std::string> urls = memberIn(said).peerUrls;
  const csp::MutexLock lock(lock_);
  const auto found = members_.find(change.nodeId);
  const bool isLearner = found != members_.end() && found->second.isLearner;
  const auto learners = std::ranges::count_if(
      members_, [](const auto& each) { return each.second.isLearner; });
  const bool isTaken = std::ranges::any_of(members_, [&](const auto& each) {
    const auto& [id, other] = each;
    return id != change.nodeId &&
           std::ranges::find_first_of(other.peerUrls, urls) != other.peerUrls.end();
  });
  if (isTaken && change.type != ConfChangeType::ConfChangeRemoveNode) return false;
  switch (change.type) {
    case ConfChangeType::ConfChangeAddNode:
      if (said.is_object() && isTrue(said, kIsPromote)) return isLearner;
      return !removed_.contains(change.nodeId) && found == members_.end();
    case ConfChangeType::ConfChangeAddLearnerNode:
      return !removed_.contains(change.nodeId) && found == members_.end() &&
#if STAGE >= JOIN_ETCD
             std::cmp_less(learners,
                           numberIn(said, kMaxLearners).value_or(defaultMaxLearners()));
#else
             std::cmp_less(learners, numberIn(said, kMaxLearners).value_or(maxLearners_));
#endif
    case ConfChangeType::ConfChangeUpdateNode:
      return found != members_.end();
    case ConfChangeType::ConfChangeRemoveNode:
      return found != members_.end() &&
             (isLearner || std::ssize(members_) - learners > 1);
  }
  return false;
}

bool Cluster::has(ConfChangeType type, const MemberInfo& member) const {
  const csp::MutexLock lock(lock_);
  const auto found = members_.find(member.id);
  if (type == ConfChangeType::ConfChangeRemoveNode) return found == members_.end();
  if (found == members_.end()) return false;
  if (type == ConfChangeType::ConfChangeUpdateNode) {
    return found->second.peerUrls == member.peerUrls &&
           (member.name.empty() || found->second.name == member.name) &&
           (member.clientUrls.empty() || found->second.clientUrls == member.clientUrls);
  }
  // A learner that has since been promoted still counts as added.
  return type == ConfChangeType::ConfChangeAddLearnerNode || !found->second.isLearner;
}

void Cluster::apply(const raftpb::ConfChangeV2& change) {
  const MemberInfo said = memberIn(json::parse(change.context.view(), nullptr, false));
  const csp::MutexLock lock(lock_);
  for (const auto& [type, id] : change.changes) {
    if (id == raft::kNone) continue;  // the change was rejected
    if (type == ConfChangeType::ConfChangeRemoveNode) {
      members_.erase(id);
      removed_.insert(id);
      continue;
    }
    MemberInfo& member = members_[id];
    member.id = id;
    const MemberInfo known = member;
    if (said.id == id && !said.peerUrls.empty()) member = said;
    member.isLearner = type == ConfChangeType::ConfChangeAddLearnerNode;
    member.isPromoted = known.isPromoted ||
                        (known.isLearner && type == ConfChangeType::ConfChangeAddNode);
    if (type != ConfChangeType::ConfChangeUpdateNode) continue;
    member.isLearner = known.isLearner;
    // `etcdctl member update` sends only the peer URLs, so keep the other attributes.
    if (said.name.empty()) member.name = known.name;
    if (said.clientUrls.empty()) member.clientUrls = known.clientUrls;
#if STAGE >= JOIN_ETCD
    // etcd ignores this change, so the member must publish it in etcd's form too.
    if (member.name != known.name || member.clientUrls != known.clientUrls) {
      raftetcds_.erase(id);
    }
#endif
  }
}

std::string Cluster::save() const {
  json out = {{"members", asJson(members())}, {"removed", removed()}};
#if STAGE >= AUTH
  if (version() != rafthttp::Version()) out["version"] = toString({version()});
#endif
  return jsonText(out);
}

void Cluster::restore(std::string_view state) {
#if STAGE >= SEAT
  const json in = json::parse(membersInStore(state), nullptr, false);
#else
  const json in = json::parse(state, nullptr, false);
#endif
  const csp::MutexLock lock(lock_);
  members_.clear();
  removed_.clear();
  if (!in.is_object()) return;
  for (const json& each : in.value("members", json::array())) {
    const MemberInfo member = memberIn(each);
    members_[member.id] = member;
  }
  for (const json& id : in.value("removed", json::array())) {
    if (id.is_number_unsigned()) removed_.insert(id.get<raft::NodeId>());
  }
}

void forEachChange(const raft::Storage& log, raft::Index last,
                   const std::function<void(const raftpb::ConfChangeV2&)>& use) {
  forEachEntry(log, last, [&](const raftpb::Entry& entry) {
    if (const auto change = raft::confchange::changeIn(entry)) use(*change);
  });
}

void replayMembers(const raft::Storage& log, [[maybe_unused]] Cluster& cluster,
                   const std::function<void(const raftpb::ConfChangeV2&)>& apply) {
  forEachEntry(log, log.lastIndex(), [&](const raftpb::Entry& entry) {
    if (const auto change = raft::confchange::changeIn(entry)) return apply(*change);
#if STAGE >= AUTH
    cluster.applyEntry(clusterEntryIn(entry.data.view()));
#endif
  });
}

std::set<raft::NodeId> removedAfter(const raft::Storage& log, std::string_view snapshot,
                                    int maxLearners) {
  Cluster cluster(maxLearners);
  cluster.restore(snapshot);
  const auto apply = [&](raftpb::ConfChangeV2 change) {
    std::erase_if(change.changes, [&](const raftpb::ConfChangeSingle& single) {
      return !cluster.allows(single, change.context.view());
    });
    cluster.apply(change);
  };
  const raft::Index committed = log.initialState().hardState.commit;
  forEachChange(log, std::min(committed, log.lastIndex()), apply);
  return cluster.removed();
}

std::vector<MemberInfo> membersAfter(const raft::Storage& log,
                                     std::string_view snapshot) {
  Cluster cluster;
  cluster.restore(snapshot);
  const raft::Index committed = log.initialState().hardState.commit;
  forEachChange(log, std::min(committed, log.lastIndex()),
                [&](const raftpb::ConfChangeV2& change) { cluster.apply(change); });
  return cluster.members();
}

}  // namespace server
