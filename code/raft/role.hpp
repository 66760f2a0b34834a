// The state that belongs to each role: follower, candidate and leader.
//
// A role change assigns a whole new struct, so no state of the previous role can be left
// over by mistake. The term and the vote outlive a role and are fields of Raft.
//
// etcd keeps this state in fields of type raft, in raft.go, and clears them in reset.
// Tested by raft/raft_election_test.cpp.
#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#if STAGE >= READ_INDEX
#include "raft/read_only.hpp"
#endif
#include "raft/ready.hpp"
#include "raft/tracker/tracker.hpp"
#include "raftpb/message.hpp"

namespace raft {

/// The kind of campaign that a node starts.
enum class CampaignType : std::uint8_t {
  CampaignElection,  ///< An election, after a timeout or on request.
#if STAGE >= PREVOTE
  CampaignPreElection,  ///< A pre-election, which does not increment the term.
#endif
#if STAGE >= TRANSFER
  CampaignTransfer,  ///< An election that the leader requested for a transfer.
#endif
};

/// The parameters of a campaign's vote requests.
struct Ballot {
  Term term;                     ///< The term that the candidate wants to lead.
  raftpb::MessageType request;   ///< MsgVote, or MsgPreVote in a pre-election.
  raftpb::MessageType response;  ///< The matching response type.
  base::Bytes context = {};      ///< Sent with each request.
};

/// The state of a follower: the leader of its term, or kNone if the leader is unknown.
struct Follower {
  NodeId lead = kNone;
};

/// The state of a candidate: the votes that it has received.
struct Candidate {
  tracker::Votes votes = {};
#if STAGE >= PREVOTE
  bool asksFirst = false;  // true for a pre-candidate, whose `votes` are pre-votes
#endif
};

/// The state that only a leader has.
struct Leader {
  int heartbeatElapsed = 0;  // ticks since its last heartbeat
#if STAGE >= TRANSFER
  NodeId leadTransferee = kNone;  // the target of a leadership transfer
#endif
#if STAGE >= MEMBERSHIP
  Index pendingConfIndex = 0;  // must be applied before the next membership change
#endif
#if STAGE >= READY
  std::uint64_t uncommittedSize = 0;  // bytes of data not yet applied
#endif
#if STAGE >= READ_INDEX
  ReadOnly readOnly = {};  // reads that await confirmation
  // Reads that wait for the first committed entry of this term.
  std::vector<raftpb::Message> pendingReadIndexMessages = {};
#endif
};

/// A node's current role, with that role's state.
using Role = std::variant<Follower, Candidate, Leader>;

/// Returns the StateType that corresponds to a role.
constexpr StateType stateOf(const Follower&) {
  return StateType::StateFollower;
}
#if STAGE >= PREVOTE
constexpr StateType stateOf(const Candidate& candidate) {
  return candidate.asksFirst ? StateType::StatePreCandidate : StateType::StateCandidate;
}
#else
constexpr StateType stateOf(const Candidate&) {
  return StateType::StateCandidate;
}
#endif
constexpr StateType stateOf(const Leader&) {
  return StateType::StateLeader;
}

}  // namespace raft
