// Rounds: the leader's procedure for renewing and revoking leases.
//
// A round handles one batch of requests. Each function returns the action that the caller
// must perform next, and the caller reports the result by calling the next function:
//
//   begin ──Confirm──> afterConfirm ──Propose──> afterPropose ──> Answer or Reject
//                                                  ^      │
//                                                  └──────┘ Propose or ProposeAgain
//
// A round skips the steps that it does not need. It enforces the three rules that
// lease/lessor.hpp lists, so that no lease expires earlier than a keep-alive response has
// promised (INV-LEASE-1).
//
// The class has no thread and no clock. etcdserver::Primary drives it in the server, and
// sim/cluster_leases.cpp drives it in the simulator.
//
// etcd: LeaseRenew in server/etcdserver/v3_server.go, revokeExpiredLeases in server.go.
// Tested by lease/rounds_test.cpp.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "lease/backlog.hpp"
#include "lease/lessor.hpp"

namespace lease {

/// The grace period. A leader may answer keep-alives for this long after it asked a
/// majority to confirm its leadership, because every leader delays revocations by the
/// same time. All members of a cluster must therefore use the same value.
inline constexpr Millis kGrace = 100;

/// The requests that one round handles.
struct Batch {
  std::vector<Id> keepAlives = {};
  bool hasReads = false;  ///< The batch contains a query, such as for a remaining TTL.
  Millis cutoff = 0;      ///< No request that arrived before this time is still queued.
};

/// The state of the member at the time of one call. The caller must keep `lessor` and
/// `leases` from changing during the call.
struct MemberView {
  Lessor& lessor;
  const Leases& leases;
  raftpb::Term leaderTerm = 0;  ///< The term in which the member leads, or 0.
  Millis now = 0;
  bool isCorrupt = false;  ///< The CORRUPT alarm is active.
  /// The member's log. May be null if all entries are applied.
  const raft::Storage* log = nullptr;
  raftpb::Index applied =
      0;  ///< `leases` reflects at least the entries up to this index.
};

/// What the caller of Rounds must do next.
enum class Action : std::uint8_t {
  Confirm,       ///< Confirm the leadership (see needsRead), then call afterConfirm().
  Propose,       ///< Propose requests() under a new ID, then call afterPropose().
  ProposeAgain,  ///< Like Propose, but reuse the ID of the previous proposal.
  Answer,        ///< Answer the batch from the lessor. The round is over.
  Reject,        ///< Tell the batch's senders to retry. The round is over.
};

/// Makes the decisions of one member's rounds. Only one thread may use it.
class Rounds {
 public:
  /// A new leader extends every lease by `electionTimeout`, because no client could renew
  /// its lease while the cluster had no leader. Safety does not depend on the extension.
  explicit Rounds(Millis electionTimeout) : electionTimeout_(electionTimeout) {}

  /// Starts a round. The previous round must be over.
  [[nodiscard]] Action begin(Batch batch, const MemberView& member);

  /// Continues after Action::Confirm. `isConfirmed` is true if the confirmation
  /// succeeded.
  [[nodiscard]] Action afterConfirm(bool isConfirmed, const MemberView& member);

  /// Continues after a proposal. `isApplied` says whether the member applied the last of
  /// requests() before the caller stopped waiting.
  [[nodiscard]] Action afterPropose(bool isApplied, const MemberView& member);

  /// Returns whether Action::Confirm requires a linearizable read. Otherwise a quorum's
  /// response is enough, and the caller need not wait for the state machine.
  bool needsRead() const { return needsRead_; }

  /// Returns the requests to propose, in order.
  const std::vector<pb::Request>& requests() const { return requests_; }

  /// Returns the only term in which requests() may be proposed.
  raftpb::Term term() const { return term_; }

 private:
  enum class Phase : std::uint8_t { Idle, Confirming, Proposing };

  bool hasToRead(const MemberView& member) const;
  bool hasToConfirm(const MemberView& member) const;
  Action decide(const MemberView& member);
  void readBacklog(const MemberView& member);
  void suspendExpiry(Millis now);
  Action next(Action action);

  Millis electionTimeout_;
  Millis confirmedAt_ = 0;     // no later leader had been elected by this time
  std::set<Id> unanswered_;    // leases whose keep-alives were in a rejected round
  Millis suspendedUntil_ = 0;  // no lease is revoked before this time
  Backlog backlog_;

  // The current round.
  Phase phase_ = Phase::Idle;
  raftpb::Term term_ = 0;
  Batch batch_;
  Millis beganAt_ = 0;
  std::vector<pb::Request> requests_;
  bool needsRead_ = false;
};

}  // namespace lease
