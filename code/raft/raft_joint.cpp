// Joint consensus: changing any number of members at once (§6).
//
// One entry enters a joint configuration, in which decisions need a majority of both the
// old and the new voters, and a second entry leaves it. After applying the first entry,
// the leader either proposes the second automatically or waits for the application.
//
// Tested by raft/raft_joint_test.cpp and raft/raft_joint_quorum_test.cpp.
#include <utility>

#include "raft/confchange/entry.hpp"
#include "raft/raft.hpp"

namespace raft {

using raftpb::ConfChangeV2;
using raftpb::Message;
using raftpb::MessageType;
using enum raftpb::ConfChangeTransition;

// With the automatic transition, an empty change leaves the joint configuration and a
// single change is applied directly. Several changes always use joint consensus, because
// whether they are safe without it depends on the current members.
base::Result<tracker::ProgressTracker> Raft::changed(const confchange::Changer& changer,
                                                     const ConfChangeV2& change) {
  switch (change.transition) {
    case ConfChangeTransitionAuto:
      if (change.changes.empty()) return changer.leaveJoint();
      if (change.changes.size() == 1) return changer.simple(change.changes);
      return changer.enterJoint(true, change.changes);
    case ConfChangeTransitionJointImplicit:
      return changer.enterJoint(true, change.changes);
    case ConfChangeTransitionJointExplicit:
      return changer.enterJoint(false, change.changes);
  }
  return base::Errc::UnexpectedConfType;  // never guess what a later version means
}

// Proposes leaving the joint configuration. Retried whenever entries are applied, because
// the proposal is dropped during a leadership transfer.
void Raft::maybeLeaveJoint() {
  const Leader* const leader = std::get_if<Leader>(&role_);
  if (leader == nullptr || !trk_.config.autoLeave ||
      raftLog_.applied() < leader->pendingConfIndex) {
    return;
  }
  Message m{.type = MessageType::MsgProp};
  m.entries.push_back({.type = raftpb::EntryType::EntryConfChangeV2});
  const std::string joint = toString(trk_.config);
  if (const Error refused = step(std::move(m))) {
    debug("not initiating automatic transition out of joint configuration ", joint, ": ",
          refused.message());
  } else {
    info("initiating automatic transition out of joint configuration ", joint);
  }
}

}  // namespace raft
