// A cluster with authentication on, and one user for each kind of permission.
#pragma once

#include <gmock/gmock.h>

#include "etcdserver/testing/raw_http_test.hpp"
#include "etcdserver/testing/talk_test.hpp"

namespace etcdserver::test {

inline constexpr const char* kNoUser = "etcdserver: user name is empty";
inline constexpr const char* kBadToken = "etcdserver: invalid auth token";
inline constexpr const char* kDenied = "etcdserver: permission denied";

inline raftdaemon::Flags withCheapHashes(raftdaemon::Flags flags = {}) {
  flags.auth.bcryptCost = 4;
  return flags;
}

inline std::string passwordOf(const std::string& user) {
  return "secret of " + user;
}

// "reader", "writer" and "both" have their permissions on the keys that start with k.
// "guest" has none.
class Secured : public Etcds {
 public:
  explicit Secured(NodeId count = 1, const raftdaemon::Flags& flags = withCheapHashes())
      : Etcds(count, flags) {
    for (const char* name : {"root", "guest", "reader", "writer", "both"}) {
      manage(kUserAdd,
             pb::AuthUserAddRequest{.name = name, .password = passwordOf(name)});
      manage(kRoleAdd, pb::AuthRoleAddRequest{name});
      manage(kUserGrantRole, pb::AuthUserGrantRoleRequest{name, name});
    }
    permit("reader", {pb::PermissionType::Read, "k", "l"});
    permit("writer", {pb::PermissionType::Write, "k", "l"});
    permit("both", {pb::PermissionType::ReadWrite, "k", "l"});
    enable();
  }

  void enable() {
    manage(kAuthEnable, pb::AuthEnableRequest());
    root = logIn("root");
  }
  void permit(const char* role, const pb::Permission& permission) {
    manage(kRoleGrantPermission, pb::AuthRoleGrantPermissionRequest{role, permission});
  }
  std::string logIn(const std::string& name, NodeId at = 1) {
    const pb::AuthenticateRequest request{name, passwordOf(name)};
    return ask<pb::AuthenticateResponse>(at, kAuthenticate, request).token;
  }

  template <class Request>
  Status as(const std::string& token, const char* method, const Request& r,
            NodeId at = 1) {
    return client(at)->call(method, pb::marshal(r), headersWith(token)).status;
  }
  template <class Request>
  void manage(const char* method, const Request& r) {
    EXPECT_EQ(as(root, method, r).message, "") << method;
  }
  // Returns the error of a read that "reader" may make.
  std::string read(const std::string& token, NodeId at = 1) {
    return as(token, kRange, pb::RangeRequest{.key = "k"}, at).message;
  }

  static grpc::Client::Headers headersWith(const std::string& token) {
    if (token.empty()) return {};
    return {{"token", token}};
  }

  std::string root;  // the token of root
};

}  // namespace etcdserver::test
