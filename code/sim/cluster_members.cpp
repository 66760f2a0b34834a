// Runs full server members: see sim/process.hpp. Tested by sim/process_test.cpp.
#include <numeric>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;
using std::chrono::milliseconds;

namespace {

constexpr std::uint32_t kChanges = 12;  // a power cut comes within this many disk changes

}  // namespace

void Cluster::beginProcess(NodeId id, const Shape& shape, Index begin) {
  Node& own = node(id);
  const bool hasFile = shape.voters % 2 == 0;  // so that runs cover both kinds of store
  own.process = std::make_unique<Process>(id, *shape.members, hasFile);
  own.process->hooks = driverHooks(id);
#if STAGE >= AUTH
  if (hasFile && shape.authenticates) authModel_.emplace();
#endif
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

// Starts a member from the contents of its disk alone.
bool Cluster::startProcess(NodeId id) {
  Node& own = node(id);
  if (const server::Error error = own.process->start(milliseconds(now_))) {
    if (error == std::errc::no_space_on_device) return false;  // retried later
    judge_.complain(text("DK: node ", id, " does not start: ", error.message()));
    return false;
  }
  own.config.storage = own.process->memory().member->config().storage;
  Witness& seen = witnesses_[id - 1];
  seen.disk = own.process->log();
  seen.applied = own.process->memory().member->handedOver();
  seen.voters = raft::tracker::configFrom(seen.disk->initialState().confState).voters;
  judge_.wrote(seen, 0);
  judge_.restarted(seen);
  return true;
}

// An old copy of a disk may be restored only if no member depends on the writes that the
// copy lacks. Removing its member is not enough: the removal may have needed that disk to
// commit, and a member that has not learned of the removal would still request its vote.
// Old copies must not form a quorum either, or they would serve clients as a separate
// cluster.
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

// Restarts a member. `how` can select an old copy of the disk, or a power cut at startup.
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

// Executes an Op on a full member. Returns nothing if the Op concerns only Raft, so that
// the caller executes it as for a plain node.
std::optional<bool> Cluster::askProcess(const Op& op) {
  const NodeId id = op.node;
  switch (op.what) {
    case What::Ready:
    case What::ApplyQueued:
      if (!(op.what == What::Ready ? runDriver(id) : runApplier(id, op.number))) {
        return false;
      }
#if STAGE >= LEASE
      goOnWithRound(id);
#endif
      break;
    case What::ApplyWork:
      if (!node(id).process->writeAside()) return false;
      sights_.saw(Sight::WrittenAside);
      if (now_ % 2 == 0) node(id).process->memory().isDriverAwake = true;  // its timer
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
    case What::Compact:  // a member compacts its log by itself
      return false;
    default:
      return std::nullopt;
  }
  if (isUp(id)) look(id);
  return true;
}

// Stops a member, which loses everything that is not on its disk.
void Cluster::endProcess(NodeId id) {
  Node& own = node(id);
  own.snapshots.clear();
  own.raw.reset();
  own.process->stop();
  look(id);
}

// Unless `chance` is 0, the power fails during the next Ready or snapshot write.
bool Cluster::crashProcess(NodeId id, std::uint64_t chance) {
  Node& own = node(id);
  Process& process = *own.process;
  noticeCrash(id);
  if (process.memory().driver->applier().queuedBytes() > 0) sights_.saw(Sight::WorkLost);
  if (chance != 0) {
    endTale("The power fails while node ", id, " writes.");
    process.disk.cutPower(static_cast<std::uint32_t>(chance >> 8U) % kChanges, chance);
    if (chance % 4 == 0) process.writeAside();
    runDriver(id);
  }
  say("crash ", id);
  if (own.raw) endProcess(id);  // unless a full disk has already stopped it
  if (chance != 0) {
    process.disk.restart();
    sights_.saw(Sight::WriteTorn);
    if (startProcess(id)) process.stop();  // lets the judge check the recovered log
  }
  if (now_ % 4 == 0) process.disk.saveCopy();
  return true;
}

}  // namespace sim
