// State: everything that the log determines. The effect of an entry must be
// deterministic: it must not depend on a clock, a flag, the disk, or whether a client is
// waiting for the response.
//
// Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#if STAGE >= AUTH
#include "auth/store.hpp"
#endif
#include "etcdserverpb/alarm.hpp"
#include "mvcc/store.hpp"
#include "raftpb/message.hpp"

namespace apply {

namespace pb = etcdserverpb;
using base::Error;
using base::Result;

/// A lease and its attached keys, which are deleted when the lease is revoked.
struct Lease {
  std::int64_t ttl = 0;  ///< The granted TTL, in seconds.
  /// The remaining seconds at the last checkpoint; 0 means the whole TTL.
  std::int64_t remainingTtl = 0;
  /// The attached keys, sorted so that all members delete them in the same order.
  std::set<std::string> keys = {};
};

/// The replicated state, which is the same on all members after the same entry.
struct State {
  mvcc::Store kv = {};
  std::map<std::int64_t, Lease> leases = {};  ///< The leases by ID.
  std::set<pb::AlarmMember> alarms = {};
  raftpb::Index consistentIndex = 0;  ///< The index of the last applied entry.
  raftpb::Term term = 0;              ///< The term of the last applied entry.
#if STAGE >= AUTH

  /// The users and roles. An entry that changes them replaces the pointer, which is never
  /// null.
  std::shared_ptr<const auth::Store> auth = std::make_shared<const auth::Store>();
#endif
#if STAGE >= JOIN_ETCD

  /// The cluster version, such as "3.4.0", or "" if the log has none: see
  /// apply/etcd34.hpp.
  std::string clusterVersion = {};

  /// Says whether the cluster's etcds apply the next entry by an old rule. It is empty
  /// unless that entry depends on their release: see apply/old_rules.hpp.
  std::optional<bool> etcdsFollowOldRule = {};
#endif

  /// Returns whether any member has raised `alarm`.
  bool has(pb::AlarmType alarm) const;
};

}  // namespace apply
