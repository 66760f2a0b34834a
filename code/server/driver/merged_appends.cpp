// Merges the appends of a Ready. Tested by server/driver/merged_appends_test.cpp.
#include "server/driver/merged_appends.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "raftpb/size.hpp"

namespace server {
namespace {

bool isAppend(const raftpb::Message& m) {
  return m.type == raftpb::MessageType::MsgApp;
}

// A leader never changes its own log, so equal terms and adjacent indexes suffice.
bool canMerge(const raftpb::Message& first, const raftpb::Message& next) {
  return first.term == next.term && first.index + first.entries.size() == next.index &&
         raftpb::payloadsSize(first.entries) + raftpb::payloadsSize(next.entries) <=
             kMaxMergedBytes;
}

}  // namespace

raft::ReadyPtr withMergedAppends(raft::ReadyPtr rd) {
  std::vector<raftpb::Message> messages;
  for (const raftpb::Message& m : rd->messages) {
    const auto last = std::find_if(messages.rbegin(), messages.rend(),
                                   [&](const auto& each) { return each.to == m.to; });
    if (isAppend(m) && last != messages.rend() && isAppend(*last) && canMerge(*last, m)) {
      last->entries.insert(last->entries.end(), m.entries.begin(), m.entries.end());
      last->commit = m.commit;
    } else {
      messages.push_back(m);
    }
  }
  if (messages.size() == rd->messages.size()) return rd;
  auto merged = std::make_shared<raft::Ready>(*rd);
  merged->messages = std::move(messages);
  return merged;
}

}  // namespace server
