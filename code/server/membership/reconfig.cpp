// Counts the voters that would be active after a membership change. Tested by
// server/membership/reconfig_test.cpp.
#include "server/membership/reconfig.hpp"

#include <algorithm>

namespace server {

using raftpb::ConfChangeType;

bool keepsQuorum(std::vector<MemberInfo> members, ConfChangeType type,
                 const MemberInfo& changed, const IsActive& isActive) {
  const auto isLearner = [](const MemberInfo& each) { return each.isLearner; };
  const auto isChanged = [&](const MemberInfo& each) { return each.id == changed.id; };
  const bool isAdded = type == ConfChangeType::ConfChangeAddNode;
  const bool isRemoved = type == ConfChangeType::ConfChangeRemoveNode;
  const auto found = std::ranges::find_if(members, isChanged);
  const bool isKnown = found != members.end();
  const bool isVoter = isKnown && !found->isLearner;
  if (!isAdded && !(isRemoved && isVoter)) return true;  // the voters do not change

  std::erase_if(members, isLearner);
  std::erase_if(members, isChanged);
  if (isAdded) members.push_back(changed);
  const auto voters = std::ranges::ssize(members);
  const auto active = std::ranges::count_if(members, isActive, &MemberInfo::id);
  return active > voters / 2 || (isAdded && !isKnown && voters == 2);
}

}  // namespace server
