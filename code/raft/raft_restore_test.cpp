// A follower that receives a snapshot either ignores it or replaces its log,
// configuration and state with it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "raft/rawnode_test.hpp"

namespace raft::test {
namespace {

using testing::IsEmpty;
using testing::SizeIs;
using enum MessageType;

const raftpb::ConfState kThree{.voters = {1, 2, 3}};

// Returns a MsgSnap from leader 1 to node 2.
Message snapshotAt(EntryId at, raftpb::ConfState members = kThree, Term term = 7) {
  auto snapshot = std::make_shared<raftpb::Snapshot>();
  snapshot->data = "the state";
  snapshot->metadata = {
      .confState = std::move(members), .index = at.index, .term = at.term};
  return {.type = MsgSnap, .to = 2, .from = 1, .term = term, .snapshot = snapshot};
}

Message appendAt(EntryId prev, Index commit, Term term = 7) {
  Message m{.type = MsgApp, .to = 2, .from = 1, .term = term};
  m.logTerm = prev.term;
  m.index = prev.index;
  m.entries = {entry(prev.term, prev.index + 1)};
  m.commit = commit;
  return m;
}

// Returns node 2 of three, with the given log and commit index on its disk.
Application followerWith(const std::vector<Term>& log, Index commit) {
  const HardState state{.term = log.empty() ? 0 : log.back(), .commit = commit};
  return Application({.id = 2, .applied = commit}, disk({1, 2, 3}, logOf(log), state));
}

Message answerOf(const Ready& rd) {
  EXPECT_THAT(rd.messages, SizeIs(1));
  return rd.messages.empty() ? Message() : rd.messages.front();
}

// etcd: TestRestore, TestRestoreFromSnapMsg.
TEST(RestoreSnapshot, ReplacesTheLogWithTheSnapshot) {
  Application app = followerWith({1, 1, 2}, 1);
  const Message m = snapshotAt({.term = 6, .index = 11});
  std::ignore = app.node->step(m);
  EXPECT_EQ(app.node->lead(), 1u);

  const Ready rd = app.turn();
  EXPECT_EQ(rd.snapshot, m.snapshot);
  EXPECT_THAT(rd.entries, IsEmpty());
  EXPECT_THAT(rd.committedEntries, IsEmpty())
      << "the snapshot already includes the committed entries";
  EXPECT_EQ(rd.hardState, (HardState{.term = 7, .commit = 11}));
  EXPECT_EQ(answerOf(rd).type, MsgAppResp);
  EXPECT_EQ(answerOf(rd).index, 11u);

  EXPECT_EQ(app.storage->firstIndex(), 12u);
  EXPECT_EQ(app.storage->lastIndex(), 11u);
  EXPECT_EQ(app.node->status().applied, 11u);
  EXPECT_FALSE(app.node->hasReady());
  std::ignore = app.node->step(appendAt({.term = 6, .index = 11}, 12));
  EXPECT_EQ(answerOf(app.turn()).index, 12u) << "the log continues after the snapshot";
}

// The acknowledgement is in the Ready that requests the write, and is sent after it.
TEST(RestoreSnapshot, IsAcknowledgedWhenTheSnapshotIsWritten) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  const Ready lost = app.node->ready();  // the power fails before the write
  EXPECT_EQ(answerOf(lost).index, 11u);
  app.restart();
  EXPECT_EQ(app.node->status().hardState.commit, 1u);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  EXPECT_EQ(answerOf(app.turn()).index, 11u)
      << "the snapshot lost in the power cut is accepted again";
}

// etcd: TestRestoreIgnoreSnapshot. A late duplicate must not roll the log back.
// INV-SNAPSHOT-2
TEST(RestoreSnapshot, IgnoresASnapshotAtOrBelowTheCommitIndex) {
  Application app = followerWith({1, 1, 2, 2}, 3);
  for (const Index old : {Index{1}, Index{2}, Index{3}}) {
    std::ignore = app.node->step(snapshotAt({.term = 1, .index = old}));
    const Ready rd = app.turn();
    EXPECT_EQ(rd.snapshot, nullptr);
    EXPECT_EQ(answerOf(rd).index, 3u)
        << "the response reports the follower's own commit index";
  }
  EXPECT_EQ(app.storage->lastIndex(), 4u);
  Message nothing = snapshotAt({});
  nothing.snapshot = nullptr;
  std::ignore = app.node->step(nothing);
  EXPECT_EQ(answerOf(app.turn()).index, 3u) << "a MsgSnap without a snapshot";
}

// The paper's Figure 13, step 6. Entries 4 and 5 must be kept, because the leader may
// have counted their acknowledgements.
// INV-SNAPSHOT-2
TEST(RestoreSnapshot, KeepsALogThatHoldsTheSnapshotsLastEntry) {
  Application app = followerWith({1, 1, 2, 2, 2}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 2, .index = 3}));
  const Ready rd = app.turn();
  EXPECT_EQ(rd.snapshot, nullptr);
  EXPECT_EQ(app.storage->lastIndex(), 5u);
  EXPECT_EQ(app.node->status().hardState.commit, 3u)
      << "the snapshot proves that its last entry is committed";
  EXPECT_THAT(rd.committedEntries, SizeIs(2));
  EXPECT_EQ(answerOf(rd).index, 3u);
}

TEST(RestoreSnapshot, DropsALogThatConflictsWithTheSnapshot) {
  Application app = followerWith({1, 1, 2, 2, 2}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 3, .index = 3}));
  EXPECT_NE(app.turn().snapshot, nullptr);
  EXPECT_EQ(app.storage->lastIndex(), 3u);
}

// Later entries are delivered for applying only after the snapshot has been applied.
// INV-SNAPSHOT-4
TEST(RestoreSnapshot, HoldsBackTheEntriesAfterIt) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  std::ignore = app.node->step(appendAt({.term = 6, .index = 11}, 12));
  const Ready rd = app.node->ready();
  EXPECT_NE(rd.snapshot, nullptr);
  EXPECT_THAT(rd.entries, SizeIs(1))
      << "the entry may be written together with the snapshot";
  EXPECT_THAT(rd.committedEntries, IsEmpty());
  app.write(rd);
  std::ignore = app.node->step(appendAt({.term = 6, .index = 12}, 13));
  app.node->advance(rd);
  const Ready next = app.turn();
  EXPECT_EQ(next.snapshot, nullptr);
  EXPECT_THAT(next.committedEntries, SizeIs(2));
}

// The node's configuration is not settled until the snapshot is applied. etcd: the ends
// of TestRestore and TestRestoreWithVotersOutgoing.
// INV-SNAPSHOT-4
TEST(RestoreSnapshot, KeepsANodeFromCampaigningUntilItIsWritten) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  for (int tick = 0; tick < 50; ++tick) app.node->tick();
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 7u);
  const Ready rd = app.node->ready();
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 7u) << "the snapshot is in a Ready, but not written yet";
  app.write(rd);
  app.node->advance(rd);
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 8u);
}

// etcd#18055: a second snapshot arrives while the application is writing the first.
TEST(RestoreSnapshot, ASecondSnapshotIsNotWrittenWithTheFirst) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  const Ready first = app.node->ready();
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 20}));
  app.write(first);
  app.node->advance(first);
  EXPECT_EQ(app.node->status().applied, 11u);
  const Ready second = app.turn();
  ASSERT_NE(second.snapshot, nullptr);
  EXPECT_EQ(second.snapshot->metadata.index, 20u);
  EXPECT_EQ(app.node->status().applied, 20u);
}

// The storage response has an older term, so its entries are ignored. If its snapshot
// were ignored too, the pending snapshot would block all later entries forever.
TEST(RestoreSnapshot, CompletesEvenIfTheTermChangesDuringTheWrite) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}));
  const Ready rd = app.node->ready();
  app.write(rd);
  std::ignore = app.node->step({.type = MsgHeartbeat, .to = 2, .from = 1, .term = 8});
  app.node->advance(rd);
  EXPECT_EQ(app.node->status().applied, 11u)
      << "a written snapshot must count as applied, even after a term change";
  std::ignore = app.node->campaign();
  EXPECT_EQ(app.node->term(), 9u) << "a completed snapshot must not block the campaign";
}

// A snapshot may skip several membership changes. etcd: TestRestoreWithLearner,
// TestRestoreWithVotersOutgoing, TestRestoreVoterToLearner, TestRestoreLearnerPromotion.
TEST(RestoreSnapshot, RestoresTheConfiguration) {
  struct Case {
    raftpb::ConfState before;
    raftpb::ConfState after;
    const char* members;
    bool mayLead;
  };
  const raftpb::ConfState learns{.voters = {1, 3}, .learners = {2}};
  const raftpb::ConfState leaves{.voters = {1, 3, 4}, .votersOutgoing = {1, 2, 3}};
  const Case cases[] = {
      {kThree, {.voters = {1, 2}}, "voters=(1 2)", true},
      {kThree, learns, "voters=(1 3) learners=(2)", false},
      {learns, kThree, "voters=(1 2 3)", true},
      {kThree, leaves, "voters=(1 3 4)&&(1 2 3)", true},
      {{}, kThree, "voters=(1 2 3)", true},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.members);
    Application app({.id = 2}, disk({}));
    app.storage->setConfState(c.before);
    app.restart();
    std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}, c.after));
    app.settle();
    EXPECT_EQ(toString(app.node->members()), c.members);
    EXPECT_EQ(app.storage->initialState().confState, c.after);
    std::ignore = app.node->campaign();
    EXPECT_EQ(app.node->term(), c.mayLead ? 8u : 7u);
  }
}

// etcd#13741: the snapshot was made before this node was added.
TEST(RestoreSnapshot, RejectsASnapshotWhoseConfigLacksThisNode) {
  std::string warnings;
  const auto listen = [&](Level level, const std::string& line) {
    if (level == Level::Warning) warnings += line;
  };
  Application app({.id = 2, .logger = listen}, disk({}));
  std::ignore = app.node->step(snapshotAt({.term = 6, .index = 11}, {.voters = {1, 3}}));
  const Ready rd = app.turn();
  EXPECT_EQ(rd.snapshot, nullptr);
  EXPECT_EQ(answerOf(rd).index, 0u);
  EXPECT_EQ(warnings,
            "2 attempted to restore snapshot but it is not in the ConfState voters:1 "
            "voters:3 auto_leave:false; should never happen");
}

// A candidate that receives a snapshot has lost the election and becomes a follower.
TEST(RestoreSnapshot, EndsACampaign) {
  Application app = followerWith({1}, 1);
  std::ignore = app.node->campaign();
  app.settle();
  std::ignore =
      app.node->step(snapshotAt({.term = 1, .index = 11}, kThree, app.node->term()));
  EXPECT_EQ(app.node->lead(), 1u);
  EXPECT_NE(app.turn().snapshot, nullptr);
}

// etcd: TestRawNodeRestartFromSnapshot.
TEST(Restart, BeginsAfterTheSnapshotOnTheDisk) {
  Application app({.id = 2}, disk({}));
  ASSERT_FALSE(app.storage->applySnapshot(*snapshotAt({.term = 1, .index = 2}).snapshot));
  app.storage->append({entry(1, 3, "foo")});
  app.storage->setHardState({.term = 1, .commit = 3});
  app.restart();
  EXPECT_EQ(app.node->status().applied, 2u);
  EXPECT_EQ(app.turn(), (Ready{.committedEntries = {entry(1, 3, "foo")}}));
  EXPECT_FALSE(app.node->hasReady());
}

// A Storage whose snapshot is temporarily unavailable while `busy` is set.
class Busy final : public Storage {
 public:
  explicit Busy(std::shared_ptr<MemoryStorage> below) : below_(std::move(below)) {}
  InitialState initialState() const override { return below_->initialState(); }
  Result<raftpb::Entries> entries(Index lo, Index hi, std::uint64_t max) const override {
    return below_->entries(lo, hi, max);
  }
  Result<Term> term(Index i) const override { return below_->term(i); }
  Index lastIndex() const override { return below_->lastIndex(); }
  Index firstIndex() const override { return below_->firstIndex(); }
  Result<raftpb::Snapshot> snapshot() const override {
    if (busy) return base::Errc::SnapshotTemporarilyUnavailable;
    return below_->snapshot();
  }
  bool busy = true;

 private:
  std::shared_ptr<MemoryStorage> below_;
};

TEST(SnapshotInTheMaking, IsRetriedOnEveryHeartbeatResponse) {
  const auto below = disk({1, 2, 3}, logOf({1, 1}), {.term = 1, .commit = 2});
  ASSERT_TRUE(below->createSnapshot(2, std::nullopt, "the state"));
  ASSERT_FALSE(below->compact(2));
  const auto busy = std::make_shared<Busy>(below);
  RawNode leader({.id = 1, .storage = busy, .applied = 2});
  const auto turn = [&] {
    const Ready rd = leader.ready();
    below->append(rd.entries);
    leader.advance(rd);
    int snapshots = 0;
    for (const Message& m : rd.messages) snapshots += m.type == MsgSnap ? 1 : 0;
    return snapshots;
  };
  std::ignore = leader.campaign();
  turn();
  std::ignore = leader.step({.type = MsgVoteResp, .to = 1, .from = 3, .term = 2});
  turn();
  Message m{.type = MsgAppResp, .to = 1, .from = 2, .term = 2};
  m.index = 2;  // the follower's log is empty, so it rejects the probe at index 2
  m.reject = true;
  std::ignore = leader.step(m);
  EXPECT_FALSE(leader.hasReady())
      << "the snapshot is unavailable and the entries are compacted";
  const Message alive{.type = MsgHeartbeatResp, .to = 1, .from = 2, .term = 2};
  std::ignore = leader.step(alive);
  EXPECT_FALSE(leader.hasReady());
  busy->busy = false;
  std::ignore = leader.step(alive);
  EXPECT_EQ(turn(), 1);
}

}  // namespace
}  // namespace raft::test
