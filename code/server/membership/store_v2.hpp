// Store v2: reads the membership from etcd's snapshots.
//
// etcd's v2 API stored a tree of keys. Clients no longer use it, but until version 3.7
// every snapshot still contains that tree, which holds the members:
//
//   /0/members/8e9e05c52164694d/raftAttributes   {"peerURLs": ["http://..."]}
//   /0/members/8e9e05c52164694d/attributes       {"name": "...", "clientURLs": [...]}
//   /0/removed_members/47de594562ef0ef3
//
// etcd: server/etcdserver/api/membership/storev2.go. Tested by
// server/membership/store_v2_test.cpp.
#pragma once

#include <string>
#include <string_view>

namespace server {

/// Converts the members in etcd's v2 store to the format of Cluster::save(). Returns
/// `state` unchanged if it is not a v2 store.
std::string membersInStore(std::string_view state);

}  // namespace server
