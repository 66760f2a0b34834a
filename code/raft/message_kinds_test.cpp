#include "raft/message_kinds.hpp"

#include <gtest/gtest.h>

#include <set>

#include "raft/every_type_test.hpp"

namespace {

using raftpb::MessageType;
using enum raftpb::MessageType;

/// Checks that `predicate` is true for exactly the given types.
void expectOnly(bool (*predicate)(MessageType), const std::set<MessageType>& types) {
  for (const MessageType type : raft::test::everyType()) {
    EXPECT_EQ(predicate(type), types.contains(type)) << raftpb::name(type);
  }
}

TEST(MessageKinds, FourTypesAreAboutVotes) {
  expectOnly(raft::isAboutVotes, {MsgVote, MsgVoteResp, MsgPreVote, MsgPreVoteResp});
}

TEST(MessageKinds, ThreeTypesMeanTheSameInEveryTerm) {
  expectOnly(raft::isForAnyTerm, {MsgProp, MsgReadIndex, MsgForgetLeader});
}

TEST(MessageKinds, ThreeTypesArePromises) {
  expectOnly(raft::isPromise, {MsgAppResp, MsgVoteResp, MsgPreVoteResp});
}

}  // namespace
