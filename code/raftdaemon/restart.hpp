// Decides whether a start follows the --initial-* flags or the data directory.
//
// As in etcd, the flags describe only the first start. A later start therefore cannot
// detect a wrong --data-dir by computing the IDs from the flags. It compares the member's
// name and addresses with the member list in the directory instead.
//
// Invariant: a directory is accepted only for the member that has its peer URL, with one
// exception: the only member of a cluster may move, because it has no peers to inform.
//
// etcd: bootstrapCluster in server/etcdserver/bootstrap.go, which makes no such check.
// Tested by raftdaemon/restart_test.cpp and `./book test --only cluster`.
#pragma once

#include <string>
#include <vector>

#include "fs/directory.hpp"
#include "raftdaemon/flags.hpp"
#include "server/membership/identity.hpp"
#include "server/recovery/restored.hpp"

namespace raftdaemon {

/// The cluster settings that a start uses in place of the --initial-* flags.
struct ClusterSettings {
  std::string state;                        ///< "new" or "existing".
  std::vector<server::MemberInfo> members;  ///< The members to contact, and this member.
  std::vector<std::string> peerUrls;        ///< This member's peer URLs.
};

/// How the flags relate to the stored record of the directory's member.
enum class DirectoryMatch {
  Same,     ///< The flags describe that member.
  Moved,    ///< They describe that member, the only one of its cluster, at a new URL.
  Renamed,  ///< The peer URL is that member's, but the name is not.
  Other,    ///< The flags describe another member.
};

/// Compares `flags` with `self`, the directory's own entry in its member list `stored`.
/// `listed` is the parsed --initial-cluster.
DirectoryMatch matchDirectory(const Flags& flags,
                              const std::vector<server::MemberInfo>& listed,
                              const server::MemberInfo& self,
                              const std::vector<server::MemberInfo>& stored);

/// Returns the settings from the flags if `directory` has no data, and otherwise those
/// from the directory. Exits if the directory belongs to another member. `peer` provides
/// the TLS files and the logger. `diagnosis` is as for server::storedMembers.
ClusterSettings clusterSettings(const Flags& flags, fs::Directory& directory,
                                rafthttp::Config peer,
                                const server::Diagnosis* diagnosis = nullptr);

}  // namespace raftdaemon
