// Decides when the Driver's ReadConfirmer is open, for which voters and at which index.
// Tested by server/driver/driver_confirmer_test.cpp and by the simulator.
#include <algorithm>

#include "server/driver/driver.hpp"

namespace server {
namespace {

// Returns whether the leader, its term and the voters are the same after this Ready. A
// commit index beyond the Ready's committed entries could hide a membership change.
bool keepsLeadershipAndVoters(const raft::Ready& rd, raft::Term term) {
  const raftpb::Entries& committed = rd.committedEntries;
  const bool changesMembers = std::ranges::any_of(committed, [](const auto& entry) {
    return entry.type != raftpb::EntryType::EntryNormal;
  });
  if (rd.softState || rd.snapshot || changesMembers) return false;
  return !rd.hardState || (rd.hardState->term == term && !committed.empty() &&
                           committed.back().index == rd.hardState->commit);
}

}  // namespace

// This runs before the applier or a follower learns of the new commit index, so no client
// can have seen more than the confirmer's index.
void Driver::updateConfirmer(const raft::Ready& rd) {
  if (!limits_.readsAside) return;
  if (!keepsLeadershipAndVoters(rd, term_)) return confirmer_.close();
  if (rd.hardState) confirmer_.commit(rd.hardState->commit);
}

// A new leader's commit index may be too low until an entry of its own term is committed.
void Driver::openConfirmer() {
  if (!limits_.readsAside || lead_ != id_ || confirmer_.isOpen()) return;
  if (member_.handedOver() != commit_) return;  // a membership change may be pending
  const Result<raft::Term> commitTerm = log_->term(commit_);
  if (!commitTerm || *commitTerm != term_) return;
  const raftpb::ConfState& config = member_.members();
  if (!config.votersOutgoing.empty()) return;  // only Raft counts a joint quorum
  raft::quorum::MajorityConfig voters(config.voters);
  confirmer_.open(term_, commit_, std::move(voters));
}

bool Driver::tryFastRead(Reads::Reader reader) {
  return confirmer_.ask([this, reader = std::move(reader)](raft::Index readIndex) {
    applier_.whenApplied(readIndex, reader);
  });
}

}  // namespace server
