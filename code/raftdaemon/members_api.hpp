// The HTTP routes for membership changes. Tested by kv/api_test.cpp and
// kv/members_api_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "raftnet/http_server.hpp"
#include "server/server.hpp"

namespace raftdaemon {

/// Handles a request for /members or a path below it. Blocks until a membership change
/// has been applied or has timed out.
raftnet::HttpResponse answerMembers(const raftnet::HttpRequest& request,
                                    server::Server& server);

/// The result of checkPeerUrls().
enum class PeerUrls : std::uint8_t {
  Valid,
  Malformed,  ///< There is no URL, or a URL is not of the form http[s]://host:port.
  InUse,      ///< Another member has one of the URLs.
};

/// Checks the peer URLs of a member that is being added or updated. `member.id` is
/// raft::kNone for a new member. The HTTP API and the gRPC API both use this check.
PeerUrls checkPeerUrls(const server::MemberInfo& member,
                       const std::vector<server::MemberInfo>& members);

/// Returns an ID for a new member with `peerUrls` that no current or removed member has.
raft::NodeId newMemberId(const std::vector<std::string>& peerUrls,
                         server::Server& server);

/// Returns `members` as a JSON array. Each ID is also given in hexadecimal as "raftID",
/// because jq and JavaScript round 64-bit numbers.
std::string membersToJson(const std::vector<server::MemberInfo>& members);

}  // namespace raftdaemon
