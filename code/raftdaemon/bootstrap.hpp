// Determines a member's identity: its member ID and its cluster's ID. The flags, the data
// directory and the other members must agree on the identity before the member votes or
// acknowledges an entry.
//
// Tested by `./book test --only cluster`.
#pragma once

#include <string>
#include <vector>

#include "csp/channel.hpp"
#include "csp/recv_channel.hpp"
#include "fs/directory.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/listeners.hpp"
#include "server/membership/identity.hpp"
#include "server/recovery/restored.hpp"
#include "server/storage/data_directory.hpp"

namespace raftdaemon {

using server::hasRaftState;

/// Returns this member's peer URLs in sorted order. Each is spelled as in
/// --initial-cluster if that list has the same address.
std::vector<std::string> ownPeerUrls(const Flags& flags,
                                     const std::vector<server::MemberInfo>& members);

/// Returns the first of ownPeerUrls.
std::string ownPeerUrl(const Flags& flags,
                       const std::vector<server::MemberInfo>& members);

/// Returns the parsed `members` of --initial-cluster, or exits if parsing failed.
std::vector<server::MemberInfo> readCluster(
    const Flags& flags, base::Result<std::vector<server::MemberInfo>> members);

/// Computes the identity of a founding member from the flags. Exits if `members` does not
/// list this member with its peer URLs.
server::Identity identityFromFlags(const Flags& flags,
                                   const std::vector<server::MemberInfo>& members,
                                   const rafthttp::Config& peer);

/// Returns the identity that is stored in `directory`. At the first start, the flags or
/// the other members provide the identity, and the function blocks until enough members
/// have responded. Exits if `signal` fires meanwhile, or if the sources disagree.
/// `diagnosis` is as for server::storedMembers.
server::Identity resolveIdentity(const Flags& flags, fs::Directory& directory,
                                 const std::vector<server::MemberInfo>& members,
                                 const rafthttp::Config& peer,
                                 const csp::RecvChannel<csp::Unit>& signal,
                                 StartupListener& listener,
                                 const server::Diagnosis* diagnosis = nullptr);

/// Stores `identity` in `directory`, or exits. Call it after the log has been created, so
/// that an identity without a log proves that the log was lost.
void persistIdentity(const server::Identity& identity, const Flags& flags,
                     fs::Directory& directory);

}  // namespace raftdaemon
