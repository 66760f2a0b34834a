// The responses of the Auth service. AuthStatusResponse is in etcdserverpb/auth.hpp.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by apply/auth_test.cpp.
#pragma once

#include <variant>
#include <vector>

#include "etcdserverpb/auth.hpp"
#include "etcdserverpb/authpb.hpp"
#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// The response to each of the eleven requests that change the auth store. etcd has a
/// separate message with this one field for each of them.
struct AuthChangeResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

/// The token that a client sends with its later requests.
struct AuthenticateResponse {
  ResponseHeader header = {};
  Text token = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "token", m.token);
  }
};

/// The names of a user's roles, sorted.
struct AuthUserGetResponse {
  ResponseHeader header = {};
  std::vector<Text> roles = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "roles", m.roles);
  }
};

/// The names of all users, sorted.
struct AuthUserListResponse {
  ResponseHeader header = {};
  std::vector<Text> users = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "users", m.users);
  }
};

/// The permissions of a role, sorted by key.
struct AuthRoleGetResponse {
  ResponseHeader header = {};
  std::vector<Permission> perm = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "perm", m.perm);
  }
};

/// The names of all roles, sorted.
struct AuthRoleListResponse {
  ResponseHeader header = {};
  std::vector<Text> roles = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "roles", m.roles);
  }
};

/// Any response that applying an AuthRequest can produce.
using AuthResponse =
    std::variant<std::monostate, AuthStatusResponse, AuthChangeResponse,
                 AuthenticateResponse, AuthUserGetResponse, AuthUserListResponse,
                 AuthRoleGetResponse, AuthRoleListResponse>;

}  // namespace etcdserverpb
