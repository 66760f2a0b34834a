// Finds the entries that the receiving program could not apply. Tested by
// etcdserver/convert/conversion_test.cpp.
#include "etcdserver/convert/entry_checks.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "apply/apply.hpp"
#include "apply/etcd_limits.hpp"
#include "base/text.hpp"
#include "etcdserver/peers/etcd_differences.hpp"
#include "raft/confchange/entry.hpp"
#include "server/membership/cluster.hpp"
#include "server/version/etcd_snapshot.hpp"
#include "server/version/etcd_urls.hpp"
#include "wal/error.hpp"

namespace etcdserver::convert {
namespace {

using base::text;
using raftpb::EntryType;

// Earlier releases publish a member's name and client URLs in a ConfChangeUpdateNode,
// from which etcd takes only the peer URLs.
bool publishesName(const raftpb::ConfChangeV2& change) {
  if (change.changes.front().type != raftpb::ConfChangeType::ConfChangeUpdateNode) {
    return false;
  }
  const auto said = server::membersIn(text("[", change.context.view(), "]"));
  return said && std::ranges::any_of(*said, [](const server::MemberInfo& member) {
           return !member.name.empty() || !member.clientUrls.empty();
         });
}

bool hasUnparsableUrl(const raftpb::ConfChangeV2& change, rafthttp::Version cluster) {
  const auto said = server::membersIn(text("[", change.context.view(), "]"));
  return said && std::ranges::any_of(*said, [&](const server::MemberInfo& member) {
           return !server::etcdParsesUrls(member.peerUrls, {cluster});
         });
}

bool setsCheckpoint(const etcdserverpb::Request& any) {
  const auto* request = std::get_if<etcdserverpb::LeaseCheckpointRequest>(&any);
  return request != nullptr &&
         std::ranges::any_of(request->checkpoints,
                             [](const auto& each) { return each.remainingTtl != 0; });
}

// Returns what etcd would mishandle in the entry, or null.
const char* obstacleIn(const raftpb::Entry& entry, rafthttp::Version cluster) {
  if (entry.type == EntryType::EntryConfChangeV2) return "is a ConfChangeV2";
  if (const auto change = raft::confchange::changeIn(entry)) {
    if (hasUnparsableUrl(*change, cluster)) return "has an unusual peer URL";
    return publishesName(*change) ? "publishes a name in raftetcd's old way" : nullptr;
  }
  etcdserverpb::InternalRaftRequest decoded = *apply::requestIn(entry);
  if (apply::checkStringsForEtcd(decoded)) return "has an invalid name or password";
  if (keepsDeletedKey(decoded.request)) return "deletes a key and then updates it";
  return setsCheckpoint(decoded.request) ? "is a lease checkpoint" : nullptr;
}

}  // namespace

Problem unsupported(const std::string& where, base::Error why) {
  if (why == base::Errc::NestedTooDeep) {
    return {text(where, ": ", why.message()),
            "run etcd with --snapshot-count 1 until it has saved a snapshot"};
  }
  const bool hasV2Keys = why == server::errorOf(server::Unsupported::V2Keys);
  return {text(where, ": ", why.message()),
          hasV2Keys
              ? "move the keys to the v3 API, delete them, and run etcd with "
                "--snapshot-count 1 until it has saved a snapshot"
              : "use a newer raftetcd; this one converts the data of etcd 3.4 to 3.7"};
}

MaybeProblem checkForRaftetcd(const raftpb::Entry& entry, const std::string& path) {
  base::Error error;
  if (entry.type == EntryType::EntryNormal) {
    error = server::checkClusterEntry(server::clusterEntryIn(entry.data.view()));
    if (!error) error = apply::requestIn(entry).error();
  } else if (!raft::confchange::isReadable(entry) || !raft::confchange::changeIn(entry)) {
    error = wal::Errc::UnexpectedType;
  }
  if (!error) return std::nullopt;
  return unsupported(text("entry ", entry.index, " in ", path), error);
}

MaybeProblem checkForEtcd(const raftpb::Entry& entry, rafthttp::Version cluster,
                          const std::string& path) {
  const char* const obstacle = obstacleIn(entry, cluster);
  if (obstacle == nullptr) return std::nullopt;
  return Problem{text("entry ", entry.index, " in ", path, " ", obstacle,
                      ", which etcd would not apply as raftetcd does"),
                 "start the member with raftetcd, wait until it has caught up, stop it "
                 "with SIGTERM, and convert it again"};
}

}  // namespace etcdserver::convert
