// The leader's rounds. Tested by etcdserver/leases_test.cpp.
#include "etcdserver/primary.hpp"

#include <algorithm>
#include <chrono>

#include "csp/select.hpp"

namespace etcdserver {
namespace {

constexpr std::chrono::milliseconds kBetweenRounds{100};
constexpr lease::Millis kGrace = 100;  // see lease/lessor.hpp; the same on all members

lease::Millis millis() {
  const auto since = csp::Clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
}

}  // namespace

Primary::Primary(Service service, httplib::Server& peers)
    : service_(service), thread_([this] { run(); }) {
  handle(peers);
}

Primary::~Primary() {
  thread_.join();
}

void Primary::run() {
  std::vector<Asked> all;
  const auto take = [&](Asked one) {
    all.push_back(std::move(one));
    return true;
  };
  while (csp::select(csp::recv(asked_, take),
                     csp::recv(csp::after(kBetweenRounds), [] { return true; }),
                     csp::recv(service_.server.done(), [] { return false; }))) {
    const lease::Millis began = millis();
    for (auto more = asked_.size(); more > 0; --more) take(*asked_.recv());
    const bool isDone = round(all, began);
    for (const auto& [questions, reply] : std::exchange(all, {})) {
      isDone ? void(reply.send(answersTo(questions))) : reply.close();
    }
  }
}

bool Primary::round(const std::vector<Asked>& all, lease::Millis began) {
  backend::Backend& backend = service_.backend;
  if (term_ != 0 && (!leads() || term_ != service_.server.term())) {
    backend.withLessor([](lease::Lessor& lessor, auto&) { lessor.demote(); });
    term_ = 0;
  }
  if (!leads() || (hasToConfirm(all) && !confirm())) return false;
  const auto isCorrupt = [](auto& state) { return state.has(pb::AlarmType::Corrupt); };
  if (backend.read(isCorrupt)) return false;  // revocations would be refused

  lease::Round round{.began = began - kGrace};
  for (const Asked& each : all) {
    for (const auto& r : each.questions.keepAlives) round.keepAlives.push_back(r.id);
  }
  return commit(backend.withLessor([&](lease::Lessor& lessor, auto& leases) {
    round.now = millis();
    return lessor.decide(leases, round);
  }));
}

// All but a keep-alive is a read. So is "no such lease", on which a client gives up.
bool Primary::hasToConfirm(const std::vector<Asked>& all) const {
  const bool isOld = millis() >= confirmed_ + kGrace;  // now: all of them have been sent
  const auto needsIt = [&](const apply::State& state) {
    const auto isUnknown = [&](const auto& r) { return !state.leases.contains(r.id); };
    return std::ranges::any_of(all, [&](const Asked& each) {
      const auto& [keepAlives, timeToLive, learner] = each.questions;
      return isOld || timeToLive || learner != raft::kNone ||
             std::ranges::any_of(keepAlives, isUnknown);
    });
  };
  return term_ == 0 || service_.backend.read(needsIt);
}

// A read is confirmed by the leader of its term, and applies all of the terms before.
// While nobody led, no client could renew a lease: they get that time on top.
bool Primary::confirm() {
  const lease::Millis asked = millis();
  server::Server& server = service_.server;
  const raft::Status status = server.status();
  const raft::Term term = status.hardState.term;
  if (status.softState.lead != status.id) return false;
  const auto [soon, cancel] = csp::withTimeout({}, service_.electionTimeout());
  const Error error = server.linearizableReadNotify(soon);
  cancel();
  if (error || server.term() != term) return false;
  confirmed_ = asked;
  if (std::exchange(term_, term) == term) return true;
  service_.backend.withLessor([&](lease::Lessor& lessor, auto& leases) {
    lessor.promote(leases, term, millis() + service_.electionTimeout().count());
  });
  return true;
}

// It can't give up while the term lasts: what it has proposed might still be applied. And
// it tries again soon, for keep-alives wait: a leader that hands over drops proposals.
bool Primary::commit(const std::vector<pb::Request>& requests) {
  server::Server& server = service_.server;
  if (requests.empty()) return true;
  const std::uint64_t id = ids_.next();
  const auto applied = service_.backend.applied.add(id);
  bool isApplied = false;
  Error error;
  while (!isApplied && error != base::Errc::Stopped && leads() &&
         server.term() == term_) {
    const auto [ctx, cancel] = csp::withTimeout({}, service_.electionTimeout() / 2);
    error = server.proposeInTerm(ctx, term_, lease::entriesOf(requests, id));
    csp::select(csp::recv(applied, [&] { isApplied = true; }),
                csp::recv(server.termIsOver(), [] {}), csp::recv(ctx.done(), [] {}),
                csp::recv(server.done(), [&] { error = base::Errc::Stopped; }));
    cancel();
  }
  service_.backend.applied.remove(id);
  return isApplied;
}

Answers Primary::answersTo(const Questions& questions) const {
  Answers answers{.isLearnerReady = questions.learner != raft::kNone &&
                                    service_.server.isReadyToPromote(questions.learner)};
  service_.backend.withLessor([&](const lease::Lessor& lessor, auto& leases) {
    const lease::Millis now = millis();
    for (const auto& [id] : questions.keepAlives) {
      const std::int64_t ttl = lessor.timeToLive(leases, {id}, now).grantedTtl;
      answers.keepAlives.push_back({.id = id, .ttl = ttl});
    }
    if (const auto& r = questions.timeToLive) {
      answers.timeToLive = lessor.timeToLive(leases, *r, now);
    }
  });
  return answers;
}

}  // namespace etcdserver
