// Identity: which member of which cluster a directory belongs to.
//
// Those who begin a cluster are told all addresses, and work out the same numbers.
// Whoever joins later was given a number when it was added, and asks the others which.
// Both write it down, and never ask again: from then on the directory decides, not the
// flags.
//
// etcd: the metadata of its log, and GetClusterFromRemotePeers in
// server/etcdserver/cluster_util.go. Tested by server/identity_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fs/directory.hpp"
#include "rafthttp/config.hpp"
#include "server/cluster.hpp"

namespace server {

using base::Error;
using base::Result;

/// Where a member says with `/members` which term it is in. Those who begin a cluster are
/// in term 1, until the first leader is elected.
inline constexpr const char* kTermHeader = "X-Raft-Term";

/// Two numbers that never change.
struct Identity {
  raft::NodeId id = raft::kNone;
  std::uint64_t clusterId = 0;

  bool operator==(const Identity&) const = default;
};

/// The members in "one=http://a:2380,two=http://b:2380", with their numbers. An error, if
/// something in it is not of that form.
Result<std::vector<MemberInfo>> initialCluster(std::string_view text,
                                               std::string_view token);

/// The one with this name, in the cluster that they begin. std::errc::invalid_argument:
/// there is none.
Result<Identity> identityOf(std::string_view name,
                            const std::vector<MemberInfo>& members);

/// Returns whether `config` describes `member`, judging by the peer URLs. The cluster may
/// know more URLs of a member than the member's own configuration lists.
bool isOwnMember(const MemberInfo& member, const rafthttp::Config& config);

/// Asks the others who we are: the one with our address. Errc::MemberNotFound: nobody has
/// added it.
Result<Identity> askWhoWeAre(const std::vector<MemberInfo>& members,
                             const rafthttp::Config& config);

/// All members but us, as the first one of our cluster that answers knows them.
std::vector<MemberInfo> askForOthers(const std::vector<MemberInfo>& members,
                                     const rafthttp::Config& config);

/// Has a member with our number been at work before? Then it has voted and written, and
/// an empty directory has forgotten it: it must not begin again. Errc::Unreachable: too
/// few of the others have answered to know that.
Result<bool> isMemberBootstrapped(const std::vector<MemberInfo>& members,
                                  const Identity& identity,
                                  const rafthttp::Config& config);

/// An address that two of the members have; or nothing.
std::optional<std::string> findDuplicateUrl(const std::vector<MemberInfo>& members);

/// What a directory says. std::errc::no_such_file_or_directory: nothing yet.
Result<Identity> loadIdentity(fs::Directory& directory);
Error saveIdentity(fs::Directory& directory, const Identity& identity);  ///< for ever

}  // namespace server
