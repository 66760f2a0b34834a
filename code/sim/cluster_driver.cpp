// Schedules each member's server::Driver and server::Applier, one step per event, in
// place of the threads of server::Server. Tested by sim/process_test.cpp.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "rafthttp/format.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;

namespace {

// Each function maps the members to whether they are learners.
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

// Writes a member's Ready as directives. A scenario sends all messages of a Ready, so the
// messages that the member leaves out are written as lost.
class Tale {
 public:
  Tale(Cluster& cluster, NodeId id, const raft::Ready& rd)
      : cluster_(cluster), rd_(rd), waiting_(cluster.size() + 1) {
    cluster_.say("process-ready ", id);
    cluster_.tale_ = this;
    for (NodeId to = 1; to <= cluster.size(); ++to) waiting_[to] = cluster.onTheWay(to);
  }
  ~Tale() {
    cluster_.tale_ = nullptr;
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

server::Driver::Hooks Cluster::driverHooks(NodeId id) {
  const auto send = [this, id](const raftpb::Message& m) {
    const Process& process = *node(id).process;
    if (process.disk.isOff() || process.memory().cluster.isIdRemoved(m.to)) return;
    if (tale_ != nullptr) {
      tale_->sent(m);
    } else {
      endTale("Node ", id, " sends a message without a Ready.");
    }
    post(id, m, 0);
  };
  const auto readIndex = [this, id](const base::Bytes& requestCtx) {
    node(id).process->memory().sinceQuestion = 0;
    endTaleAtEarlyRead(id);
    say("read-index ", id, " ", requestCtx.view());
    node(id).raw->readIndex(requestCtx);
  };
  return {
      .send = send,
      .applyConfChange = [this, id](auto& change) { return applyConfChange(id, change); },
      .readIndex = readIndex,
      .onMembersChanged = [this, id] { compareMembers(id); },
      .wakeApplier = [this, id] { node(id).process->memory().isApplierAwake = true; },
      .wakeDriver = [this, id] { node(id).process->memory().isDriverAwake = true; }};
}

// Members start in term 1, but a scenario's nodes start in term 0. Their first leader
// has the term of the initial snapshot, so it does not wait for its first commit.
void Cluster::endTaleAtEarlyRead(NodeId id) {
  if (scribe_ == nullptr || !leads(id) || raw(id).term() != 2) return;
  if (raw(id).raftLog().term(raw(id).raftLog().committed()) == Term{2}) return;
  endTale("The first leader gets a read before it has committed an entry.");
}

// One turn of the Ready thread. If it has two kinds of work, either may come first.
bool Cluster::runDriver(NodeId id) {
  const bool hasReady = raw(id).hasReady();
  if (node(id).process->memory().isDriverAwake && (!hasReady || now_ % 2 == 0)) {
    maintain(id);
    return true;
  }
  if (hasReady) readyOfProcess(id);
  return hasReady;
}

void Cluster::maintain(NodeId id) {
  Process& process = *node(id).process;
  process.memory().isDriverAwake = false;
  const server::Error error = process.memory().driver->maintain();
  if (error && !process.disk.isOff()) stopFull(id, {}, error);
}

void Cluster::readyOfProcess(NodeId id) {
  Node& own = node(id);
  Process& process = *own.process;
  Memory& memory = process.memory();
  const raft::Ready rd = own.raw->ready();
  const Tale tale(*this, id, rd);
  if (rd.snapshot && !rd.entries.empty()) sights_.saw(Sight::SnapshotAndEntries);
  if (rd.snapshot) sights_.saw(Sight::SnapshotTaken);
  const Index had = process.log()->lastIndex();
  if (!rd.entries.empty() && rd.entries.front().index <= had) {
    sights_.saw(Sight::DiskReplaced);
  }
  const Index applies =
      1 + (rd.snapshot ? rd.snapshot->metadata.index : memory.member->handedOver());
  const server::Error error = memory.driver->process(rd);
  if (process.disk.isOff()) return;  // and so is the member
  if (error) return stopFull(id, rd, error);
  Index from = rd.entries.empty() ? had + 1 : rd.entries.front().index;
  if (rd.snapshot) from = std::min(from, rd.snapshot->metadata.index + 1);
  judge_.wrote(witnesses_[id - 1], from);
  if (!rd.committedEntries.empty() && rd.committedEntries.front().index != applies) {
    judge_.complain(text("AC: node ", id, " applies ", rd.committedEntries.front().index,
                         " instead of ", applies));
  }
  for (const raftpb::Entry& entry : rd.committedEntries) {
    judge_.applied(witnesses_[id - 1], entry);
#if STAGE >= AUTH
    if (authModel_) authModel_->commit(entry, sights_);
#endif
  }
  if (rd.snapshot && server::formatOfState(rd.snapshot->data) > memory.member->format()) {
    judge_.complain(text("FM: node ", id, " has a snapshot in an unrecorded format"));
  }
  own.raw->advance(rd);
  lookForItself(id);
}

// The apply thread runs up to `tasks` tasks, or all of them if `tasks` is 0. Like the
// real thread, it sleeps from an empty queue until the next wake-up.
bool Cluster::runApplier(NodeId id, std::uint64_t tasks) {
  Memory& memory = node(id).process->memory();
  if (!memory.isApplierAwake) return false;
  for (std::uint64_t done = 0; memory.isApplierAwake && (tasks == 0 || done < tasks);
       ++done) {
    const server::Result<bool> hasRun = memory.driver->applier().runNext();
    if (!hasRun) {
      judge_.complain(
          text("SM: node ", id, " cannot restore: ", hasRun.error().message()));
    }
    memory.isApplierAwake = hasRun && *hasRun;
#if STAGE >= AUTH
    compareAuth(id);
#endif
    compareStates(id);
  }
  tellClients(id);
  return true;
}

// Passes a message through the same checks as the transport and Server::process. Returns
// whether the node gets the message.
bool Cluster::receive(const Letter& letter) {
  const raftpb::Message& m = letter.message;
  if (isRefused(letter)) return false;
  Memory& memory = node(m.to).process->memory();
  if (m.type == raftpb::MessageType::MsgHeartbeatResp) {
    memory.heartbeatAckedAt[m.from] =
        std::max(memory.heartbeatAckedAt[m.from], letter.sentAt);
  }
  if (m.type == raftpb::MessageType::MsgReadIndex) endTaleAtEarlyRead(m.to);
#if STAGE >= API
  if (memory.driver->intercept(m)) return false;
#endif
  const server::Driver::Admission admission = memory.driver->admit(m);
  if (admission.lossEvidence) {
    if (m.to != oldCopy_) judge_.complain(text("DK: ", *admission.lossEvidence));
    endProcess(m.to);
  } else if (!admission.isAccepted) {
    sights_.saw(Sight::ApplyQueueFull);
    endTale("The apply queue of node ", m.to, " is full, so the node drops a message.");
  }
  return admission.isAccepted;
}

// The periodic work of Server::monitor. A member that is down does not report a version.
void Cluster::monitor(NodeId id) {
  Memory& memory = node(id).process->memory();
  memory.isDriverAwake = true;
  const auto propose = [&](const std::string& data) {
    if (!memory.driver->acceptsProposals()) return;
    say("propose ", id, " p", ++proposals_);
    std::ignore = node(id).raw->propose(data);
  };
  if (memory.driver->needsEmptyEntry()) propose({});
  if (!memory.driver->wantsNewFormat()) return;
  std::vector<std::string> versions;
  for (const server::MemberInfo& member : memory.cluster.members()) {
    if (member.id == id) continue;
    versions.push_back(isUp(member.id) ? rafthttp::withFormats("3.6.0+raftkv", 1) : "");
  }
  const auto entry = memory.driver->newFormatEntry(versions);
  if (!entry) return;
  if (std::ranges::count(versions, "") > 0) {
    judge_.complain(text("FM: node ", id, " activates a format while a member is down"));
  }
  propose(*entry);
}

// A removed member must detect its own removal, because no peer may ever notify it.
void Cluster::lookForItself(NodeId id) {
  Memory& memory = node(id).process->memory();
  const bool isMember = learnersIn(raw(id).members()).contains(id);
  memory.wasMember = memory.wasMember || isMember;
  if (memory.wasMember && !isMember && !memory.member->isRemoved()) {
    judge_.complain(text("ML: node ", id, " does not know that it was removed"));
  }
}

// Members that have applied the same entries have the same state, whether they got it
// from entries, from their own snapshot or from a leader's.
void Cluster::compareStates(NodeId id) {
  const Memory& memory = node(id).process->memory();
  const server::ApplyProgress progress = memory.driver->applier().progress();
  const std::uint64_t hash = memory.store.stateHash().value();
  const std::uint64_t expected =
      states_.try_emplace(progress.applied, hash).first->second;
  if (hash == expected && progress.hash == expected) return;
  judge_.complain(
      text("SM: node ", id, " has another state after entry ", progress.applied));
}

// All members derive the same configuration from a change.
raftpb::ConfState Cluster::applyConfChange(NodeId id,
                                           const raftpb::ConfChangeV2& change) {
  Node& own = node(id);
  Memory& memory = own.process->memory();
  const raft::tracker::Config before = own.raw->members();
  const bool led = leads(id);
  if (std::ranges::count(change.changes, raft::kNone,
                         &raftpb::ConfChangeSingle::nodeId)) {
    sights_.saw(Sight::ChangeRefused);
    endTale("The members refuse a change, which is committed.");
  }
  raftpb::ConfState members = own.raw->applyConfChange(change);
  ++memory.membershipChanges;
  if (own.process->disk.isOff() || members.voters.empty()) return members;
  noticeMembers(id, before, led);
  memory.wasMember = memory.wasMember || learnersIn(before).contains(id);
  judge_.joined(witnesses_[id - 1], memory.member->handedOver() + 1);
  return members;
}

void Cluster::compareMembers(NodeId id) {
  const Process& process = *node(id).process;
  if (process.disk.isOff()) return;
  if (learnersIn(process.memory().cluster) == learnersIn(raw(id).members())) return;
  judge_.complain(text("ML: node ", id, " has two lists of members that differ"));
}

// A member whose disk is full must stop, and must write nothing more until it has.
void Cluster::stopFull(NodeId id, const raft::Ready& rd, server::Error error) {
  if (error != std::errc::no_space_on_device) {
    judge_.complain(text("DK: node ", id, " fails: ", error.message()));
  }
  sights_.saw(Sight::DiskFull);
  endTale("The disk of node ", id, " is full, and the node stops.");
  if (!node(id).process->memory().member->persist(rd, [](const raftpb::Message&) {})) {
    judge_.complain(text("DK: node ", id, " goes on after its disk was full"));
  }
  endProcess(id);
}

}  // namespace sim
