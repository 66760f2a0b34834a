// Leases in a simulated cluster. A leader makes the rounds of etcdserver::Primary, step
// by step, so that anything may happen in between.
//
//   LE   a lease is there for as long as any keep-alive was promised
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
using Step = LessorsRound::Step;

constexpr lease::Millis kAnEvent = 3000;  // so long it takes: checkpoints come, too
constexpr lease::Millis kGrace = 100 * kAnEvent;  // long enough for an election
constexpr unsigned kMostTicks = 10;               // that a step waits for the others

lease::Millis millisAt(std::uint64_t event) {
  return kAnEvent * static_cast<lease::Millis>(event);
}

}  // namespace

void Cluster::serveEtcdsClients(NodeId id) {
  makeRound(id);
  judgeLeases(id);
#if STAGE >= WATCH
  follow(id);
#endif
}

void Cluster::makeRound(NodeId id) {
  LessorsRound& round = node(id).process->memory().store.round;
  const bool isLate = ++round.ticks > kMostTicks;
  const bool isOver = raw(id).term() != round.term;
  if (round.step == Step::Decided) {  // whether it still leads, it need not know
    if (isOver) sights_.saw(Sight::RoundOfOldTerm);
    round.isApplied = proposeInTerm(id, round.term, round.requests);
    round.step = Step::Proposed;
    round.ticks = 0;
  } else if (isOver || (round.step == Step::Asked && isLate)) {
    round.step = Step::None;
  } else if (round.step == Step::Proposed && isLate) {
    round.step = Step::Decided;
  }
  if (round.step == Step::None && leads(id)) beginRound(id);
}

// What it has waited for comes with a Ready.
void Cluster::goOnWithRound(NodeId id) {
  if (!isUp(id)) return;
  Store& store = node(id).process->memory().store;
  const LessorsRound& round = store.round;
  if (round.step == Step::Proposed && round.isApplied()) return endRound(id);
  if (round.step != Step::Confirmed || raw(id).term() != round.term) return;
  store.confirmed = {round.term, round.began};
  decideRound(id);
}

// Each lease has times in which its client renews it, and times in which it doesn't.
void Cluster::beginRound(NodeId id) {
  Memory& memory = node(id).process->memory();
  LessorsRound& round = memory.store.round;
  round = {.step = Step::Asked, .term = raw(id).term(), .began = millisAt(now_)};
  const std::size_t leases = memory.store.etcds()->read([&](const apply::State& state) {
    for (const auto& [lease, its] : state.leases) {
      const bool isAwake = (static_cast<lease::Id>(now_) / 150 + lease) % 3 == 0;
      if (isAwake) round.gathered.keepAlives.push_back(lease);
    }
    return state.leases.size();
  });
  if (leases < 4) {
    const auto lease = static_cast<lease::Id>(now_);
    proposeInTerm(id, round.term,
                  {pb::LeaseGrantRequest{30 + lease % 5 * 120, lease},
                   pb::PutRequest{.key = base::text("lease", lease), .lease = lease}});
  }
  const auto [term, then] = memory.store.confirmed;
  if (term == round.term && round.began < then + kGrace) {
    sights_.saw(Sight::RoundInGrace);
    return decideRound(id);
  }
  memory.reads.add([&round, began = round.began] {
    if (round.step == Step::Asked && round.began == began) round.step = Step::Confirmed;
  });
  askRaft(id, memory.reads.ask());
}

// A new leader adds nothing here: the promise does not depend on that.
void Cluster::decideRound(NodeId id) {
  Store& store = node(id).process->memory().store;
  LessorsRound& round = store.round;
  round.gathered.began = round.began - kGrace;
  round.gathered.now = millisAt(now_);
  round.requests = store.etcds()->withLessor([&](lease::Lessor& lessor, auto& leases) {
    if (lessor.term() != round.term)
      lessor.promote(leases, round.term, round.gathered.now);
    return lessor.decide(leases, round.gathered);
  });
  round.step = Step::Decided;
  if (round.requests.empty()) endRound(id);
}

// One by one, as a conversation says it.
std::function<bool()> Cluster::proposeInTerm(NodeId id, Term term,
                                             const std::vector<pb::Request>& requests) {
  for (const pb::Request& request : requests) {
    ++proposals_;
    if (leads(id) && term == raw(id).term()) say("propose ", id, " p", proposals_);
    const raftpb::Message m{.type = raftpb::MessageType::MsgProp,
                            .from = id,
                            .term = term,
                            .entries = lease::entriesOf({request}, proposals_)};
    if (raft::proposeInTerm(*node(id).raw, m)) return [] { return false; };
  }
  return node(id).process->memory().store.waitFor(proposals_);
}

void Cluster::endRound(NodeId id) {
  Memory& memory = node(id).process->memory();
  const LessorsRound round = std::exchange(memory.store.round, {});
  for (const pb::Request& each : round.requests) {
    const bool isEnd = std::holds_alternative<pb::LeaseRevokeRequest>(each);
    sights_.saw(isEnd ? Sight::LeaseRanOut : Sight::LeaseCheckpointed);
  }
  memory.store.etcds()->read([&](const apply::State& state) {
    for (const lease::Id lease : round.gathered.keepAlives) {
      if (!state.leases.contains(lease)) continue;
      sights_.saw(Sight::LeaseRenewed);
      const auto until = round.began + 1000 * state.leases.at(lease).ttl;
      Promise& promise = promises_[lease];
      promise = {std::max(promise.until, until), memory.member->applied()};
    }
  });
}

void Cluster::judgeLeases(NodeId id) {
  Memory& memory = node(id).process->memory();
  std::erase_if(promises_,
                [&](auto& each) { return each.second.until < millisAt(now_); });
  memory.store.etcds()->read([&](const apply::State& state) {
    for (const auto& [lease, promise] : promises_) {
      if (memory.member->applied() < promise.from || state.leases.contains(lease))
        continue;
      judge_.complain(base::text("LE: lease ", lease, " has ended early at node ", id));
    }
  });
}

}  // namespace sim
