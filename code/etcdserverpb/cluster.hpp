// Messages for membership changes and leadership transfer.
//
// etcd: the service Cluster in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/services/membership_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "etcdserverpb/maintenance.hpp"

namespace etcdserverpb {

/// A request to add a member, which the operator starts afterwards.
struct MemberAddRequest {
  std::vector<Text> peerUrls = {};
  bool isLearner = false;

  static void fields(auto& m, auto field) {
    field(1, "peerURLs", m.peerUrls);
    field(2, "isLearner", m.isLearner);
  }
};

/// The new member with its ID, and the list of all members. The other membership changes
/// return a MemberListResponse.
struct MemberAddResponse {
  ResponseHeader header = {};
  Member member = {};
  std::vector<Member> members = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "member", m.member);
    field(3, "members", m.members);
  }
};

/// A request to remove, promote or update the member with the given ID.
struct MemberRequest {
  std::uint64_t id = 0;
  std::vector<Text> peerUrls = {};  ///< The new URLs; used only by an update.

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "peerURLs", m.peerUrls);
  }
};

/// A request that the leader transfer its leadership to the member `targetId`.
struct MoveLeaderRequest {
  std::uint64_t targetId = 0;

  static void fields(auto& m, auto field) { field(1, "targetID", m.targetId); }
};

/// A response that contains only a header.
struct EmptyResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

}  // namespace etcdserverpb
