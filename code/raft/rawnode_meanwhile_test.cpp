// Tests of messages and ticks that arrive between ready() and advance(), while the
// application is writing to disk.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/rawnode_test.hpp"

namespace raft::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using enum raftpb::MessageType;

// While node 1 writes entry 3 of term 1, two elections take place: term 2 replaces entry
// 2, and in term 3 node 1 leads again and appends another entry 3. The completed write
// then refers to an entry that no longer exists.
// INV-READY-2
TEST(Meanwhile, OwnAckOfAReplacedEntryDoesNotCountForTheNewOne) {
  Application app = leaderOfThree();
  EXPECT_EQ(app.node->propose("a"), Error());
  EXPECT_EQ(app.node->propose("b"), Error());
  const Ready out = app.node->ready();
  ASSERT_EQ(out.entries.size(), 2u);

  std::ignore = app.node->step(append(3, 2, {1, 1}, {entry(2, 2)}));
  std::ignore = app.node->campaign();
  for (const NodeId voter : {NodeId{2}, NodeId{3}}) {
    std::ignore =
        app.node->step({.type = MsgVoteResp, .to = 1, .from = voter, .term = 3});
  }
  ASSERT_EQ(app.node->lead(), 1u);
  app.write(out);
  app.node->advance(out);
  EXPECT_EQ(app.node->progress().at(1).match(), 2u) << "entry 3 of term 3 is on no disk";

  std::ignore = app.node->step(acknowledges(2, 3, 3));
  EXPECT_EQ(app.node->status().hardState.commit, 0u) << "it is on one disk of three";
  app.settle();
  EXPECT_EQ(app.node->status().hardState.commit, 3u)
      << "entry 3 is now on two disks of three";
}

// A leader of term 3 sends entries of older terms. The storage response must identify the
// last entry by that entry's own term.
TEST(Meanwhile, AWriteOfOlderTermsEntriesIsRecognized) {
  std::vector<std::string> lines;
  Application app(
      {.id = 1, .logger = [&](Level, const std::string& line) { lines.push_back(line); }},
      disk({1, 2, 3}));
  std::ignore = app.node->step(append(2, 3, {}, {entry(1, 1), entry(2, 2)}));
  app.settle();
  for (const std::string& line : lines) EXPECT_THAT(line, Not(HasSubstr("mismatched")));
}

TEST(Meanwhile, ACommitIsHandedOutInTheNextReady) {
  Application app = leaderOfThree();
  EXPECT_EQ(app.node->propose("a"), Error());
  app.settle();
  std::ignore = app.node->step(acknowledges(2, 1));
  const Ready out = app.node->ready();
  EXPECT_EQ(out.committedEntries, std::vector<Entry>{entry(1, 1)});

  std::ignore = app.node->step(acknowledges(2, 2));
  const auto next = app.node->readyWithoutAccept().committedEntries;
  EXPECT_EQ(next, (std::vector<Entry>{entry(1, 2, "a")}))
      << "no entry is delivered twice";
  EXPECT_EQ(app.node->status().applied, 0u)
      << "an entry counts as applied only after advance()";
  app.write(out);
  app.node->advance(out);
  EXPECT_EQ(app.node->status().applied, 1u)
      << "advance() covers only the entries of its own Ready";
  app.settle();
  EXPECT_EQ(app.node->status().applied, 2u);
}

TEST(Meanwhile, VoteResponseWaitsForItsOwnWrite) {
  Application app = leaderOfThree();
  EXPECT_EQ(app.node->propose("a"), Error());
  const Ready out = app.node->ready();
  std::ignore = app.node->step(
      {.type = MsgVote, .to = 1, .from = 3, .term = 2, .logTerm = 1, .index = 9});
  app.write(out);
  app.node->advance(out);

  const Ready next = app.turn();
  EXPECT_EQ(next.hardState, (HardState{.term = 2, .vote = 3}));
  EXPECT_THAT(next.messages,
              ElementsAre(Message{.type = MsgVoteResp, .to = 3, .from = 1, .term = 2}));
  EXPECT_TRUE(next.mustSync);
}

// Applied entries count as applied even if the leader changes before advance().
TEST(Meanwhile, AppliedIndexAdvancesAfterLosingLeadership) {
  Application app = leaderOfThree({.maxUncommittedEntriesSize = 8});
  EXPECT_EQ(app.node->propose("12345678"), Error());
  app.settle();
  std::ignore = app.node->step(acknowledges(2, 2));
  const Ready out = app.node->ready();
  ASSERT_EQ(out.committedEntries.size(), 2u);

  std::ignore = app.node->step({.type = MsgHeartbeat, .to = 1, .from = 2, .term = 2});
  app.write(out);
  app.node->advance(out);
  EXPECT_EQ(app.node->status().applied, 2u);
  EXPECT_THAT(app.turn().committedEntries, IsEmpty());
}

// Ticks continue while the disk writes.
TEST(Meanwhile, TimePassesAndHeartbeatsWaitForTheNextReady) {
  Application app = leaderOfThree();
  EXPECT_EQ(app.node->propose("a"), Error());
  const Ready out = app.node->ready();
  for (int tick = 0; tick < 3; ++tick) app.node->tick();
  app.write(out);
  app.node->advance(out);
  std::size_t beats = 0;
  for (const Message& m : app.turn().messages) beats += m.type == MsgHeartbeat;
  EXPECT_EQ(beats, 6u) << "three ticks, two followers";
}

}  // namespace
}  // namespace raft::test
