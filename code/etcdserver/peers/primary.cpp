// Performs the actions that lease::Rounds requests. Tested by
// etcdserver/services/leases_test.cpp.
#include "etcdserver/peers/primary.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "csp/select.hpp"
#include "server/propose.hpp"

namespace etcdserver {
namespace {

constexpr std::chrono::milliseconds kRoundInterval{100};

void addTo(lease::Batch& batch, const Questions& questions) {
  for (const auto& r : questions.keepAlives) batch.keepAlives.push_back(r.id);
  if (questions.timeToLive || questions.learner != raft::kNone) batch.hasReads = true;
}

}  // namespace

lease::Millis Primary::steadyMillis() {
  const auto since = csp::Clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
}

Primary::Primary(Service service, httplib::Server& peers, Clock clock)
    : service_(service), clock_(std::move(clock)), thread_([this] { run(); }) {
  handle(peers);
}

Primary::~Primary() {
  thread_.join();
}

void Primary::run() {
  std::vector<Queued> all;
  const auto collect = [&](Queued one) {
    all.push_back(std::move(one));
    return true;
  };
  while (csp::select(csp::recv(queue_, collect),
                     csp::recv(csp::after(kRoundInterval), [] { return true; }),
                     csp::recv(service_.server.done(), [] { return false; }))) {
    lease::Batch batch{.cutoff = clock_()};
    for (auto more = queue_.size(); more > 0; --more) collect(*queue_.recv());
    for (const Queued& each : all) addTo(batch, each.questions);
    const bool mayAnswer = round(batch);
    revoking_.clear();  // after a failed round, another leader may count these leases
    for (const auto& [questions, reply] : std::exchange(all, {})) {
      if (mayAnswer) reply.send(answersTo(questions));
      reply.close();
    }
  }
}

// Returns whether the batch may be answered.
bool Primary::round(const lease::Batch& batch) {
  using lease::Action;
  Action action =
      withView(leaderTerm(), [&](auto member) { return rounds_.begin(batch, member); });
  if (action == Action::Confirm) action = confirm();
  std::uint64_t id = 0;
  while (action == Action::Propose || action == Action::ProposeAgain) {
    if (action == Action::Propose) id = ids_.next();
    action = propose(id);
  }
  return action == Action::Answer;
}

// Server::term() may lag behind the node. A read that a later leader has served must not
// count as a confirmation, so the term comes from the node itself.
lease::Action Primary::confirm() {
  const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout());
  const Error error = rounds_.needsRead() ? service_.server.linearizableReadNotify(ctx)
                                          : service_.server.confirmLeadership(ctx);
  cancel();
  const raft::Status status = service_.server.status();
  const raft::Term term = status.softState.lead == status.id ? status.hardState.term : 0;
  return withView(term,
                  [&](auto member) { return rounds_.afterConfirm(!error, member); });
}

// The timeout is short because keep-alives are waiting, and a leader silently drops
// proposals during a leadership transfer.
lease::Action Primary::propose(std::uint64_t id) {
  server::Server& server = service_.server;
  const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout() / 2);
  const auto submit = [&, &ctx = ctx] {
    return server.proposeInTerm(ctx, rounds_.term(),
                                lease::entriesOf(rounds_.requests(), id));
  };
  const auto outcome =
      server::submitAndWait(ctx, server, service_.backend.applied, id, submit);
  cancel();
  countExpiries(!outcome.error());
  const raft::Term term = outcome.error() == base::Errc::Stopped ? 0 : leaderTerm();
  return withView(
      term, [&](auto member) { return rounds_.afterPropose(!outcome.error(), member); });
}

// A retry has no revocations, but those of the first attempt may have been applied.
void Primary::countExpiries(bool isApplied) {
  for (const pb::Request& request : rounds_.requests()) {
    const auto* revocation = std::get_if<pb::LeaseRevokeRequest>(&request);
    if (revocation != nullptr) revoking_.insert(revocation->id);
  }
  if (!isApplied) return;
  expiries_ +=
      service_.backend.withLeaseTtls([&](lease::Lessor&, const lease::Leases& leases) {
        const auto isGone = [&](std::int64_t id) { return !leases.contains(id); };
        return static_cast<std::uint64_t>(std::ranges::count_if(revoking_, isGone));
      });
  revoking_.clear();
}

// Calls `step` while the leases cannot change. The applied index is read first, so that
// each revocation is either reflected in the leases or found in the backlog.
lease::Action Primary::withView(
    raft::Term term, const std::function<lease::Action(lease::MemberView)>& step) {
  const raft::Index applied = service_.server.applied();
  const bool isCorrupt = std::ranges::any_of(
      service_.backend.summary().alarms,
      [](const auto& each) { return each.alarm == pb::AlarmType::Corrupt; });
#if STAGE >= JOIN_ETCD
  service_.backend.withLeaseTtls(
      [now = policy()](lease::Lessor& lessor, auto&) { lessor.setPolicy(now); });
#endif
  return service_.backend.withLeaseTtls([&](lease::Lessor& lessor, auto& leases) {
    return step(
        {lessor, leases, term, clock_(), isCorrupt, &service_.server.log(), applied});
  });
}

#if STAGE >= JOIN_ETCD
// Below cluster version 3.6, etcd loads a snapshot's checkpoints at every start, but
// clears them only in memory, so no snapshot may have any. The minimum TTL is etcd's: one
// and a half election timeouts, rounded up to seconds.
lease::Lessor::Policy Primary::policy() const {
  const server::Versions known = service_.server.versions();
  const bool isBefore36 = known.isRecorded() && known.cluster <= server::kEtcd35;
  return {.writesCheckpoints =
              clock_() >= noCheckpointsUntil_ && !known.mayHaveEtcd() && !isBefore36,
          .minTtl = (service_.electionTimeout().count() * 3 / 2 + 999) / 1000};
}

#endif
Answers Primary::answersTo(const Questions& questions) {
  Answers answers{.isLearnerReady = questions.learner != raft::kNone &&
                                    service_.server.isReadyToPromote(questions.learner)};
  const auto fill = [&](const lease::Lessor& lessor, const lease::Leases& leases) {
    const lease::Millis now = clock_();
    for (const auto& [id] : questions.keepAlives) {
      const std::int64_t ttl = lessor.timeToLive(leases, {id}, now).grantedTtl;
      answers.keepAlives.push_back({.id = id, .ttl = ttl});
      if (ttl > 0) renewals_.fetch_add(1, std::memory_order_relaxed);
    }
    if (const auto& r = questions.timeToLive) {
      answers.timeToLive = lessor.timeToLive(leases, *r, now);
    }
  };
  if (questions.timeToLive && questions.timeToLive->keys) {
    service_.backend.withLessor(fill);
  } else {
    service_.backend.withLeaseTtls(fill);
  }
  return answers;
}

}  // namespace etcdserver
