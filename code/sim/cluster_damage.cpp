// Damages the files of a stopped member, and checks how the member starts from them.
//
// A trial start runs on a copy of the disk. The cluster continues with that copy only if
// the member has repaired it and lost nothing; otherwise the damage is undone, because
// Raft promises nothing once a member has lost an acknowledged write.
//
// Tested by sim/damage_test.cpp.
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "base/text.hpp"
#include "sim/cluster.hpp"

namespace sim {
namespace {

using server::oracle::DiskFault;

// The result of starting a member from a directory.
struct TrialStart {
  server::Error error = {};
  server::oracle::Files left = {};  // the directory afterwards
  raftpb::HardState state = {};
  raft::EntryId last = {};
  std::uint64_t stateHash = 0;  // of the state machine, as the snapshot restored it
  Index applied = 0;
};

TrialStart startFrom(const server::oracle::Files& files, const Process& original) {
  const std::unique_ptr<Process> process = original.withEmptyDisk();
  process->disk.replaceFiles(files);
  TrialStart trial{.error = process->start(std::chrono::milliseconds(0))};
  if (!trial.error) {
    const raft::Storage& log = *process->log();
    trial.state = log.initialState().hardState;
    trial.last = {.term = *log.term(log.lastIndex()), .index = log.lastIndex()};
    trial.stateHash = process->memory().store.stateHash().value();
    trial.applied = process->memory().member->handedOver();
    process->stop();
  }
  trial.left = server::oracle::filesOf(process->disk);
  return trial;
}

// The commit index is not compared, because a crash may lose it too.
bool hasAllWrites(const TrialStart& found, const TrialStart& owed) {
  return found.state.term == owed.state.term && found.state.vote == owed.state.vote &&
         found.last.term == owed.last.term && found.last.index == owed.last.index &&
         (found.applied != owed.applied || found.stateHash == owed.stateHash);
}

}  // namespace

bool Cluster::damageDisk(NodeId id, std::uint64_t chance) {
  if (!canDamageDisk(id)) return false;
  Process& process = *node(id).process;
  const server::oracle::Files files = server::oracle::filesOf(process.disk);
  const DiskHistory& history = process.disk.history();
  base::Random random(chance);
  const std::optional<DiskFault> fault = history.chooseFault(files, random);
  if (!fault) return false;
  const auto complain = [&](const std::string& what) {
    judge_.complain(base::text("DM: node ", id, " ", what, ": ", describe(*fault)));
  };
  endTale("The disk of node ", id, " is damaged: ", describe(*fault), ".");

  const TrialStart owed = startFrom(files, process);
  const server::oracle::Files damaged = withFault(files, *fault);
  const TrialStart found = startFrom(damaged, process);
  if (owed.error) {
    judge_.complain(
        base::text("DK: node ", id, " does not start: ", owed.error.message()));
  } else if (found.error) {
    sights_.saw(Sight::DamageRefused);
    if (found.left != damaged) complain("changes a directory that it refuses");
  } else if (!hasAllWrites(found, owed)) {
    sights_.saw(Sight::DamageUndetectable);
    // Any member of these clusters may get peers, and a snapshot from one of them.
    if (!history.isUndetectable(files, *fault, {.lastIndex = found.last.index})) {
      complain("starts without writes that it has acknowledged");
    }
  } else {
    sights_.saw(Sight::DamageSurvived);
    if (found.left == damaged || found.state != owed.state) return true;
    // The oracle judges single faults, so this disk is not damaged again.
    process.disk.replaceFiles(found.left);
    process.disk.forgetHistory();
    sights_.saw(Sight::DamageRepaired);
    if (startProcess(id)) process.stop();  // lets the judge check the repaired log
  }
  return true;
}

bool Cluster::canDamageDisk(NodeId id) const {
  return !isUp(id) && node(id).process && node(id).process->disk.keepsHistory();
}

}  // namespace sim
