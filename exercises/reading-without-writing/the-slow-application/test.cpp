// The slow application: a read reaches a leader that has committed more than it has
// applied.
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "raft/rawnode_test.hpp"

namespace {

using raft::Index;
using raft::NodeId;
using raft::Ready;
using raft::test::acknowledges;
using raft::test::Application;
using raft::test::leaderOfThree;
using raftpb::Message;
using raftpb::MessageType;

// Node 1 leads nodes 2 and 3; the test plays both. Entries 1 and 2 are written.
class Leader : public testing::Test {
 protected:
  Leader() : app(leaderOfThree()) {
    std::ignore = app.node->propose("blue");
    app.settle();
  }
  // Requests a read and lets node 2 respond to any heartbeat. "" means no result.
  std::string read() {
    app.node->readIndex("x");
    std::string answers;
    while (app.node->hasReady()) {
      const Ready rd = app.turn();
      for (const auto& read : rd.readStates) answers += std::to_string(read.index);
      for (const Message& m : rd.messages) {
        if (m.type != MessageType::MsgHeartbeat || m.to != 2 || !reachable) continue;
        std::ignore = app.node->step({.type = MessageType::MsgHeartbeatResp,
                                      .to = 1,
                                      .from = 2,
                                      .term = 1,
                                      .context = m.context});
      }
    }
    return answers;
  }

  Application app;
  bool reachable = true;
};

// INV-READ_INDEX-1
TEST_F(Leader, ReturnsItsCommitIndex) {
  // As soon as entry 2 is committed, another node may apply it and respond to the client,
  // although the leader's own application has not applied the entry yet.
  std::ignore = app.node->step(acknowledges(2, 2));
  EXPECT_EQ(read(), "2") << "entry 2 was acknowledged, but the read would miss it";
}

TEST_F(Leader, DoesNotReturnAnUncommittedIndex) {
  std::ignore = app.node->step(acknowledges(2, 1));
  EXPECT_EQ(read(), "1")
      << "the read must not wait for entry 2, which may never be committed";
}

TEST_F(Leader, ConfirmsItsLeadershipBeforeItResponds) {
  std::ignore = app.node->step(acknowledges(2, 2));
  reachable = false;
  EXPECT_EQ(read(), "")
      << "the leader must not respond before a majority has confirmed its leadership";
}

}  // namespace
