// The output of the storage thread directives, and the work that a crash discards. etcd's
// own test files cover normal operation; see interaction_test.cpp.
#include <gtest/gtest.h>

#include <string>

#include "rafttest/ask_test.hpp"
#include "rafttest/label.hpp"
#include "rafttest/trace.hpp"

namespace {

using rafttest::InteractionEnv;

struct EnvThreads : testing::Test {
  EnvThreads() {
    say("log-level none");
    say("add-nodes 3 voters=(1,2,3) index=10 async-storage-writes=true");
    say("campaign 1");
    say("stabilize");
  }
  std::string say(const std::string& line) { return rafttest::say(env, line); }
  raft::Index written(raft::NodeId id) {
    return env.nodes()[id - 1]->storage->lastIndex();
  }
  rafttest::Trace trace;
  InteractionEnv env{&trace};
};

TEST_F(EnvThreads, EachDirectiveProcessesOneWorkItem) {
  EXPECT_EQ(say("process-append-thread 1"), "ok");
  say("log-level info");
  EXPECT_EQ(say("process-append-thread 1"), "no append work to perform");
  EXPECT_EQ(say("process-apply-thread 1"), "no apply work to perform");
  say("propose 1 a");
  say("process-ready 1");
  EXPECT_EQ(written(1), 11u);
  say("process-append-thread 1");
  EXPECT_EQ(written(1), 12u);
}

// Messages between a node and its storage threads do not cross the network.
TEST_F(EnvThreads, StorageResponsesAreNeverDropped) {
  say("propose 1 a");
  say("process-ready 1");
  say("process-append-thread 1");
  say("partition 1");
  say("deliver-msgs drop=(1,2,3)");
  say("deliver-msgs 1");
  say("heal");
  say("tick-heartbeat 1");
  say("stabilize");
  EXPECT_EQ(env.nodes()[0]->raw->status().hardState.commit, 12u);
}

TEST_F(EnvThreads, CrashDiscardsPendingWrites) {
  say("propose 1 a");
  say("process-ready 1");
  say("crash 1");
  say("restart 1");
  say("log-level info");
  EXPECT_EQ(say("process-append-thread 1"), "no append work to perform");
  EXPECT_EQ(written(1), 11u);
}

// The entry is applied, but neither the node nor the stored commit index reflects that.
TEST_F(EnvThreads, WhatWasAppliedIsNotAppliedAgainAfterACrash) {
  say("propose 1 a");
  for (const char* id : {"1", "2", "1"}) {
    say(std::string("process-ready ") + id);
    say(std::string("process-append-thread ") + id);
    say("deliver-msgs 1 2");
  }
  say("process-ready 2");
  say("process-apply-thread 2");
  const auto storage = env.nodes()[1]->storage;
  ASSERT_EQ(storage->snapshot()->data, "a");
  ASSERT_EQ(storage->initialState().hardState.commit, 11u);
  say("crash 2");
  say("restart 2");
  say("tick-heartbeat 1");
  say("stabilize");
  EXPECT_EQ(storage->snapshot()->data, "a");
  EXPECT_EQ(env.nodes()[1]->raw->status().applied, 12u);
}

// The storage threads have no columns in a diagram, so the node's column shows their
// work.
TEST_F(EnvThreads, TraceRecordsTheirWork) {
  say("propose 1 a");
  say("process-ready 1");
  const std::size_t before = trace.events().size();
  say("process-append-thread 1");
  say("deliver-msgs 1");
  ASSERT_EQ(trace.events().size(), before + 2)
      << "messages between a node and its storage threads are not traced";
  EXPECT_NE(trace.events()[before].find("writes 1/12"), std::string::npos);
  EXPECT_NE(trace.events()[before + 1].find("report t1 1/12"), std::string::npos);
}

TEST(WorkLabel, ShowsTheFirstAndLastEntry) {
  using raftpb::MessageType;
  raftpb::Message m{.type = MessageType::MsgStorageAppend};
  EXPECT_EQ(rafttest::workLabel(m), "writes nothing");
  m.term = 3;
  m.commit = 11;
  EXPECT_EQ(rafttest::workLabel(m), "writes term 3, commit 11");
  m.entries = {{.term = 1, .index = 12}, {.term = 3, .index = 13}};
  EXPECT_EQ(rafttest::workLabel(m), "writes 1/12 to 3/13");
  m.type = MessageType::MsgStorageApply;
  EXPECT_EQ(rafttest::workLabel(m), "applies 12 to 13");
}

}  // namespace
