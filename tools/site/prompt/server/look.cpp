// What the page shows of a member: its role, its counters, and its last entries in the
// words of etcdctl.
#include "base/text.hpp"
#include "etcdserver/ports.hpp"
#include "etcdserverpb/names.hpp"
#include "machine.hpp"
#include "probe.hpp"
#include "raft/confchange/entry.hpp"
#include "snap/disk_storage.hpp"

namespace page {
namespace {

namespace pb = etcdserverpb;
using base::text;

constexpr raft::Index kShownEntries = 12;
constexpr std::size_t kMaxWordBytes = 256;  // js/cluster.js shortens the text further

// Returns a space and `bytes`, in quotes where a shell would need them.
std::string word(std::string_view bytes) {
  const char* const quote = bytes.empty() || bytes.find(' ') != bytes.npos ? "\"" : "";
  return text(" ", quote, bytes.substr(0, kMaxWordBytes), quote);
}

std::string keysOf(const std::string& key, const std::string& end) {
  if (end.empty()) return word(key);
  const std::string none(1, '\0');
  if (end == none) return word(key == none ? "" : key) + " --from-key";
  std::string next = key;
  if (!next.empty()) ++next.back();
  return word(key) + (end == next ? " --prefix" : word(end));
}

std::string leaseId(std::int64_t id) {
  return raft::hex(static_cast<std::uint64_t>(id));
}

std::string describeOneOf(const auto& message);

std::string describeAll(const std::vector<pb::RequestOp>& operations) {
  std::string all;
  for (const auto& each : operations)
    all += (all.empty() ? " " : "; ") + describeOneOf(each);
  return all.empty() ? " nothing" : all;
}

// For the requests of Auth, whose names are like auth_user_grant_role.
template <class Request>
std::string describeByFields(std::string name, const Request& request) {
  if (name.starts_with("auth_user") || name.starts_with("auth_role")) name.erase(0, 5);
  std::ranges::replace(name, '_', '-');
  if (const auto first = name.find('-'); first != name.npos) name[first] = ' ';
  pb::visitFields(request, [&]<class T>(int, std::string_view field, const T& value) {
    if constexpr (std::same_as<T, pb::Text>) {
      if (field == "name" || field == "user" || field == "role") name += word(value);
    }
  });
  return name;
}

template <class Request>
std::string describe(const char* name, const Request& r) {
  if constexpr (std::same_as<Request, pb::PutRequest>) {
    return "put" + word(r.key) + word(r.value) +
           (r.lease ? " --lease " + leaseId(r.lease) : "");
  } else if constexpr (std::same_as<Request, pb::RangeRequest>) {
    return "get" + keysOf(r.key, r.rangeEnd);
  } else if constexpr (std::same_as<Request, pb::DeleteRangeRequest>) {
    return "del" + keysOf(r.key, r.rangeEnd);
  } else if constexpr (std::same_as<Request, pb::TxnRequest>) {
    return text("txn", r.compare.empty() ? "" : " if … then", describeAll(r.success),
                r.failure.empty() ? "" : " else" + describeAll(r.failure));
  } else if constexpr (std::same_as<Request, pb::CompactionRequest>) {
    return text("compaction ", r.revision);
  } else if constexpr (std::same_as<Request, pb::LeaseGrantRequest>) {
    return text("lease grant ", r.ttl);
  } else if constexpr (std::same_as<Request, pb::LeaseRevokeRequest>) {
    return "lease revoke " + leaseId(r.id);
  } else if constexpr (std::same_as<Request, pb::AlarmRequest>) {
    constexpr std::array kActions = {"list", "raise ", "disarm "};
    const auto action = static_cast<std::size_t>(r.action);
    if (action >= kActions.size()) return "alarm";
    return text("alarm ", kActions[action], action == 0 ? "" : pb::nameOf(r.alarm));
  } else {
    return describeByFields(name, r);
  }
}

// Describes the request that `message` holds in one of its alternatives.
std::string describeOneOf(const auto& message) {
  std::string described;
  pb::visitFields(message, [&](int, const char* name, const auto& field) {
    if constexpr (requires { field.all; }) {
      if (field) described = describe(name, *field);
    }
  });
  return described;
}

std::string describeChange(const raftpb::ConfChangeV2& change) {
  using enum raftpb::ConfChangeType;
  if (change.changes.size() != 1) return "member change";
  const auto [type, id] = change.changes.front();
  const auto context =
      nlohmann::json::parse(std::string_view(change.context), nullptr, false);
  const bool isPromotion = context.is_object() && context.value("isPromote", false);
  const char* const verb = type == ConfChangeRemoveNode   ? "remove"
                           : type == ConfChangeUpdateNode ? "update"
                           : isPromotion                  ? "promote"
                                                          : "add";
  return text("member ", verb, " ", raft::hex(id),
              type == ConfChangeAddLearnerNode ? " --learner" : "");
}

std::string describeEntry(const raftpb::Entry& entry) {
  if (const auto change = raft::confchange::changeIn(entry))
    return describeChange(*change);
  const server::ClusterEntry ofCluster = server::clusterEntryIn(entry.data);
  if (ofCluster.attributes)
    return "publish the URLs of" + word(ofCluster.attributes->name);
  if (const auto version = ofCluster.version) {
    return text("cluster version ", version->major, ".", version->minor);
  }
  const auto request = pb::unmarshal<pb::InternalRaftRequest>(entry.data);
  const std::string described = request ? describeOneOf(*request) : "";
  return described.empty() && !entry.data.empty() ? "internal request" : described;
}

const char* roleOf(const server::Server& server, raft::StateType state) {
  if (state == raft::StateType::StateLeader) return "leader";
  if (state == raft::StateType::StateCandidate) return "candidate";
  if (state == raft::StateType::StatePreCandidate) return "pre-candidate";
  return server.isLearner() ? "learner" : "follower";
}

nlohmann::json jsonOf(const raftpb::Entry& entry) {
  return {{"index", entry.index}, {"term", entry.term}, {"text", describeEntry(entry)}};
}

}  // namespace

std::string wordsOf(const raftpb::Entry& entry) {
  return describeEntry(entry);
}

nlohmann::json lookAtDisk(const fs::MemoryDisk& disk, std::uint64_t first) {
  base::Random random(0);  // not the simulation's, whose run must stay the same
  fs::MemoryDisk copy = disk.powerCut(random);
  snap::Found found;
  if (!snap::DiskStorage::open(copy, found, kSegmentBytes)) return nullptr;
  auto entries = nlohmann::json::array();
  for (const auto& entry : found.entries) {
    if (entry.index >= first) entries.push_back(jsonOf(entry));
  }
  return {{"snapshot", found.snapshot.metadata.index}, {"entries", entries}};
}

nlohmann::json look(const etcdserver::Ports& port) {
  const server::Server& server = port.service.server;
  const raft::Status status = server.status();
  const raft::Storage& log = server.log();
  const raft::Index end = log.lastIndex() + 1;
  const raft::Index first =
      std::max(log.firstIndex(), end - std::min(end, kShownEntries));
  auto shown = nlohmann::json::array();
  if (const auto entries = log.entries(first, end, raft::kNoLimit)) {
    for (const auto& entry : *entries) shown.push_back(jsonOf(entry));
  }
  const raft::NodeId leader = status.softState.lead;
  return {{"role", roleOf(server, status.softState.raftState)},
          {"id", raft::hex(server.peer().id)},
          {"leader", leader == raft::kNone ? "" : raft::hex(leader)},
          {"term", status.hardState.term},
          {"commit", status.hardState.commit},
          {"applied", status.applied},
          {"revision", port.service.revision()},
          {"entries", shown}};
}

}  // namespace page
