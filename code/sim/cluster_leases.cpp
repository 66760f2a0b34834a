// Leases in a simulated cluster. Each member runs the server's lease::Rounds. The
// simulator performs the requested actions one event at a time, so that faults can occur
// between them.
//
//   LE   a lease exists for as long as any keep-alive response has promised
//
// Tested by sim/process_test.cpp.
#include <algorithm>
#include <utility>
#include <variant>

#include "base/text.hpp"
#include "raft/propose_in_term.hpp"
#include "sim/cluster.hpp"

namespace sim {
namespace {

namespace pb = etcdserverpb;
using lease::Action;
using Step = LessorsRound::Step;

constexpr unsigned kMaxWaitTicks = 10;  // for a confirmation or a proposal

// The clock alternates between two speeds. At 3 s per event, leases expire and get
// checkpoints. At 1 ms per event, several rounds fall within one grace period.
lease::Millis millisAt(std::uint64_t event) {
  constexpr std::uint64_t kPhase = 400;  // events
  const std::uint64_t fast =
      event / (2 * kPhase) * kPhase + std::min(event % (2 * kPhase), kPhase);
  return static_cast<lease::Millis>(3000 * fast + (event - fast));
}

// Calls `step` with a member's view at the time of `event`.
template <class Call>
Action withView(Process& process, const raft::RawNode& node, std::uint64_t event,
                Call step) {
  const Term term = node.lead() == node.id() ? node.term() : 0;
  Memory& memory = process.memory();
  return memory.store.etcds()->withLeaseTtls([&](lease::Lessor& lessor, auto& leases) {
    return step(lease::MemberView{lessor, leases, term, millisAt(event), false,
                                  &memory.driver->log(), memory.applied()});
  });
}

// A scenario file cannot reproduce a read at the first leader before this is true,
// because its nodes start in term 0, whereas members start in term 1.
bool hasCommittedInItsTerm(const raft::RawNode& node) {
  const auto term = node.raftLog().term(node.raftLog().committed());
  return term && *term == node.term();
}

// Returns whether a leader that takes over at `elected` revokes the lease at `then`.
bool successorRevokes(lease::Id id, const apply::Lease& lease, lease::Millis elected,
                      lease::Millis then) {
  const lease::Leases leases{{id, lease}};
  lease::Lessor lessor;
  lease::Rounds rounds(0);
  lease::MemberView view{lessor, leases, 1, elected};
  Action action = rounds.begin({.cutoff = elected}, view);
  if (action == Action::Confirm) action = rounds.afterConfirm(true, view);
  if (action != Action::Answer) return true;
  view.now = then;
  return rounds.begin({.cutoff = then}, view) == Action::Propose &&
         std::holds_alternative<pb::LeaseRevokeRequest>(rounds.requests().front());
}

}  // namespace

void Cluster::serveEtcdsClients(NodeId id) {
  makeRound(id);
  judgeLeases(id);
#if STAGE >= WATCH
  follow(id);
#endif
}

// Submits a pending proposal, reports a timeout, or begins a round.
void Cluster::makeRound(NodeId id) {
  Store& store = node(id).process->memory().store;
  LessorsRound& round = store.round;
  const bool isTermOver = raw(id).term() != round.term;
  const bool givesUp = ++round.ticks > kMaxWaitTicks || isTermOver;
  if (round.step == Step::Decided) {
    if (isTermOver) sights_.saw(Sight::RoundOfOldTerm);
    if (round.requestId == 0) round.requestId = ++proposals_;
    round.isApplied =
        proposeInTerm(id, store.rounds.term(), store.rounds.requests(), round.requestId);
    round.step = Step::Proposed;
    round.ticks = 0;
  } else if (round.step != Step::None && givesUp) {
    performAction(id, withView(*node(id).process, raw(id), now_, [&](auto member) {
                    return round.step == Step::Proposed
                               ? store.rounds.afterPropose(false, member)
                               : store.rounds.afterConfirm(false, member);
                  }));
  }
  if (round.step == Step::None) beginRound(id);
}

// Runs after each Ready, which may have completed the round's read or proposal.
void Cluster::goOnWithRound(NodeId id) {
  if (!isUp(id) || node(id).process->memory().store.etcds() == nullptr) return;
  Store& store = node(id).process->memory().store;
  const LessorsRound& round = store.round;
  if (round.step == Step::Confirmed) {
    if (raw(id).term() == round.term) store.confirmed = {round.term, round.began};
    performAction(id, withView(*node(id).process, raw(id), now_, [&](auto member) {
                    return store.rounds.afterConfirm(true, member);
                  }));
  } else if (round.step == Step::Proposed && round.isApplied()) {
    performAction(id, withView(*node(id).process, raw(id), now_, [&](auto member) {
                    return store.rounds.afterPropose(true, member);
                  }));
  } else if (now_ % 3 == 0 && (round.step == Step::None || round.step == Step::Decided) &&
             hasCommittedInItsTerm(raw(id))) {
    makeRound(id);  // ticks alone would give a run only a few rounds
  }
}

// Each lease has periods in which its client renews it and periods in which it does not.
// Some batches also contain a read: a query, or a keep-alive for an unknown lease.
void Cluster::beginRound(NodeId id) {
  Store& store = node(id).process->memory().store;
  LessorsRound& round = store.round;
  round = {.term = raw(id).term(), .began = millisAt(now_)};
  std::vector<lease::Id>& keepAlives = round.gathered.keepAlives;
  const std::size_t leases = store.etcds()->read([&](const apply::State& state) {
    for (const auto& [lease, its] : state.leases) {
      const bool isAwake = (static_cast<lease::Id>(now_) / 150 + lease) % 3 == 0;
      if (isAwake) keepAlives.push_back(lease);
    }
    return state.leases.size();
  });
  if (leases < 4 && leads(id)) {
    const auto lease = static_cast<lease::Id>(now_);
    proposeInTerm(id, round.term,
                  {pb::LeaseGrantRequest{30 + lease % 5 * 120, lease},
                   pb::PutRequest{.key = base::text("lease", lease), .lease = lease}},
                  0);
  }
  const bool hasQuery = now_ % 8 == 0, hasUnknown = now_ % 8 == 1;
  if (hasUnknown) keepAlives.push_back(-1);
  round.hasReads = hasQuery || hasUnknown;
  const Action action = withView(*node(id).process, raw(id), now_, [&](auto member) {
    return store.rounds.begin({keepAlives, hasQuery, round.began}, member);
  });
  const bool isUnconfirmed = action == Action::Answer || action == Action::Propose;
  if (isUnconfirmed && !keepAlives.empty()) sights_.saw(Sight::RoundInGrace);
  performAction(id, action);
}

// A proposal waits for the next tick, so the member can lose its leadership in between.
void Cluster::performAction(NodeId id, Action action) {
  Memory& memory = node(id).process->memory();
  LessorsRound& round = memory.store.round;
  switch (action) {
    case Action::Confirm: {
      round.step = Step::Asked;
      const auto confirmed = [&round, began = round.began] {
        if (round.step == Step::Asked && round.began == began)
          round.step = Step::Confirmed;
      };
      const bool needsRead = memory.store.rounds.needsRead();
      if (!needsRead && memory.driver->tryConfirmLeadership(confirmed)) return;
      return read(id, confirmed);
    }
    case Action::Propose:
      if (round.requests.empty()) round.requests = memory.store.rounds.requests();
      round.requestId = 0;
      [[fallthrough]];
    case Action::ProposeAgain:
      round.step = Step::Decided;
      return;
    case Action::Answer:
      return endRound(id);
    case Action::Reject:
      round = {};
  }
}

// Proposes the entries one at a time, because a scenario file has no directive for more.
std::function<bool()> Cluster::proposeInTerm(NodeId id, Term term,
                                             const std::vector<pb::Request>& requests,
                                             std::uint64_t requestId) {
  for (const raftpb::Entry& entry : lease::entriesOf(requests, requestId)) {
    ++proposals_;
    if (leads(id) && term == raw(id).term()) say("propose ", id, " p", proposals_);
    raftpb::Message m{.type = raftpb::MessageType::MsgProp,
                      .from = id,
                      .term = term,
                      .entries = {entry}};
#if STAGE >= AUTH
    m.entries = {withUserIfPut(entry)};
#endif
    if (raft::proposeInTerm(*node(id).raw, m)) return [] { return false; };
  }
  if (requestId == 0) return {};
  return node(id).process->memory().store.waitFor(requestId);
}

// Records what the responses promise. A successor can be elected as soon as a majority
// has confirmed this leader. Random faults rarely produce that timing, so each response
// is also tested against such a successor.
void Cluster::endRound(NodeId id) {
  Memory& memory = node(id).process->memory();
  const LessorsRound round = std::exchange(memory.store.round, {});
  const Index applied = memory.applied();
  const lease::Millis confirmedAt = memory.store.confirmed.second;
  if (round.hasReads &&
      (confirmedAt != round.began || !memory.store.rounds.needsRead())) {
    judge_.complain(base::text("RD: node ", id, " answers a read of leases unconfirmed"));
  }
  for (const pb::Request& each : round.requests) {
    const bool isEnd = std::holds_alternative<pb::LeaseRevokeRequest>(each);
    sights_.saw(isEnd ? Sight::LeaseRanOut : Sight::LeaseCheckpointed);
  }
  memory.store.etcds()->read([&](const apply::State& state) {
    for (const lease::Id lease : round.gathered.keepAlives) {
      if (!state.leases.contains(lease)) continue;
      sights_.saw(Sight::LeaseRenewed);
      const apply::Lease& renewed = state.leases.at(lease);
      const lease::Millis until = round.began + 1000 * renewed.ttl;
      Promise& promise = promises_[lease];
      promise = {std::max(promise.until, until), applied};
      if (!successorRevokes(lease, renewed, confirmedAt, until)) continue;
      judge_.complain(
          base::text("LE: a successor of node ", id, " can end lease ", lease, " early"));
    }
  });
}

void Cluster::judgeLeases(NodeId id) {
  Memory& memory = node(id).process->memory();
  std::erase_if(promises_,
                [&](auto& each) { return each.second.until < millisAt(now_); });
  memory.store.etcds()->read([&](const apply::State& state) {
    for (const auto& [lease, promise] : promises_) {
      if (memory.applied() < promise.from || state.leases.contains(lease)) continue;
      judge_.complain(base::text("LE: lease ", lease, " has ended early at node ", id));
    }
  });
}

}  // namespace sim
