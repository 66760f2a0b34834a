// Tests Node::forgetLeader.
#include <gtest/gtest.h>

#include <future>

#include "node/locked_storage.hpp"
#include "node/node.hpp"
#include "node/start.hpp"

namespace {

using raftpb::Message;
using raftpb::MessageType;

TEST(ForgetLeader, SendsOneMessageToTheLoopAndWaitsForNoResult) {
  node::Doors doors;
  node::Node node(doors);
  auto returned = std::async(std::launch::async,
                             [&] { return node.forgetLeader(csp::background()); });
  EXPECT_EQ(doors.recvc.recv(), Message{.type = MessageType::MsgForgetLeader});
  EXPECT_EQ(returned.get(), base::Error());
}

TEST(ForgetLeader, IsDoneByTheLoop) {
  const auto node = node::restartNode({.id = 1, .storage = node::memoryOf({1, 2, 3})});
  const Message heard{.type = MessageType::MsgHeartbeat, .to = 1, .from = 2, .term = 1};
  EXPECT_EQ(node->step(csp::background(), heard), base::Error());
  EXPECT_EQ(node->status().softState.lead, 2U);
  EXPECT_EQ(node->forgetLeader(csp::background()), base::Error());
  EXPECT_EQ(node->status().softState.lead, raft::kNone);
}

}  // namespace
