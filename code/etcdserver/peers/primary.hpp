// Primary: answers the requests that only the leader can answer, on behalf of any member.
//
//   ask ──this member leads─────────────────> queue ──> lease::Rounds
//       └─another member leads──> its peer port ─┘
//
// One thread runs a round whenever a request is queued, and otherwise every 100 ms.
// lease::Rounds makes the decisions; this class supplies the clock, the linearizable
// reads and the proposals.
//
// etcd: LeaseRenew in server/etcdserver/v3_server.go, server/lease/leasehttp. Tested by
// etcdserver/services/leases_test.cpp.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "etcdserver/rpc/service.hpp"
#include "etcdserverpb/lease_calls.hpp"
#include "lease/rounds.hpp"
#include "server/driver/request_ids.hpp"

namespace etcdserver {

/// The requests that a member sends to the leader in one message.
struct Questions {
  std::vector<pb::LeaseKeepAliveRequest> keepAlives = {};
  std::optional<pb::LeaseTimeToLiveRequest> timeToLive = {};
  raft::NodeId learner = raft::kNone;  ///< Asks whether this learner has caught up.
#if STAGE >= JOIN_ETCD
  bool clearsCheckpoints = false;  ///< Asks the leader to clear all lease checkpoints.
#endif

  static void fields(auto& m, auto field) {
    field(1, "keepAlives", m.keepAlives);
    field(2, "timeToLive", m.timeToLive);
    field(3, "learner", m.learner);
#if STAGE >= JOIN_ETCD
    field(4, "clearsCheckpoints", m.clearsCheckpoints);
#endif
  }
};

/// The leader's responses to Questions, in the same order and with empty headers.
struct Answers {
  std::vector<pb::LeaseKeepAliveResponse> keepAlives = {};
  pb::LeaseTimeToLiveResponse timeToLive = {};
  bool isLearnerReady = false;

  static void fields(auto& m, auto field) {
    field(1, "keepAlives", m.keepAlives);
    field(2, "timeToLive", m.timeToLive);
    field(3, "isLearnerReady", m.isLearnerReady);
  }
};

#if STAGE >= JOIN_ETCD
/// An etcd's responses to Questions::keepAlives, in the same order. An element is empty
/// until its response has arrived.
using Renewals = std::vector<std::optional<pb::LeaseKeepAliveResponse>>;

#endif
/// Runs the leader's lease rounds and forwards requests to the leader. Any thread may
/// call it.
class Primary {
 public:
  /// Returns the time for lease expiry. It must never decrease.
  using Clock = std::function<lease::Millis()>;

  /// Returns the time of csp::Clock, which is the default Clock.
  static lease::Millis steadyMillis();

  /// Registers a handler with `peers`. That server must not be listening yet, and must
  /// stop listening before this object is destroyed.
  Primary(Service service, httplib::Server& peers, Clock clock = steadyMillis);
  ~Primary();  ///< The member must have stopped before the destructor runs.

  /// Registers the handler with a further server for peers, under the same conditions.
  void handle(httplib::Server& peers);

  /// Sends `questions` to the leader and waits for the answers. The requests are
  /// idempotent, so it retries with the current leader until `ctx` ends.
  Result<Answers> ask(const csp::Context& ctx, const Questions& questions);

  /// Returns the number of keep-alives that this member has granted as the leader.
  std::uint64_t renewals() const { return renewals_; }
  /// Returns the number of expired leases that this member has revoked as the leader.
  std::uint64_t expiries() const { return expiries_; }

 private:
  struct Queued {
    Questions questions;
    csp::Channel<Answers> reply;  // closed if the sender must retry
  };

  bool leads() const { return service_.server.lead() == service_.server.peer().id; }
  std::optional<Answers> askLocally(const csp::Context& ctx, const Questions& questions);
  std::optional<Answers> forward(raft::NodeId lead, const Questions& questions) const;
  void run();
  bool round(const lease::Batch& batch);
  lease::Action confirm();
  lease::Action propose(std::uint64_t id);
  raft::Term leaderTerm() const { return leads() ? service_.server.term() : 0; }
  lease::Action withView(raft::Term term,
                         const std::function<lease::Action(lease::MemberView)>& step);
  Answers answersTo(const Questions& questions);
  void countExpiries(bool isApplied);
#if STAGE >= JOIN_ETCD
  std::optional<Answers> forwardToEtcd(const csp::Context& ctx, raft::NodeId lead,
                                       const Questions& questions,
                                       Renewals& renewed) const;
  lease::Lessor::Policy policy() const;
#endif

  const Service service_;
  const Clock clock_;
  const csp::Channel<Queued> queue_ = csp::Channel<Queued>::make(256, "primary");
  // Only thread_ uses ids_ and rounds_. The flipped bit keeps these IDs apart from the
  // IDs of client requests, which start with the member's own ID.
  server::RequestIds ids_{service_.server.peer().id ^ 0x8000U};
  lease::Rounds rounds_{service_.electionTimeout().count()};
  csp::Atomic<std::uint64_t> renewals_ = 0;
  csp::Atomic<std::uint64_t> expiries_ = 0;
  std::set<std::int64_t> revoking_;  // leases whose revocation is not yet counted
#if STAGE >= JOIN_ETCD
  csp::Atomic<lease::Millis> noCheckpointsUntil_ = 0;
#endif
  csp::Thread thread_;
};

}  // namespace etcdserver
