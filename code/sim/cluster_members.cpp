// Members as users run them: see sim/process.hpp. Tested by sim/process_test.cpp.
#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;
using raftpb::ConfChangeType;
using std::chrono::milliseconds;

namespace {

constexpr std::uint32_t kChanges = 12;  // of the disk, until the power is gone

// Who is a member, and who only learns, in the words of both lists.
std::map<NodeId, bool> learnersIn(const server::Cluster& cluster) {
  std::map<NodeId, bool> found;
  for (const auto& member : cluster.members()) found[member.id] = member.isLearner;
  return found;
}

std::map<NodeId, bool> learnersIn(const raft::tracker::Config& members) {
  std::map<NodeId, bool> found;
  for (const NodeId id : members.voters.ids()) found[id] = false;
  for (const NodeId id : members.learners) found[id] = true;
  return found;
}

}  // namespace

void Cluster::beginProcess(NodeId id, const Shape& shape, Index begin) {
  Node& own = node(id);
  const bool hasFile = shape.voters % 2 == 0;  // so both kinds are played
  own.process = std::make_unique<Process>(id, *shape.members, hasFile);
  if (shape.damagesDisks) own.process->disk.keepHistory();
  witnesses_[id - 1].id = id;
  beganAlone_ = shape.voters == 1;
  if (id <= shape.voters) {
    std::vector<NodeId> voters(shape.voters);
    std::iota(voters.begin(), voters.end(), NodeId{1});
    own.process->begin(voters, begin);
  }
  if (startProcess(id)) start(id);
}

// What a member finds on its disk is all that it remembers.
bool Cluster::startProcess(NodeId id) {
  Node& own = node(id);
  if (const server::Error error = own.process->start(milliseconds(now_))) {
    if (error == std::errc::no_space_on_device) return false;  // and tries again later
    judge_.complain(text("DK: node ", id, " does not start: ", error.message()));
    return false;
  }
  own.config.storage = own.process->memory().member->config().storage;
  Witness& seen = witnesses_[id - 1];
  seen.disk = own.process->log();
  seen.applied = own.process->memory().member->applied();
  seen.voters = raft::tracker::configFrom(seen.disk->initialState().confState).voters;
  judge_.wrote(seen, 0);
  judge_.restarted(seen);
  return true;
}

// An old copy of a disk may come back only where nobody counts on what it has forgotten.
// That its member was removed is not enough: its own disk may have been needed for that,
// and whoever has not heard of it would still ask for its vote. Nor may there be a quorum
// of old copies: they would be a cluster of their own, and answer clients.
bool Cluster::isForgotten(NodeId removed) const {
  if (beganAlone_ || (oldCopy_ != 0 && oldCopy_ != removed)) return false;
  const auto knows = [this](NodeId id, NodeId who) {
    return id != 0 && isUp(id) && node(id).process->memory().cluster.isIdRemoved(who);
  };
  bool known = false;
  for (NodeId id = 1; id <= size(); ++id) {
    if (id == removed || knows(newestLeader(), id)) continue;
    if (isUp(id) && raw(id).members().voters.ids().empty()) continue;  // not a member yet
    if (!knows(id, removed)) return false;
    known = true;
  }
  return known;
}

// The power may fail meanwhile.
bool Cluster::restartProcess(NodeId id, std::uint64_t how) {
  Process& process = *node(id).process;
  if (how == kOldCopy) {
    if (!isForgotten(id) || !process.disk.restoreCopy()) return false;
    process.disk.forgetHistory();
    endTale("Node ", id, " comes back from an old copy of its disk.");
    oldCopy_ = id;
    judge_.dismissed(id);
    sights_.saw(Sight::RemovedCameBack);
  } else if (how != 0) {
    process.disk.cutPower(static_cast<std::uint32_t>(how >> 8U) % kChanges, how);
    std::ignore = process.start(milliseconds(now_));
    process.stop();
    process.disk.restart();
    sights_.saw(Sight::StartCutOff);
  }
  endTale("Node ", id, " comes back with the last snapshot that it has written.");
  say("restart ", id);
  if (!startProcess(id)) return true;
  start(id);
  sights_.saw(Sight::Restarted);
  return true;
}

// What a client, a machine or its operator wants of a member. Nothing: what it does then
// is Raft's business alone.
std::optional<bool> Cluster::askProcess(const Op& op) {
  const NodeId id = op.node;
  switch (op.what) {
    case What::Ready:
      if (!raw(id).hasReady()) return false;
      readyOfProcess(id);
#if STAGE >= LEASE
      goOnWithRound(id);
#endif
      break;
    case What::ApplyWork:
      if (!node(id).process->writeAside()) return false;
      sights_.saw(Sight::WrittenAside);
      break;
    case What::Fill:
      node(id).process->disk.fill(op.number);
      return true;
    case What::Crash:
      return crashProcess(id, op.number);
    case What::Tick:
      return tickProcess(id);
    case What::Propose:
      put(id);
      break;
    case What::Read:
      get(id);
      break;
    case What::Change:
      return changeMembers(id, Change::unpacked(op.number));
    case What::AppendWork:
    case What::Compact:  // it does that itself
      return false;
    default:
      return std::nullopt;
  }
  if (isUp(id)) look(id);
  return true;
}

// A Ready of a member, as a conversation has it. There, all messages leave; those that a
// member keeps to itself are lost.
class Tale {
 public:
  Tale(Cluster& cluster, NodeId id, const raft::Ready& rd)
      : cluster_(cluster), rd_(rd), waiting_(cluster.size() + 1) {
    cluster_.say("process-ready ", id);
    for (NodeId to = 1; to <= cluster.size(); ++to) waiting_[to] = cluster.onTheWay(to);
  }
  ~Tale() {
    for (const raftpb::Message& m : rd_.messages) {
      if (m.to >= waiting_.size()) continue;
      const std::size_t nth = ++waiting_[m.to];
      if (std::ranges::find(sent_, &m) != sent_.end()) continue;
      cluster_.say("deliver-msgs drop=(", m.to, ") nth=", nth);
      --waiting_[m.to];
    }
  }
  Tale(const Tale&) = delete;

  void sent(const raftpb::Message& m) {
    sent_.push_back(&m);
    if (m.type != raftpb::MessageType::MsgSnap) return;
    cluster_.endTale("The last snapshot that was made is sent.");
  }

 private:
  Cluster& cluster_;
  const raft::Ready& rd_;
  std::vector<std::size_t> waiting_;
  std::vector<const raftpb::Message*> sent_;
};

void Cluster::readyOfProcess(NodeId id) {
  Node& own = node(id);
  Process& process = *own.process;
  Memory& memory = process.memory();
  const raft::Ready rd = own.raw->ready();
  Tale tale(*this, id, rd);
  if (rd.snapshot && !rd.entries.empty()) sights_.saw(Sight::SnapshotAndEntries);
  if (rd.snapshot) sights_.saw(Sight::SnapshotTaken);
  const Index had = process.log()->lastIndex();
  if (!rd.entries.empty() && rd.entries.front().index <= had) {
    sights_.saw(Sight::DiskReplaced);
  }
  const Index applies =
      1 + (rd.snapshot ? rd.snapshot->metadata.index : memory.member->applied());
  const auto send = [&](const raftpb::Message& m) {
    if (process.disk.isOff() || memory.cluster.isIdRemoved(m.to)) return;
    tale.sent(m);
    post(id, m, 0);
  };
  const server::Error error = memory.member->carryOut(
      rd, send,
      [&](const raftpb::ConfChangeV2& change) { return applyConfChange(id, change); });
  if (process.disk.isOff()) return;  // and so is the member
  if (error) return stopFull(id, rd);
  Index from = rd.entries.empty() ? had + 1 : rd.entries.front().index;
  if (rd.snapshot) from = std::min(from, rd.snapshot->metadata.index + 1);
  judge_.wrote(witnesses_[id - 1], from);
  if (!rd.committedEntries.empty() && rd.committedEntries.front().index != applies) {
    judge_.complain(text("AC: node ", id, " applies ", rd.committedEntries.front().index,
                         " instead of ", applies));
  }
  for (const raftpb::Entry& entry : rd.committedEntries) {
    judge_.applied(witnesses_[id - 1], entry);
  }
  compareStates(id);
  tellClients(id, rd.readStates);
  own.raw->advance(rd);
  lookForItself(id);
}

// Whoever was removed has to know it, because nobody else may tell him.
void Cluster::lookForItself(NodeId id) {
  Memory& memory = node(id).process->memory();
  const bool isMember = learnersIn(raw(id).members()).contains(id);
  memory.wasMember = memory.wasMember || isMember;
  if (memory.wasMember && !isMember && !memory.member->isRemoved()) {
    judge_.complain(text("ML: node ", id, " does not know that it was removed"));
  }
}

// Whoever has applied the same entries has the same state, by whichever way: entries, its
// own snapshot, a leader's.
void Cluster::compareStates(NodeId id) {
  const Memory& memory = node(id).process->memory();
  const Index applied = memory.member->applied();
  const std::uint64_t hash = memory.store.stateHash().value();
  if (states_.try_emplace(applied, hash).first->second == hash) return;
  judge_.complain(text("SM: node ", id, " has another state after entry ", applied));
}

// All members make the same of a change, Raft's list and the addresses' list too.
raftpb::ConfState Cluster::applyConfChange(NodeId id,
                                           const raftpb::ConfChangeV2& change) {
  Node& own = node(id);
  Memory& memory = own.process->memory();
  const raft::tracker::Config before = own.raw->members();
  const bool led = leads(id);
  raftpb::ConfState members =
      memory.state.applyConfChange(change, [&](const raftpb::ConfChangeV2& allowed) {
        if (allowed.changes != change.changes) {
          sights_.saw(Sight::ChangeRefused);
          endTale("The members refuse a change, which is committed.");
        }
        return own.raw->applyConfChange(allowed);
      });
  if (own.process->disk.isOff() || members.voters.empty()) return members;
  noticeMembers(id, before, led);
  memory.wasMember = memory.wasMember || learnersIn(before).contains(id);
  judge_.joined(witnesses_[id - 1], memory.member->applied() + 1);
  if (learnersIn(memory.cluster) != learnersIn(own.raw->members())) {
    judge_.complain(text("ML: node ", id, " has two lists of members that differ"));
  }
  return members;
}

// No room: the member has to stop, and to take nothing more until it does.
void Cluster::stopFull(NodeId id, const raft::Ready& rd) {
  sights_.saw(Sight::DiskFull);
  endTale("The disk of node ", id, " is full, and the node stops.");
  const auto nobody = [](const raftpb::Message&) {};
  const auto none = [](const raftpb::ConfChangeV2&) { return raftpb::ConfState(); };
  if (!node(id).process->memory().member->carryOut(rd, nobody, none)) {
    judge_.complain(text("DK: node ", id, " goes on after its disk was full"));
  }
  endProcess(id);
}

// What no disk has is gone.
void Cluster::endProcess(NodeId id) {
  Node& own = node(id);
  own.snapshots.clear();
  own.raw.reset();
  own.process->stop();
  look(id);
}

// The power fails in the middle of what comes next: a Ready, or a snapshot.
bool Cluster::crashProcess(NodeId id, std::uint64_t chance) {
  Node& own = node(id);
  Process& process = *own.process;
  noticeCrash(id);
  if (chance != 0) {
    endTale("The power fails while node ", id, " writes.");
    process.disk.cutPower(static_cast<std::uint32_t>(chance >> 8U) % kChanges, chance);
    if (chance % 4 == 0) process.writeAside();
    if (own.raw->hasReady()) readyOfProcess(id);
  }
  say("crash ", id);
  if (own.raw) endProcess(id);  // or its disk was full
  if (chance != 0) {
    process.disk.restart();
    sights_.saw(Sight::WriteTorn);
    if (startProcess(id)) process.stop();  // the judge sees what is left
  }
  if (now_ % 4 == 0) process.disk.saveCopy();
  return true;
}

}  // namespace sim
