// Collects the evidence that members have run from the membership changes in the log.
// Tested by server/membership/started_members_test.cpp.
#include "server/membership/started_members.hpp"

#include <algorithm>

#include "raft/confchange/entry.hpp"

namespace server {
namespace {

void note(Cluster& written, const raftpb::ConfChangeV2& change) {
  const auto isRemoval = [](const raftpb::ConfChangeSingle& single) {
    return single.type == raftpb::ConfChangeType::ConfChangeRemoveNode;
  };
  if (std::ranges::none_of(change.changes, isRemoval)) written.apply(change);
}

}  // namespace

void StartedMembers::open(const raft::Storage& log) {
  Cluster all;
  all.restore(applied_.save());
  forEachChange(log, log.lastIndex(),
                [&](const raftpb::ConfChangeV2& change) { note(all, change); });
  written_.restore(all.save());
}

void StartedMembers::take(const raftpb::Entries& entries) {
  for (const raftpb::Entry& entry : entries) {
    if (const auto change = raft::confchange::changeIn(entry)) note(written_, *change);
  }
}

std::vector<MemberInfo> StartedMembers::members() const {
  std::vector<MemberInfo> members = applied_.members();
  for (const MemberInfo& member : written_.members()) {
    const bool hasBegun = member.isPromoted || !member.clientUrls.empty();
    if (!hasBegun || applied_.isIdRemoved(member.id)) continue;
    auto known = std::ranges::find(members, member.id, &MemberInfo::id);
    if (known == members.end()) known = members.insert(known, {.id = member.id});
    known->isPromoted = true;
  }
  return members;
}

}  // namespace server
