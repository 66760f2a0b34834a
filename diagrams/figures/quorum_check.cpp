// Records whether the check before a membership change lets the change be proposed.
#include <algorithm>
#include <vector>

#include "recording.hpp"
#include "server/membership/reconfig.hpp"

namespace {

using figures::Json;
using raft::NodeId;
using raftpb::ConfChangeType;
using server::MemberInfo;

// The order is that of the labels in tools/drawing/figure_quorum_check.js.
enum class Change { Add, RemoveSecond, RemoveLast };

Json describe(const std::vector<MemberInfo>& voters, const server::IsActive& isActive) {
  std::vector<NodeId> active;
  std::vector<NodeId> inactive;
  for (const MemberInfo& voter : voters) {
    (isActive(voter.id) ? active : inactive).push_back(voter.id);
  }
  return Json::object(
      {{"active", active}, {"inactive", inactive}, {"quorum", voters.size() / 2 + 1}});
}

Json stateOf(NodeId last, bool isLastDown, Change change) {
  std::vector<MemberInfo> before;
  for (NodeId id = 1; id <= last; ++id) before.push_back({.id = id});
  const server::IsActive isActive = [&](NodeId id) {
    return id < last || (id == last && !isLastDown);  // a new member is not running yet
  };

  std::vector<MemberInfo> after = before;
  MemberInfo changed{.id = last + 1};
  auto type = ConfChangeType::ConfChangeAddNode;
  if (change == Change::Add) {
    after.push_back(changed);
  } else {
    changed.id = change == Change::RemoveLast ? last : 2;
    type = ConfChangeType::ConfChangeRemoveNode;
    std::erase(after, changed);
  }
  return Json::object(
      {{"before", describe(before, isActive)},
       {"after", describe(after, isActive)},
       {"isAccepted", server::keepsQuorum(before, type, changed, isActive)}});
}

}  // namespace

int main() {
  figures::record(
      {{"voters", {3, 4, 5}, 3}, {"down", {0, 1}, 1}, {"change", {0, 1, 2}, 0}},
      Json::object({}), [](const figures::Position& at) {
        return stateOf(static_cast<NodeId>(at[0]), at[1] == 1,
                       static_cast<Change>(at[2]));
      });
}
