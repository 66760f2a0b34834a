// Tests the history of recent messages and changes of role.
#include "server/metrics/events.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace server {
namespace {

using raftpb::Message;
using raftpb::MessageType;

TEST(Events, SinceReturnsOnlyLaterEvents) {
  Events events;
  events.became(raft::StateType::StateLeader, 3);
  events.sent({.type = MessageType::MsgApp,
               .to = 2,
               .from = 1,
               .term = 3,
               .index = 6,
               .entries = {{.term = 3, .index = 7, .data = "tea"}}});
  EXPECT_NE(events.since(0).find(R"("kind":"state","term":3)"), std::string::npos);
  EXPECT_NE(events.since(1).find(R"("from":"1","to":"2","text":"MsgApp 7")"),
            std::string::npos);
  EXPECT_EQ(events.since(1).find("StateLeader"), std::string::npos);
  EXPECT_EQ(events.since(2), "[]");
}

TEST(Events, OmitHeartbeats) {
  Events events;
  events.sent({.type = MessageType::MsgHeartbeat, .to = 2, .from = 1});
  events.received({.type = MessageType::MsgHeartbeatResp, .to = 1, .from = 2});
  EXPECT_EQ(events.since(0), "[]");
}

TEST(Events, DropTheOldestAboveTheLimit) {
  Events events;
  for (int i = 0; i < 1000; ++i) events.received({.type = MessageType::MsgVote});
  EXPECT_EQ(events.since(0).find(R"({"number":600,)"), std::string::npos);
  EXPECT_EQ(events.since(0).find(R"({"number":601,)"), 1U);
}

#if STAGE >= PLANTED_BUGS
TEST(EventHistory, NamesTheIndexOfAppendsAndOfTheirResponsesOnly) {
  using std::chrono::microseconds;
  const auto now = [] {
    const auto time = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<microseconds>(time).count();
  };
  const auto before = now();
  Events events;
  events.received({.type = MessageType::MsgAppResp, .index = 6, .entries = {{}}});
  events.sent({.type = MessageType::MsgVote, .index = 6});
  const std::string all = events.since(0);
  EXPECT_NE(all.find(R"("text":"MsgAppResp 6","state":"StateFollower"},{"number":2,)"),
            std::string::npos);
  EXPECT_TRUE(all.ends_with(R"("text":"MsgVote","state":"StateFollower"}])"));
  const std::string start = R"([{"number":1,"at":)";
  ASSERT_TRUE(all.starts_with(start));
  const auto at = std::stoll(all.substr(start.size()));
  EXPECT_TRUE(before <= at && at <= now());
}
#endif

}  // namespace
}  // namespace server
