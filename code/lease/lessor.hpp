// Lessor: the lease manager, which tracks the expiry time of each lease on the leader.
//
// The log determines which leases exist, but not when a lease expires: members apply an
// entry at different times, and a restarted member applies the entry again. Only the
// leader therefore tracks expiry times, in memory, and proposes its decisions as entries.
//
// The lessor works in rounds, and lease/rounds.hpp enforces three rules:
//
//   1. Before a round that promotes the lessor or has keep-alives, a majority confirms
//      the leadership, so any later leader starts its timers later. A confirmation stays
//      valid for the short grace period, by which every leader delays revocations.
//   2. A round's decisions are proposed in the lessor's term, or not at all.
//   3. Keep-alives are answered, and the next round begins, only after those decisions
//      are applied. No lease is therefore renewed while its revocation is in flight.
//
// The lessor never reads a clock. etcd: server/lease/lessor.go. Tested by
// lease/lessor_test.cpp and lease/terms_test.cpp, and run by the simulator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "apply/state.hpp"
#include "etcdserverpb/lease_calls.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace lease {

namespace pb = etcdserverpb;
using Id = std::int64_t;      ///< The ID of a lease.
using Millis = std::int64_t;  ///< A time in milliseconds on a monotonic clock.
using Leases = std::map<Id, apply::Lease>;  ///< The replicated leases, by ID.

/// Five minutes between checkpoints. Unlike in etcd, all leases share one schedule.
inline constexpr Millis kCheckpointInterval = 300'000;
/// The maximum number of leases that one round revokes.
inline constexpr std::size_t kMostRevoked = 1000;

/// The input of one round: the keep-alives collected since the previous round.
struct Round {
  std::vector<Id> keepAlives = {};
  /// The time up to which all keep-alives are included, minus the grace period. Only
  /// leases that expired before this time are revoked.
  Millis began = 0;
  Millis now = began;  ///< The time at which the round is decided.
};

/// Tracks when leases expire. Each member has a lessor, but only the leader's is active.
class Lessor {
 public:
#if STAGE >= JOIN_ETCD
  /// The rules that differ in a cluster in which an etcd may lead.
  struct Policy {
    /// By default, etcd never clears a checkpoint, and renews the lease by only the
    /// checkpoint's seconds, so that the lease ends early. If this is false, rounds clear
    /// all checkpoints.
    bool writesCheckpoints = true;

    /// The minimum TTL in seconds. etcd logs the TTL that a client has requested, and
    /// raises it to this minimum when it applies the entry.
    std::int64_t minTtl = 0;
  };

  /// Sets the policy for the following calls, until demote() is called.
  void setPolicy(const Policy& policy) { policy_ = policy; }

#endif
  /// Activates the lessor for `term`. A new leader cannot know when the last keep-alives
  /// arrived, so every lease restarts at `from`, with the remaining TTL of its last
  /// checkpoint or else with its whole TTL.
  void promote(const Leases& leases, raftpb::Term term, Millis from);

  /// Deactivates the lessor and discards all expiry times.
  void demote() { *this = Lessor(); }
  /// Returns the term in which the lessor was promoted, or 0.
  raftpb::Term term() const { return term_; }

  /// Notifies the lessor of an applied request. The TTL of a newly granted lease starts
  /// in the next round.
  void note(const pb::Request& request);

  /// Renews the round's leases, and returns the revocations and checkpoints to propose.
  std::vector<pb::Request> decide(const Leases& leases, const Round& round);

  /// Returns the response to a TTL query. Call it after a round.
  pb::LeaseTimeToLiveResponse timeToLive(const Leases& leases,
                                         const pb::LeaseTimeToLiveRequest& r,
                                         Millis now) const;

 private:
  using Checkpoints = std::vector<pb::LeaseCheckpoint>;

  void follow(const Leases& leases, Millis now);
  void renew(const Leases& leases, Id id, Millis now, Checkpoints& checkpoints);
  void checkpoint(const Leases& leases, Millis now, Checkpoints& checkpoints);
  void endAt(Id id, Millis expiry);
  void forget(Id id);
  void forgetAll();
#if STAGE >= JOIN_ETCD
  std::int64_t ttlOf(const apply::Lease& lease) const;
  void clearCheckpoints(const Leases& leases, Checkpoints& checkpoints);
#endif

  raftpb::Term term_ = 0;
  std::map<Id, Millis> expiries_;
  std::set<std::pair<Millis, Id>> queue_;  // expiries_, sorted by expiry time
  std::set<Id> noted_;
  Millis checkpointed_ = 0;
#if STAGE >= JOIN_ETCD
  Policy policy_;
  bool mayHaveCheckpoints_ = true;
#endif
};

/// Returns one log entry for each request. Only the last entry carries the request ID
/// `id`, for which the caller can wait.
raftpb::Entries entriesOf(const std::vector<pb::Request>& requests, std::uint64_t id);

}  // namespace lease
