#include "server/driver/merged_appends.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace server {
namespace {

using Messages = std::vector<raftpb::Message>;

// An append of the entries after `index`, up to `last`.
raftpb::Message appendTo(raft::NodeId to, raft::Index index, raft::Index last,
                         raft::Index commit = 0, std::size_t entryBytes = 1) {
  raftpb::Message m{.type = raftpb::MessageType::MsgApp,
                    .to = to,
                    .from = 1,
                    .term = 2,
                    .logTerm = index <= 10 ? 1U : 2U,
                    .index = index,
                    .commit = commit};
  for (raft::Index i = index + 1; i <= last; ++i) {
    m.entries.push_back({.term = 2, .index = i, .data = std::string(entryBytes, 'x')});
  }
  return m;
}

raft::ReadyPtr readyWith(Messages messages) {
  raft::Ready rd;
  rd.entries = appendTo(0, 10, 15).entries;
  rd.messages = std::move(messages);
  return std::make_shared<const raft::Ready>(std::move(rd));
}

TEST(MergedAppends, HaveAllEntriesAndTheNewestCommitIndexForEachFollower) {
  const raft::ReadyPtr rd =
      readyWith({appendTo(2, 10, 12, 8), appendTo(3, 11, 12, 8), appendTo(2, 12, 12, 9),
                 appendTo(3, 12, 12, 9), appendTo(2, 12, 15, 10)});
  EXPECT_EQ(*withMergedAppends(rd),
            *readyWith({appendTo(2, 10, 15, 10), appendTo(3, 11, 12, 9)}));
}

TEST(MergedAppends, LeaveAllOtherMessagesAlone) {
  raftpb::Message laterTerm = appendTo(2, 12, 13);
  laterTerm.term = 4;
  raftpb::Message response = appendTo(2, 12, 12);
  response.type = raftpb::MessageType::MsgAppResp;
  const std::size_t half = kMaxMergedBytes / 2;
  for (const Messages& messages : std::vector<Messages>{
           {},
           {appendTo(2, 10, 12), appendTo(3, 12, 13)},
           {appendTo(2, 10, 12), appendTo(2, 13, 14)},  // a gap
           {appendTo(2, 10, 12), appendTo(2, 11, 14)},  // a retransmission
           {appendTo(2, 10, 12), laterTerm},
           {appendTo(2, 10, 12), response, appendTo(2, 12, 13)},
           {appendTo(2, 10, 11, 0, half), appendTo(2, 11, 12, 0, half + 1)}}) {
    const raft::ReadyPtr rd = readyWith(messages);
    EXPECT_EQ(withMergedAppends(rd), rd) << "the Ready is not even copied";
  }
}

}  // namespace
}  // namespace server
