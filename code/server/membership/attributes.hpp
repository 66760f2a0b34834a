// Attributes: publishes a member's name and client URLs to etcd members.
//
// A newly added member has only an ID and peer URLs. It publishes its name and client
// URLs itself, in an ordinary proposal. Until then, etcdctl lists it as unstarted.
//
// Versions before 3.5 expect a PUT request of etcd's v2 API. Later versions have a
// dedicated request type.
//
// etcd: publish and publishV3 in server/etcdserver/server.go. Tested by
// server/membership/attributes_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "server/membership/cluster.hpp"

namespace server {

/// Encodes the proposal that publishes the attributes of `member`, with the request ID
/// `request`, for a cluster of the given version.
std::string attributesOf(const MemberInfo& member, std::uint64_t request,
                         std::string_view version);

}  // namespace server
