// Cluster entries: the entries of etcd's log that describe the cluster instead of keys.
//
// They are ordinary entries, not membership changes. etcd 3.4 encodes them as writes to
// its old v2 store and panics at the form that 3.5 introduced, so a member must read both
// forms, and write the form that suits the cluster version.
//
// etcd: api/membershippb/membership.proto, and updateClusterVersionV3 in
// server/etcdserver/server.go. Tested by server/membership/cluster_entries_test.cpp and
// server/membership/cluster_entries_fuzz.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "rafthttp/version.hpp"
#if STAGE >= JOIN_ETCD
#include "raftpb/message.hpp"
#endif

namespace server {

/// The first version of etcd that has entry types for the cluster's own data.
inline constexpr rafthttp::Version kEtcd35{3, 5};

#if STAGE >= JOIN_ETCD
/// The name and the client URLs that a member has published.
struct PublishedAttributes {
  raftpb::NodeId id = 0;
  std::string name = {};
  std::vector<std::string> clientUrls = {};
  bool isRaftetcd = false;  ///< The entry has a mark that only raftetcd writes.

  bool operator==(const PublishedAttributes&) const = default;
};

#endif
/// What one entry changes about the cluster. All fields are empty for other entries.
struct ClusterEntry {
  std::optional<rafthttp::Version> version = {};  ///< The new cluster version.
#if STAGE >= JOIN_ETCD
  std::optional<PublishedAttributes> attributes = {};

  /// The target of a downgrade that begins, or version 0.0 if a downgrade ends.
  std::optional<rafthttp::Version> downgradeTarget = {};
  bool writesV2Key = false;  ///< A client has written a key through etcd's v2 API.
#endif

  bool operator==(const ClusterEntry&) const = default;
};

/// Decodes the data of an ordinary entry. Malformed data changes nothing.
ClusterEntry clusterEntryIn(std::string_view data);

/// Encodes the entry that sets the cluster version, with the request ID `request`.
std::string versionEntry(rafthttp::Version version, std::uint64_t request);
#if STAGE >= JOIN_ETCD

/// Encodes the entry that publishes `attributes` in a cluster of the given version.
std::string attributesEntry(const PublishedAttributes& attributes,
                            rafthttp::Version cluster, std::uint64_t request);

/// Encodes the entry that ends a downgrade.
std::string downgradeEndEntry(std::uint64_t request);
#endif

}  // namespace server
