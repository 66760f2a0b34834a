// Leadership transfer to a chosen node (thesis §3.10).
//
// The transferee needs the whole log, so the leader stops accepting proposals, sends the
// missing entries, and then sends MsgTimeoutNow to start an election. The transferee
// marks its vote requests as a transfer, so that voters disregard the leader's lease.
//
// If the transfer does not finish within one election timeout, the leader accepts
// proposals again.
//
// Tested by raft/raft_transfer_test.cpp.
#include "raft/describe.hpp"
#include "raft/raft.hpp"

namespace raft {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

namespace {

constexpr std::string_view kCampaignTransfer = "CampaignTransfer";  // the same as in etcd

}  // namespace

NodeId Raft::leadTransferee() const {
  const auto* const leader = std::get_if<Leader>(&role_);
  return leader == nullptr ? kNone : leader->leadTransferee;
}

// `m.from` is the transferee, not the node that requested the transfer.
void Raft::handleTransferLeader(const Message& m, tracker::Progress& pr) {
  if (pr.isLearner()) {
    debug(hex(id()), " is learner. Ignored transferring leadership");
    return;
  }
  NodeId& leadTransferee = as<Leader>().leadTransferee;
  const std::string we = text(hex(id()), " [term ", term_, "] ");
  if (leadTransferee == m.from) {
    info(we, "transfer leadership to ", hex(m.from),
         " is in progress, ignores request to same node ", hex(m.from));
    return;
  }
  if (leadTransferee != kNone) {
    info(we, "abort previous transferring leadership to ", hex(leadTransferee));
    leadTransferee = kNone;
  }
  if (m.from == id()) {
    debug(hex(id()), " is already leader. Ignored transferring leadership to self");
    return;
  }
  info(we, "starts to transfer leadership to ", hex(m.from));
  startTransfer(m.from, pr);
}

void Raft::startTransfer(NodeId to, tracker::Progress& pr) {
  as<Leader>().leadTransferee = to;
  electionElapsed_ = 0;  // it has an election timeout from now on
  if (pr.match() != raftLog_.lastIndex()) {
    sendAppend(to, pr);
    return;
  }
  sendTimeoutNow(to);
  info(hex(id()), " sends MsgTimeoutNow to ", hex(to), " immediately as ", hex(to),
       " already has up-to-date log");
}

// Sends MsgTimeoutNow once the transferee has acknowledged the whole log.
void Raft::finishTransfer(NodeId from, const tracker::Progress& pr) {
  if (from != as<Leader>().leadTransferee || pr.match() != raftLog_.lastIndex()) return;
  info(hex(id()), " sent MsgTimeoutNow to ", hex(from), " after received MsgAppResp");
  sendTimeoutNow(from);
}

void Raft::sendTimeoutNow(NodeId to) {
  send({.type = MessageType::MsgTimeoutNow, .to = to});
}

// Drops proposals during a transfer, because each new entry would delay it further.
bool Raft::handsOver(Message&) {
  const NodeId to = as<Leader>().leadTransferee;
  if (to == kNone) return false;
  debug(hex(id()), " [term ", term_, "] transfer leadership to ", hex(to),
        " is in progress; dropping proposal");
  return true;
}

// Forwards a transfer request to the leader. send() fills in the term again.
void Raft::forwardTransfer(Message& m) {
  m.term = 0;
  forward(m, "leader transfer msg");
}

// Campaigns without a pre-election, because the leader itself requested the election.
void Raft::handleTimeoutNow(const Message& m) {
  info(hex(id()), " [term ", term_, "] received MsgTimeoutNow from ", hex(m.from),
       " and starts an election to get leadership.");
  hup(CampaignType::CampaignTransfer);
}

// A candidate ignores MsgTimeoutNow, because it is already campaigning.
void Raft::ignoreTimeoutNow(const Message& m) const {
  debug(hex(id()), " [term ", term_, " state ", name(state()),
        "] ignored MsgTimeoutNow from ", hex(m.from));
}

Ballot Raft::standForTransfer() {
  Ballot ballot = standForElection();
  ballot.context = kCampaignTransfer;
  return ballot;
}

bool Raft::isTransfer(const Message& m) {
  return m.context == kCampaignTransfer;
}

}  // namespace raft
