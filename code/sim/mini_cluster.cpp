// Tested by sim/mini_test.cpp.
#include "sim/mini_cluster.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.hpp"

namespace sim::mini {
namespace {

constexpr int kMaxRecoveryTicks = 100;
constexpr int kMaxPassesPerTick = 12;

}  // namespace

MiniCluster::MiniCluster(Bug bug) : bug_(bug), witnesses_(kNodes) {
  for (NodeId id = 1; id <= kNodes; ++id) {
    node(id).durable.setConfState({.voters = {1, 2, 3}});
    node(id).written = std::make_shared<raft::MemoryStorage>(node(id).durable);
    witnesses_[id - 1] = {.id = id, .disk = node(id).written.get()};
    start(id);
  }
}

void MiniCluster::start(NodeId id) {
  raft::Config config;
  config.id = id;
  config.electionTick = 5;
  config.heartbeatTick = 1;
  config.storage = node(id).written;
  Witness& witness = witnesses_[id - 1];
  witness.raw = &node(id).raw.emplace(config);
  witness.voters = witness.raw->members().voters;
  judge_.restarted(witness);
}

bool MiniCluster::execute(const Op& op) {
  if (op.node == 0 || op.node > kNodes || !executeUnchecked(op)) return false;
  judge_.changed(witnesses_, op.node);
  return true;
}

bool MiniCluster::executeUnchecked(const Op& op) {
  Node& own = node(op.node);
  const bool isUp = own.raw.has_value();
  if (op.what == What::Restart && !isUp) {
    start(op.node);
    return true;
  }
  if (!isUp) return false;
  switch (op.what) {
    case What::Tick:
      own.raw->tick();
      return true;
    case What::Campaign:
      return !own.raw->campaign();
    case What::Propose:
      if (own.raw->lead() != op.node) return false;
      return !own.raw->propose(base::text("p", proposals_++));
    case What::Ready:
      if (!own.raw->hasReady()) return false;
      processReady(op.node, false);
      return true;
    case What::Deliver:
    case What::Lose: {
      if (op.number >= own.inbox.size()) return false;
      const auto at = own.inbox.begin() + static_cast<std::ptrdiff_t>(op.number);
      raftpb::Message m = std::move(*at);
      own.inbox.erase(at);
      if (op.what == What::Deliver) receive(op.node, std::move(m));
      return true;
    }
    case What::Crash:
      if (own.raw->hasReady()) processReady(op.node, true);
      own.raw.reset();
      *own.written = own.durable;
      witnesses_[op.node - 1].raw = nullptr;
      judge_.wrote(witnesses_[op.node - 1], 0);
      return true;
    default:
      return false;
  }
}

void MiniCluster::processReady(NodeId id, bool losesPower) {
  Node& own = node(id);
  const Witness& witness = witnesses_[id - 1];
  const raft::Ready rd = own.raw->ready();

  if (rd.hardState) own.written->setHardState(*rd.hardState);
  if (!rd.entries.empty()) {
    own.written->append(rd.entries);
    judge_.wrote(witness, rd.entries.front().index);
  }
  if (bug_ == Bug::SendsBeforeFsync) send(rd.messages);
  if (losesPower) return;

  const bool syncs = bug_ == Bug::SkipsFsyncOfVotes ? !rd.entries.empty() : rd.mustSync;
  if (syncs) own.durable = *own.written;
  if (bug_ != Bug::SendsBeforeFsync) send(rd.messages);

  const auto& toApply =
      bug_ == Bug::AppliesUncommitted ? rd.entries : rd.committedEntries;
  for (const raftpb::Entry& entry : toApply) judge_.applied(witness, entry);
  own.raw->advance(rd);
}

void MiniCluster::send(const std::vector<raftpb::Message>& messages) {
  for (const raftpb::Message& m : messages) {
    if (bug_ == Bug::DropsRejections && m.reject) continue;
    judge_.sent(m);
    node(m.to).inbox.push_back(m);
  }
}

// A heartbeat's commit index never exceeds what its recipient has acknowledged. The core
// would abort the process if it received such a heartbeat after losing those entries.
void MiniCluster::receive(NodeId id, raftpb::Message m) {
  raft::RawNode& raw = *node(id).raw;
  const bool isHeartbeat = m.type == raftpb::MessageType::MsgHeartbeat;
  if (isHeartbeat && m.term >= raw.term() && m.commit > raw.raftLog().lastIndex()) {
    judge_.complain(base::text("DK: node ", id, " has lost an acknowledged entry"));
    return;
  }
  std::ignore = raw.step(std::move(m));  // Raft tolerates the loss of any message
}

// Processes Readies and delivers messages in order, until there are none or the nodes
// have had enough passes for one tick.
void MiniCluster::settle() {
  bool isBusy = true;
  for (int pass = 0; isBusy && pass < kMaxPassesPerTick; ++pass) {
    isBusy = false;
    for (NodeId id = 1; id <= kNodes; ++id) {
      while (violation().empty() && execute({What::Deliver, id})) isBusy = true;
      if (violation().empty() && execute({What::Ready, id})) isBusy = true;
    }
  }
}

void MiniCluster::checkLiveness() {
  for (NodeId id = 1; id <= kNodes; ++id) execute({What::Restart, id});
  const Index before = judge_.committed();
  const auto hasNewEntry = [before](const Node& each) {
    return each.raw->status().hardState.commit > before;
  };
  for (int tick = 0; tick < kMaxRecoveryTicks && violation().empty(); ++tick) {
    for (NodeId id = 1; id <= kNodes; ++id) {
      execute({What::Tick, id});
      if (judge_.committed() == before) execute({What::Propose, id});
    }
    settle();
    if (std::ranges::all_of(nodes_, hasNewEntry)) return;
  }
  judge_.complain("LI: without faults, some node commits no new entry");
}

std::string MiniCluster::describe(const Op& op) const {
  using base::text;
  switch (op.what) {
    case What::Tick:
      return text(op.node, " ticks");
    case What::Campaign:
      return text(op.node, " campaigns");
    case What::Propose:
      return text(op.node, " proposes");
    case What::Ready:
      return text(op.node, " processes a Ready");
    case What::Crash:
      return text(op.node, " loses power");
    case What::Restart:
      return text(op.node, " restarts");
    default:
      break;
  }
  const raftpb::Message& m = nodes_.at(op.node - 1).inbox.at(op.number);
  return text(op.what == What::Lose ? "lost: " : "", name(m.type), " from ", m.from,
              " to ", m.to);
}

}  // namespace sim::mini
