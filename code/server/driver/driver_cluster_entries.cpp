// Applies cluster entries on the Ready thread, because they change the Cluster. Tested by
// server/membership/cluster_entries_test.cpp.
#include "server/driver/driver.hpp"

namespace server {

// Returns the result of Member::applyMembership. Cluster entries and membership changes
// take effect in log order, so that the result does not depend on the batches.
std::ptrdiff_t Driver::applyToCluster(const raftpb::Entries& entries,
                                      const Member::ApplyConfChange& applyConfChange) {
  if (!limits_.isEtcdMember) return member_.applyMembership(entries, applyConfChange);
  auto next = entries.begin();
  const auto applyUntilChange = [&] {
    for (; next != entries.end() && next->type == raftpb::EntryType::EntryNormal;
         ++next) {
      cluster_.applyEntry(clusterEntryIn(next->data.view()));
    }
  };
  applyUntilChange();
  return member_.applyMembership(entries, [&](const raftpb::ConfChangeV2& change) {
    raftpb::ConfState members = applyConfChange(change);
    ++next;
    if (!members.voters.empty()) applyUntilChange();  // or a snapshot has overtaken them
    return members;
  });
}

}  // namespace server
