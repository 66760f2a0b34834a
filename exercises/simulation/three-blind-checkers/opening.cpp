// Three checkers that miss a violation: tests of sim::Judge.
#include <gtest/gtest.h>

#include "raft/memory_storage.hpp"
#include "sim/judge.hpp"

raftpb::Message vote(raft::NodeId voter, raft::NodeId candidate, raft::Term term) {
  return {.type = raftpb::MessageType::MsgVoteResp,
          .to = candidate,
          .from = voter,
          .term = term};
}
