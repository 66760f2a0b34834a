// CheckQuorum and the leader lease (§6, thesis §6.2).
//
// Once per election timeout, the leader checks whether a majority has responded since the
// previous check. If not, the leader steps down, because the majority may have elected
// another leader and clients of this one would wait in vain.
//
// In return, a follower that has received a message from the leader within the minimum
// election timeout ignores candidates and does not adopt their terms. This gives the
// leader a lease, but an imprecise one: a response counts until the check after next, and
// by then another leader may have been in office for a whole timeout.
//
// Tested by raft/raft_check_quorum_test.cpp.
#include "raft/raft.hpp"

namespace raft {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

// Runs on the leader after each election timeout. Returns whether it is still the leader.
bool Raft::passElectionTimeout() {
  if (config_.checkQuorum) {
    std::ignore = step({.type = MessageType::MsgCheckQuorum, .from = id()});
  }
#if STAGE >= TRANSFER
  // Abort a leadership transfer that has timed out, and accept proposals again.
  if (auto* leader = std::get_if<Leader>(&role_)) leader->leadTransferee = kNone;
#endif
  return state() == StateType::StateLeader;
}

void Raft::handleCheckQuorum() {
  if (!trk_.quorumActive()) {
    config_.logger(Level::Warning, text(hex(id()),
                                        " stepped down to follower since "
                                        "quorum is not active"));
    becomeFollower(term_, kNone);
  }
  for (auto& [member, pr] : trk_.progress) {
    if (member != id()) pr.setRecentActive(false);
  }
}

// Returns whether to ignore a vote request because the leader's lease has not expired.
bool Raft::holdsToLeader(const Message& m) const {
#if STAGE >= TRANSFER
  if (isTransfer(m)) return false;  // the leader requested this election
#endif
  const std::int64_t left = config_.electionTick - electionElapsed_;
  if (!config_.checkQuorum || lead() == kNone || left <= 0) return false;
  info(describeVote(" ignored ", m, " from "),
       ": lease is not expired (remaining ticks: ", left, ")");
  return true;
}

// Handles a vote request of a higher term. Returns false if the request is ignored.
bool Raft::enterElection(const Message& m) {
  return holdsToLeader(m) ? false : enterTerm(m, kNone);
}

// The application may learn that the leader is dead before the election timeout expires.
void Raft::forgetLeader() {
#if STAGE >= READ_INDEX
  if (config_.readOnlyOption == ReadOnlyOption::ReadOnlyLeaseBased) {
    // Lease-based reads rely on followers not voting before the lease expires.
    config_.logger(Level::Failure, "ignoring MsgForgetLeader due to ReadOnlyLeaseBased");
    return;
  }
#endif
  if (lead() == kNone) return;
  info(hex(id()), " forgetting leader ", hex(lead()), " at term ", term_);
  as<Follower>().lead = kNone;
}

}  // namespace raft
