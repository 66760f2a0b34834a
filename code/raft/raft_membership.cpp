// Membership changes in a running cluster (§6, thesis §4).
//
// A change is a log entry, and takes effect on each node when that node applies it. Some
// nodes may therefore use the old configuration while others use the new one. This is
// safe if every old majority overlaps every new majority, which holds when one voter is
// added or removed. A second change must wait until the first is applied.
//
// The leader enforces this rule. It cannot reject a single entry of a proposal, so it
// replaces a premature change with an empty entry, which has no effect.
//
// Tested by raft/raft_membership_test.cpp and raft/membership_storm_test.cpp.
#include <string>
#include <utility>

#include "base/check.hpp"
#include "raft/confchange/confchange.hpp"
#include "raft/confchange/entry.hpp"
#include "raft/raft.hpp"

namespace raft {

using base::text;
using confchange::Changer;
using confchange::Members;
using raftpb::ConfChangeV2;
using raftpb::Entry;
using raftpb::Message;

// A removed leader remains leader until it is replaced, but accepts no proposals.
bool Raft::isNoMember(Message&) {
  return trk_.find(id()) == nullptr;
}

// The proposal may still be dropped for its size after pendingConfIndex is set. Later
// changes then wait until another entry at that index is applied, as in etcd.
bool Raft::blanksConfChanges(Message& proposal) {
  Index index = raftLog_.lastIndex();
  for (Entry& entry : proposal.entries) {
    ++index;
    const std::optional<ConfChangeV2> change = confchange::changeIn(entry);
    if (!change) continue;
    const std::string objection = objectionTo(*change);
    if (objection.empty() || config_.disableConfChangeValidation) {
      as<Leader>().pendingConfIndex = index;
      continue;
    }
    info(hex(id()), " ignoring conf change ", confchange::describe(*change),
         " at config ", toString(trk_.config), ": ", objection);
    entry = {};
  }
  return false;
}

// Returns the reason why the change cannot be accepted now, or "" if it can.
std::string Raft::objectionTo(const ConfChangeV2& change) const {
  const Index pending = std::get<Leader>(role_).pendingConfIndex;
  if (pending > raftLog_.applied()) {
    return text("possible unapplied conf change at index ", pending, " (applied to ",
                raftLog_.applied(), ")");
  }
#if STAGE >= JOINT
  // An empty change with an explicit or implicit transition would enter a joint
  // configuration twice. etcd accepts it here and panics when applying it.
  const bool isJoint = trk_.config.voters.isJoint();
  const bool isEmpty = change.changes.empty();
  const bool isAuto =
      change.transition == raftpb::ConfChangeTransition::ConfChangeTransitionAuto;
  if (isJoint && !(isEmpty && isAuto)) return "must transition out of joint config first";
  if (!isJoint && isEmpty) return "not in joint state; refusing empty conf change";
  return "";
#else
  return change.changes.size() == 1 ? "" : "one change at a time";
#endif
}

raftpb::ConfState Raft::applyConfChange(const ConfChangeV2& change) {
  const Changer changer{
      .members = trk_,
      .lastIndex = raftLog_.lastIndex(),
      .window = tracker::Inflights(config_.maxInflightMsgs, config_.maxInflightBytes)};
  base::Result<Members> members = changed(changer, change);
  RAFT_CHECK(members, members.error().message().c_str());
  switchToConfig(*std::move(members));
  return confStateFrom(trk_.config);
}

#if STAGE >= JOINT
#else
base::Result<Members> Raft::changed(const Changer& changer, const ConfChangeV2& change) {
  return changer.simple(change.changes);
}

#endif
// Updates the leader's state after a configuration change.
void Raft::leadNewMembers() {
  const tracker::Progress* const own = trk_.find(id());
  if (own == nullptr || own->isLearner()) {
    if (config_.stepDownOnRemoval) becomeFollower(term_, kNone);
    return;
  }
  if (maybeCommit()) {
    bcastAppend();  // a smaller quorum may already have the entries
  } else {
    // Probe new members now instead of at the next heartbeat.
    for (auto& [member, pr] : trk_.progress) {
      if (member != id()) maybeSendAppend(member, pr, false);
    }
  }
  NodeId& leadTransferee = as<Leader>().leadTransferee;
  if (!trk_.config.voters.contains(leadTransferee)) leadTransferee = kNone;
}

}  // namespace raft
