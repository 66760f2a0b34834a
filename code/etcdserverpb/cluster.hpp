// Changes of the members, and of who leads.
//
// etcd: the service Cluster in api/etcdserverpb/rpc.proto. Tested by
// etcdserver/membership_test.cpp.
#pragma once

#include <cstdint>
#include <vector>

#include "etcdserverpb/maintenance.hpp"

namespace etcdserverpb {

/// One more, which is to be started afterwards.
struct MemberAddRequest {
  std::vector<Text> peerUrls = {};
  bool isLearner = false;

  static void fields(auto& m, auto field) {
    field(1, "peerURLs", m.peerUrls);
    field(2, "isLearner", m.isLearner);
  }
};

/// It, with its number, and all of them. The other changes are answered with a list.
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

/// To remove one, to promote it, or to update it.
struct MemberRequest {
  std::uint64_t id = 0;
  std::vector<Text> peerUrls = {};  ///< of an update

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "peerURLs", m.peerUrls);
  }
};

/// The leader is to hand over.
struct MoveLeaderRequest {
  std::uint64_t targetId = 0;

  static void fields(auto& m, auto field) { field(1, "targetID", m.targetId); }
};

/// For answers that need no more words.
struct EmptyResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

}  // namespace etcdserverpb
