// Executes Ops. Tested by sim/sim_test.cpp.
#include "sim/cluster.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.hpp"

namespace sim {

using base::text;
using raft::StateType;

namespace {

constexpr Index kBegin = 10;    // the index of the initial snapshot
constexpr int kPatience = 400;  // rounds within which a healthy cluster must recover

std::string options(const Shape& shape) {
  std::string out;
  if (shape.inflight > 0) out += text(" inflight=", shape.inflight + 0U);
  if (shape.maxSizePerMsg != raft::kNoLimit) {
    out += text(" max-size-per-msg=", shape.maxSizePerMsg);
  }
  const auto limit = [&out](std::string_view name, std::uint64_t bytes) {
    if (bytes > 0) out += text(" ", name, "=", bytes);
  };
  limit("max-committed-size-per-ready", shape.maxCommittedSizePerReady);
  limit("max-uncommitted-size", shape.maxUncommittedEntriesSize);
  limit("inflight-bytes", shape.maxInflightBytes);
  if (shape.preVote) out += " prevote=true";
  if (shape.checkQuorum) out += " checkquorum=true";
  if (shape.stepDownOnRemoval) out += " step-down-on-removal=true";
  if (shape.async) out += " async-storage-writes=true";
  return out;
}

raft::Config configOf(const Shape& shape) {
  raft::Config config;
  config.electionTick = 3;
  config.heartbeatTick = 1;
  config.maxInflightMsgs = shape.inflight > 0 ? shape.inflight : 0x7fffffff;
  config.maxSizePerMsg = shape.maxSizePerMsg;
  config.maxCommittedSizePerReady = shape.maxCommittedSizePerReady;
  config.maxUncommittedEntriesSize = shape.maxUncommittedEntriesSize;
  config.maxInflightBytes = shape.maxInflightBytes;
  config.preVote = shape.preVote;
  config.checkQuorum = shape.checkQuorum;
  config.stepDownOnRemoval = shape.stepDownOnRemoval;
  config.asyncStorageWrites = shape.async;
  return config;
}

}  // namespace

Scribe::Scribe(const Shape& shape, Paper paper) : paper_(std::move(paper)) {
  std::string voters;
  for (unsigned id = 1; id <= shape.voters; ++id) {
    voters += text(voters.empty() ? "" : ",", id);
  }
  say("log-level none");
  say(text("add-nodes ", shape.voters + 0U, " voters=(", voters, ") index=", kBegin,
           options(shape)));
  for (unsigned id = shape.voters; id < shape.nodes; ++id) {
    say("add-nodes 1" + options(shape));
  }
  say("log-level debug");
}

void Scribe::say(std::string line) {
  if (!isEnded_) return paper_(line + "\n----\n\n");
  std::ranges::replace(line, '\n', ' ');
  paper_("# " + line + "\n");
}

void Scribe::end(const std::string& why) {
  if (isEnded_) return;
  isEnded_ = true;
  paper_("# " + why +
         "\n# A conversation has no words for that. What happened then:\n#\n");
}

Cluster::Cluster(const Shape& shape, Scribe* scribe)
    : nodes_(shape.nodes), witnesses_(shape.nodes), judge_(shape.nodes), scribe_(scribe) {
  raftpb::Snapshot begin{.metadata = {.index = kBegin, .term = 1}};
  for (NodeId id = 1; id <= shape.voters; ++id) {
    begin.metadata.confState.voters.push_back(id);
  }
  for (NodeId id = 1; id <= shape.nodes; ++id) {
    node(id).config = configOf(shape);
    node(id).config.id = id;
#if STAGE >= THREE_PROCESSES
    if (shape.members) {
      beginProcess(id, shape, kBegin);
    } else {
      beginNode(id, id <= shape.voters ? begin : raftpb::Snapshot());
    }
#else
    beginNode(id, id <= shape.voters ? begin : raftpb::Snapshot());
#endif
  }
}

void Cluster::beginNode(NodeId id, const raftpb::Snapshot& begin) {
  Node& own = node(id);
  own.disk = std::make_shared<raft::MemoryStorage>();
  own.config.storage = own.disk;
  own.config.applied = begin.metadata.index;
  if (begin.metadata.index != 0) std::ignore = own.disk->applySnapshot(begin);
#if STAGE >= RESTART
  own.files.begin(*own.disk);
#endif
  start(id);
}

void Cluster::start(NodeId id) {
  Node& own = node(id);
  own.raw.emplace(own.config);
  look(id);
}

bool Cluster::leads(NodeId id) const {
  return isUp(id) && node(id).raw->status().softState.raftState == StateType::StateLeader;
}

// Conflicting logs expose the most bugs, so they weigh more than differing terms.
std::size_t Cluster::disagreements() const {
  std::size_t found = 0;
  for (std::size_t n = 1; n < witnesses_.size(); ++n) {
    for (std::size_t other = 0; other < n; ++other) {
      const raft::Storage& a = *witnesses_[n].disk;
      const raft::Storage& b = *witnesses_[other].disk;
      const Index end = std::min(a.lastIndex(), b.lastIndex());
      const auto one = a.term(end);
      const auto two = b.term(end);
      if (one && two && *one != *two) found += 3;
      if (a.initialState().hardState.term != b.initialState().hardState.term) ++found;
    }
  }
  return found;
}

bool Cluster::hasReady(NodeId id) const {
  if (!isUp(id)) return false;
#if STAGE >= THREE_PROCESSES
  if (node(id).process && node(id).process->memory().isDriverAwake) return true;
#endif
  return node(id).raw->hasReady();
}

std::span<const raftpb::Entry> Cluster::writesNext(NodeId id) const {
  const Node& own = node(id);
  if (!own.raw) return {};
  if (!own.config.asyncStorageWrites) return own.raw->raftLog().unstable().nextEntries();
  if (own.appendWork.empty()) return {};
  return own.appendWork.front().entries;
}

void Cluster::look(NodeId id) {
  Node& own = node(id);
  Witness& seen = witnesses_[id - 1];
  seen.id = id;
#if STAGE >= THREE_PROCESSES
  if (!own.process) seen.disk = own.disk.get();
  if (!own.process) seen.applied = own.disk->snapshot()->metadata.index;
  if (own.raw && own.process) seen.applied = own.process->memory().member->handedOver();
#else
  seen.disk = own.disk.get();
  seen.applied = own.disk->snapshot()->metadata.index;
#endif
  seen.raw = own.raw ? &*own.raw : nullptr;
  if (own.raw) seen.voters = own.raw->members().voters;  // else keep the last known
  if (std::ranges::all_of(witnesses_,
                          [](const Witness& w) { return w.disk != nullptr; })) {
    judge_.changed(witnesses_, id);
    if (own.raw) notice(id);
  }
}

// Counts the rare situations that the node has just entered.
void Cluster::notice(NodeId id) {
  Node& own = node(id);
  const raft::Status now = own.raw->status();
  const StateType state = now.softState.raftState;
  const StateType before = std::exchange(own.state, state);
  const Index committed = std::exchange(own.commit, now.hardState.commit);
  if (state == StateType::StateLeader && own.commit > committed && committed >= kBegin) {
    const auto term = own.raw->raftLog().term(committed + 1);
    if (term && *term < now.hardState.term) sights_.saw(Sight::OldTermCommitted);
  }
  if (state == before || state == StateType::StateFollower) return;
  for (NodeId other = 1; other <= size(); ++other) {
    if (other == id || !isUp(other) || node(other).state != state) continue;
    if (state == StateType::StateLeader) sights_.saw(Sight::TwoLeaders);
    const bool same = raw(other).term() == raw(id).term();
    if (state == StateType::StateCandidate && same) sights_.saw(Sight::TwoCandidates);
  }
}

// Time advances only if the Op takes effect, so removing the other Ops changes no run.
bool Cluster::carryOut(const Op& op) {
  ++now_;
  const bool happens = carryOutNow(op);
  if (!happens) --now_;
  return happens;
}

bool Cluster::carryOutNow(const Op& op) {
  switch (op.what) {
    case What::Cut:
      if (op.number == 0 || op.number + 1 >= (1ULL << size())) return false;
      cuts_.push_back(op.number);
      for (NodeId id = 1; id <= size(); ++id) {
        if (leads(id) && op.number == 1ULL << (id - 1)) sights_.saw(Sight::LeaderCutOff);
      }
      if (scribe_ != nullptr) {
        std::string line = "partition";
        for (NodeId id = 1; id <= size(); ++id) {
          if ((op.number >> (id - 1) & 1U) != 0) line += text(" ", id);
        }
        say(line);
      }
      return true;
    case What::Heal:
      if (cuts_.empty()) return false;
      cuts_.clear();
      say("heal");
      return true;
    case What::Restart:
      return restart(op.node, op.number);
#if STAGE >= THREE_PROCESSES
    case What::Damage:
      return damageDisk(op.node, op.number);
#endif
    case What::Deliver:
    case What::Lose:
    case What::Repeat:
      return letter(op.node, op.number, op.what);
    default:
      return isUp(op.node) && client(op);
  }
}

bool Cluster::client(const Op& op) {
  const NodeId id = op.node;
#if STAGE >= THREE_PROCESSES
  if (node(id).process) {
    if (const auto done = askProcess(op)) return *done;
  }
#endif
  raft::RawNode& raw = *node(id).raw;
  switch (op.what) {
    case What::Tick: {
      say("tick-heartbeat ", id);
      const bool led = leads(id);
      raw.tick();
      if (led && !leads(id)) sights_.saw(Sight::LeaderSteppedDown);
      break;
    }
    case What::Ready:
      if (!raw.hasReady()) return false;
      say("process-ready ", id);
      ready(id);
      break;
    case What::AppendWork:
      return work(id, &Node::appendWork);
    case What::ApplyWork:
      return work(id, &Node::applyWork);
    case What::Crash:
      return crash(id, op.number);
    case What::Campaign:
      say("campaign ", id);
      std::ignore = raw.campaign();
      break;
    case What::Propose: {
      const std::string data = text("p", proposals_++);
      say("propose ", id, " ", data);
      if (raw.propose(data)) sights_.saw(Sight::ProposalRefused);
      break;
    }
    case What::Read:
      say("read-index ", id, " ", reads_.size());
      reads_.push_back(judge_.mustSee());
      if (!leads(id)) sights_.saw(Sight::ReadForwarded);
      raw.readIndex(text(reads_.size() - 1));
      break;
    case What::Transfer:
      if (op.number == 0 || op.number > size()) return false;
      say("transfer-leadership from=", id, " to=", op.number);
      raw.transferLeader(op.number);
      break;
    case What::Change:
      return change(id, Change::unpacked(op.number));
    case What::Compact:
      return compact(id, op.number);
    case What::Unreachable:
      if (op.number == 0 || op.number > size()) return false;
      say("report-unreachable ", id, " ", op.number);
      raw.reportUnreachable(op.number);
      break;
    case What::Report:
      return report(id);
    case What::Forget:
      say("forget-leader ", id);
      raw.forgetLeader();
      break;
    default:
      return false;
  }
  look(id);
  return true;
}

// Ticks every node, and then processes the resulting work and messages.
void Cluster::round() {
  for (NodeId id = 1; id <= size(); ++id) carryOut({What::Tick, id});
  for (int pass = 0; pass < 12; ++pass) {
    bool any = false;
    for (NodeId id = 1; id <= size(); ++id) {
      any = carryOut({What::Ready, id}) || any;
      while (carryOut({What::AppendWork, id})) any = true;
      while (carryOut({What::ApplyWork, id})) any = true;
#if STAGE >= THREE_PROCESSES
      while (carryOut({What::ApplyQueued, id})) any = true;
#endif
      while (carryOut({What::Report, id})) any = true;
    }
    for (NodeId id = 1; id <= size(); ++id) {
      for (std::size_t waiting = onTheWay(id); waiting > 0; --waiting) {
        any = carryOut({What::Deliver, id}) || any;
      }
    }
    if (!any) return;
  }
}

bool Cluster::recover() {
  carryOut({What::Heal});
#if STAGE >= THREE_PROCESSES
  for (const Node& own : nodes_) {
    if (own.process) own.process->disk.makeRoom();
  }
#endif
  Index index = 0;
  Term term = 0;
  const std::size_t asked = reads_.size();
  for (int i = 0; i < kPatience; ++i) {
    if (i == 0 || newestLeader() == 0) {
      for (NodeId id = 1; id <= size(); ++id) carryOut({What::Restart, id});
    }
    round();
    const NodeId leader = newestLeader();
    if (leader == 0) continue;
    if (!raw(leader).hasProgress(leader)) {  // it was removed, so its operator stops it
      carryOut({What::Crash, leader});
      continue;
    }
    if (raw(leader).term() != term) {
      const Index before = raw(leader).raftLog().lastIndex();
      carryOut({What::Propose, leader});
      index = raw(leader).raftLog().lastIndex();
      if (index == before) continue;  // rejected; the next round retries
      term = raw(leader).term();
    }
    for (const auto& [member, progress] : raw(leader).progress()) {
      carryOut({What::Restart, member});  // restart a member that was added again
    }
    if (!everybodyHas(index, leader)) continue;
    if (reads_.size() > asked && lastRead_ >= asked) return true;
    carryOut({What::Read, raw(leader).progress().rbegin()->first});
  }
  return false;
}

NodeId Cluster::newestLeader() const {
  NodeId leader = 0;
  for (NodeId id = 1; id <= size(); ++id) {
    if (!leads(id)) continue;
    if (leader == 0 || raw(id).term() > raw(leader).term()) leader = id;
  }
  return leader;
}

bool Cluster::everybodyHas(Index index, NodeId leader) const {
  const auto& members = raw(leader).progress();
  return !members.empty() && std::ranges::all_of(members, [&](const auto& member) {
    return isUp(member.first) && raw(member.first).status().applied >= index;
  });
}

}  // namespace sim
