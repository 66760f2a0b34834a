// AuthModel: the expected result of a log with authentication. The model is a second,
// naive implementation of the rules, and it never crashes or loads a snapshot.
//
//   AU   after each entry, a member has the model's users, roles, keys and leases
//
// AU implies that members have equal auth stores, that they apply exactly the permitted
// writes, and that every revocation of a lease takes effect.
//
// The model covers only what the simulated clients send: see sim/cluster_auth.cpp. Tested
// by sim/auth_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "apply/state.hpp"
#include "etcdserverpb/raft_internal.hpp"
#include "raftpb/message.hpp"
#include "sim/sights.hpp"

namespace sim {

/// The part of the replicated state that the invariant AU compares.
struct AuthView {
  /// The names of a user's roles.
  using Roles = std::set<std::string>;
  /// The range end and the type of each permission of a role, by its key.
  using Grants =
      std::map<std::string, std::pair<std::string, etcdserverpb::PermissionType>>;

  bool isEnabled = false;
  std::uint64_t revision = 1;
  std::map<std::string, Roles> users = {};
  std::map<std::string, Grants> roles = {};
  std::map<std::string, std::int64_t> versions = {};  ///< The number of writes, by key.
  std::set<std::int64_t> leases = {};

  bool operator==(const AuthView&) const = default;
};

/// Returns the view of a member's state. It omits the keys that are attached to leases.
AuthView viewOf(const apply::State& state);

/// Computes the expected view after each committed entry.
class AuthModel {
 public:
  /// Applies `entry`, unless the model has already applied it, and counts rare outcomes.
  void commit(const raftpb::Entry& entry, Sights& sights);

  /// Returns the expected view of a member that has applied the log up to `index`.
  const AuthView& after(raftpb::Index index) const;

 private:
  std::map<raftpb::Index, AuthView> views_ = {{0, {}}};
};

}  // namespace sim
