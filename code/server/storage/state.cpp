// Combines the membership and the application's state in a snapshot, and separates them
// again. Tested by server/server_test.cpp.
#include "server/storage/state.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/incoming.hpp"

namespace server {
namespace {

// Returns the data after the length-prefixed membership.
std::string_view afterMembers(std::string_view state) {
  constexpr std::size_t kLength = 8;
  rafthttp::Incoming in;
  in.add(state.substr(0, kLength));
  const auto size = in.number();
  if (!size || *size > state.size() - kLength) return {};  // restore() checks this
  return state.substr(kLength + *size);
}

// Cancels the parts of `change` that `cluster` rejects, and applies the rest.
raftpb::ConfState applyAllowed(Cluster& cluster, raftpb::ConfChangeV2& change,
                               const Member::ApplyConfChange& ofRaft) {
  for (raftpb::ConfChangeSingle& single : change.changes) {
    if (!cluster.allows(single, change.context.view())) {
      single.nodeId = raft::kNone;  // Raft skips it
    }
  }
  raftpb::ConfState members = ofRaft(change);
  cluster.apply(change);
  return members;
}

}  // namespace

unsigned formatOfState(std::string_view state) {
  return rafthttp::formatOf(afterMembers(state));
}

void State::apply(const raftpb::Entry& entry) {
  format_ = std::max(format_, rafthttp::formatOf(entry.data.view()));
#if STAGE >= JOIN_ETCD
  if (askEtcds) {
    applyingIndex = entry.index;
    if (application_.applyAmongEtcds(entry, askEtcds)) needsSnapshot = true;
    return;
  }
#endif
  application_.apply(entry);
}

std::string State::save() const {
  return saveWith(cluster_.save());
}

std::string State::saveWith(std::string_view members) const {
  std::string state;
  rafthttp::putFrame(state, members);
  return state + rafthttp::markOf(format_) + application_.save();
}

void State::restore(std::string_view state) {
  restoreMembers(state);
  restoreApplication(state);
}

// Formats stops a member whose snapshot is too new to be read.
void State::restoreMembers(std::string_view state) {
  if (formatOfState(state) > rafthttp::kNewestFormat) return;
  rafthttp::Incoming in;
  in.add(state.substr(0, state.size() - afterMembers(state).size()));
  const auto members = in.frame();
  RAFT_CHECK(members, "a snapshot begins with the members");
  cluster_.restore(*members);
#if STAGE >= AUTH
  cluster_.restoreRecords(*members);
#endif
}

void State::restoreApplication(std::string_view state) {
  format_ = formatOfState(state);
  if (format_ > rafthttp::kNewestFormat) return;
  application_.restore(rafthttp::contentOf(afterMembers(state)));
}

// The membership and the format mark stay in the snapshot.
std::string_view State::fileIn(std::string_view state) const {
  return application_.fileIn(rafthttp::contentOf(afterMembers(state)));
}

raftpb::ConfState State::applyConfChange(raftpb::ConfChangeV2 change,
                                         const Member::ApplyConfChange& ofRaft) {
#if STAGE >= JOIN_ETCD
  decideLearners();
  // A replay that knows the release must not reverse this change.
  if (!cluster_.undecidedLearners().empty()) needsSnapshot = true;
  raftpb::ConfState members = applyAllowed(cluster_, change, ofRaft);
  if (askEtcds && cluster_.omitsLearnerFlag(change)) {
    followLearnerUpdate(change.changes.front().nodeId);
  }
  return members;
#else
  return applyAllowed(cluster_, change, ofRaft);
#endif
}
#if STAGE >= JOIN_ETCD

// An older etcd lists a learner as a voter after it has updated the learner's URLs,
// although Raft keeps the learner. That etcd then rejects the learner's promotion, so a
// member that listed a learner would end up with other voters. While the release is
// unknown, the learner is therefore undecided, and this member proposes no promotion.
void State::followLearnerUpdate(raft::NodeId id) {
  const bool isKnown = knowsEtcds();
  if (askEtcds(EtcdFix::LearnerUpdate).value_or(false)) cluster_.clearLearnerFlag(id);
  cluster_.setUndecided(id, !isKnown);  // last, because askEtcds consults this flag
  needsSnapshot = true;
}

bool State::decideLearners() {
  const std::set<raft::NodeId> undecided = cluster_.undecidedLearners();
  if (undecided.empty() || !askEtcds || !knowsEtcds()) return false;
  // If the last etcd has left without reporting, the other members may list a voter.
  if (!askEtcds(EtcdFix::LearnerUpdate).has_value()) return false;
  for (const raft::NodeId id : undecided) followLearnerUpdate(id);
  return true;
}
#endif

}  // namespace server
