// Member IDs and cluster IDs, which every member computes for itself.
//
// No coordinator assigns the first IDs. The founding members have the same list of URLs,
// so each computes the same member IDs, and from those the same cluster ID. A member that
// is started with a different list gets a different cluster ID, and its requests are
// rejected.
//
// etcd: computeMemberID and genID in server/etcdserver/api/membership.
// Tested by rafthttp/ids_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftpb/message.hpp"

namespace rafthttp {

using raftpb::NodeId;

/// Computes a member's ID from its peer URLs and the cluster token. For a member that
/// joins later, pass `now` in seconds since 1970, because a URL may be reused but an ID
/// must not be.
NodeId memberId(std::vector<std::string> peerUrls, std::string_view clusterToken,
                std::optional<std::int64_t> now = {});

/// Computes a cluster's ID from the IDs of its founding members.
std::uint64_t clusterId(std::vector<NodeId> members);

/// Parses a hexadecimal ID, as raft::hex writes it. Returns nothing if `text` is invalid.
std::optional<std::uint64_t> idFromString(std::string_view text);

}  // namespace rafthttp
