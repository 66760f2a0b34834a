// Identity: the member ID and the cluster ID that a data directory belongs to.
//
// The initial members are given all peer URLs and compute the same IDs from them. A
// member that joins later got its ID when it was added, and asks its peers for it. Both
// save their identity, and from then on the directory takes precedence over the flags.
//
// etcd: the metadata of its log, and GetClusterFromRemotePeers in
// server/etcdserver/cluster_util.go. Tested by server/membership/identity_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fs/directory.hpp"
#include "rafthttp/config.hpp"
#include "server/membership/cluster.hpp"

namespace httplib {
struct Response;
}  // namespace httplib

namespace server {

using base::Error;
using base::Result;

/// The header of a `/members` response that contains the member's term. The initial
/// members are in term 1 until the first leader is elected.
inline constexpr const char* kTermHeader = "X-Raft-Term";

/// A member ID and a cluster ID, which never change.
struct Identity {
  raft::NodeId id = raft::kNone;
  std::uint64_t clusterId = 0;

  bool operator==(const Identity&) const = default;
};

/// Parses a list such as "one=http://a:2380,two=http://b:2380" and computes the member
/// IDs. Returns an error if an item is malformed.
Result<std::vector<MemberInfo>> initialCluster(std::string_view text,
                                               std::string_view token);

/// Returns the identity of the initial member called `name`, or
/// std::errc::invalid_argument if `members` has no such member.
Result<Identity> identityOf(std::string_view name,
                            const std::vector<MemberInfo>& members);

/// Returns whether `config` describes `member`, judging by the peer URLs. The cluster may
/// know more URLs of a member than the member's own configuration lists.
bool isOwnMember(const MemberInfo& member, const rafthttp::Config& config);

/// Sends GET `path` to all other members that have a URL, and returns their responses in
/// order. See rafthttp::getFromPeers for the deadlines, which the next functions share.
std::vector<std::optional<httplib::Response>> getFromOthers(
    const std::vector<MemberInfo>& members, const rafthttp::Config& config,
    const std::string& path);

/// Asks the peers for the identity of the member that has this member's peer URL. Returns
/// Errc::MemberNotFound if no such member has been added.
Result<Identity> askWhoWeAre(const std::vector<MemberInfo>& members,
                             const rafthttp::Config& config);

/// Like askWhoWeAre, but returns the identity according to each peer that knows one.
Result<std::vector<Identity>> askEachWhoWeAre(const std::vector<MemberInfo>& members,
                                              const rafthttp::Config& config);

/// Returns the member list of each peer of this cluster that responds.
std::vector<std::vector<MemberInfo>> askEachForMembers(
    const std::vector<MemberInfo>& members, const rafthttp::Config& config);

/// Returns all other members, as listed by the first peer of this cluster that responds.
std::vector<MemberInfo> askForOthers(const std::vector<MemberInfo>& members,
                                     const rafthttp::Config& config);

/// Returns whether a member with this ID has run before. If so, it must not start from an
/// empty directory, because it would have lost its votes and entries. Returns
/// Errc::Unreachable if too few peers have responded to decide.
Result<bool> isMemberBootstrapped(const std::vector<MemberInfo>& members,
                                  const Identity& identity,
                                  const rafthttp::Config& config);

/// Returns a peer URL that occurs twice in `members`, or nothing.
std::optional<std::string> findDuplicateUrl(const std::vector<MemberInfo>& members);

/// Reads the identity from `directory`. Returns std::errc::no_such_file_or_directory if
/// none has been saved.
Result<Identity> loadIdentity(fs::Directory& directory);
/// Writes the identity to `directory` atomically and durably.
Error saveIdentity(fs::Directory& directory, const Identity& identity);

}  // namespace server
