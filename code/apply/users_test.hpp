// Helpers that create users and send their requests in tests.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "apply/apply.hpp"
#include "etcdserverpb/codec.hpp"

namespace apply::test {

// These requests turn authentication on, at auth revision 9. The user ada may read and
// write the keys from a to c, read the key r, and write the key w.
inline std::vector<pb::AuthRequest> requestsThatEnableAuth() {
  const auto grant = [](pb::PermissionType type, const char* key, const char* end) {
    return pb::AuthRoleGrantPermissionRequest{"dev", pb::Permission{type, key, end}};
  };
  return {pb::AuthUserAddRequest{.name = "root", .hashedPassword = "aGFzaA=="},
          pb::AuthUserGrantRoleRequest{"root", "root"},
          pb::AuthUserAddRequest{.name = "ada", .hashedPassword = "aGFzaA=="},
          pb::AuthRoleAddRequest{"dev"},
          grant(pb::PermissionType::Write, "w", ""),
          grant(pb::PermissionType::ReadWrite, "a", "c"),
          grant(pb::PermissionType::Read, "r", ""),
          pb::AuthUserGrantRoleRequest{"ada", "dev"},
          pb::AuthEnableRequest()};
}

// Encodes `request` and applies it as the next entry.
inline Outcome applyNext(State& state, const pb::InternalRaftRequest& request) {
  const raftpb::Index index = state.consistentIndex + 1;
  return applyEntry(state, {.index = index, .data = pb::marshal(request)})->outcome;
}

inline Outcome manageAs(State& state, const char* user, pb::AuthRequest request) {
  return applyNext(state, {.header = {.username = user}, .auth = std::move(request)});
}

// Applies `request` with the current auth revision, and returns why it was rejected.
inline Error sendAs(State& state, const char* user, pb::Request request) {
  const pb::RequestHeader header{0, user, state.auth->revision()};
  return applyNext(state, {.header = header, .request = std::move(request)}).refusal;
}

inline State stateWithUsers() {
  State state;
  for (const pb::AuthRequest& request : requestsThatEnableAuth()) {
    EXPECT_FALSE(manageAs(state, "", request).refusal);
  }
  return state;
}

}  // namespace apply::test
