// PreVote: a node checks that it could win before it starts an election (thesis §9.6).
//
// A partitioned node campaigns repeatedly and increments its term each time. When it
// rejoins, its higher term forces a healthy leader to step down. A pre-candidate instead
// keeps its term and increments it only after a majority has granted a pre-vote. With
// checkQuorum, a node that has a live leader grants none; see raft_check_quorum.cpp.
//
// Granting a pre-vote changes no term and persists no vote. A MsgPreVote carries the term
// that the election would have, which is the sender's term plus one.
//
// Tested by raft/raft_prevote_test.cpp.
#include "raft/raft.hpp"

namespace raft {

using quorum::VoteResult;
using raftpb::Message;
using raftpb::MessageType;

// Keeps the term, the vote and the timeout, because no new term has started.
void Raft::becomePreCandidate() {
  RAFT_CHECK(state() != StateType::StateLeader, "a leader does not campaign");
  role_ = Candidate{.asksFirst = true};
  info(hex(id()), " became pre-candidate at term ", term_);
}

Ballot Raft::standForPreElection() {
  becomePreCandidate();
  return {.term = term_ + 1,
          .request = MessageType::MsgPreVote,
          .response = MessageType::MsgPreVoteResp};
}

// Like stepCandidate, but counts pre-vote responses instead of vote responses.
Error Raft::stepPreCandidate(Message& m) {
  switch (m.type) {
    case MessageType::MsgPreVoteResp:
      handlePreVoteResp(m);
      return {};
    case MessageType::MsgVoteResp:
      return {};  // a late response from an abandoned election
    default:
      return stepCandidate(m);
  }
}

// A node may grant a pre-vote for a future term regardless of its vote in this term.
void Raft::handlePreVote(const Message& m) {
  answerVote(m, MessageType::MsgPreVoteResp, canVoteFor(m.from) || m.term > term_);
}

// Counts a pre-vote, and starts the real election once a majority has granted one.
void Raft::handlePreVoteResp(const Message& m) {
  switch (poll(m)) {
    case VoteResult::VoteWon:
      campaign(CampaignType::CampaignElection);
      break;
    case VoteResult::VoteLost:
      becomeFollower(term_, kNone);
      break;
    default:
      break;
  }
}

// A MsgPreVote with a higher term does not change this node's term.
bool Raft::considerPreVote(const Message& m) const {
  return !holdsToLeader(m);
}

// A granted pre-vote carries the requested term, which has not started. A rejection
// carries the sender's own term, which this node adopts because it is higher.
bool Raft::considerPreVoteResp(const Message& m) {
  return m.reject ? enterTerm(m, kNone) : true;
}

// Responds to a leader of an older term. That leader would ignore this node's vote
// requests, so this node sends a MsgAppResp, whose term makes the leader step down.
void Raft::tellOfOurTerm(const Message& m) {
  if (!config_.checkQuorum && !config_.preVote) return ignoreLowerTerm(m);
  send({.type = MessageType::MsgAppResp, .to = m.from});
}

// Rejects a pre-vote for a past term. The sender may be the only node whose log can win,
// and would retry forever if ignored. The rejection gives it this node's term.
void Raft::rejectPreVote(const Message& m) {
  info(describeVote(" rejected ", m, " from "));
  send(
      {.type = MessageType::MsgPreVoteResp, .to = m.from, .term = term_, .reject = true});
}

}  // namespace raft
