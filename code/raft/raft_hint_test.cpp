// Tests of the hint in a follower's rejection of a MsgApp, and of how the leader uses the
// hint to find where the logs match (§5.3).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/random.hpp"
#include "base/rounds_test.hpp"
#include "raft/replication_test.hpp"
#include "raft/votes_test.hpp"

namespace raft::test {
namespace {

using testing::SizeIs;
using Terms = std::vector<Term>;

Term lastTerm(const Terms& log) {
  return log.empty() ? 0 : log.back();
}

// Two logs, the follower's hint when the leader probes at its last entry, and the
// leader's next probe.
struct Hint {
  const char* name;
  Terms leader;
  Terms follower;
  EntryId hint;
  EntryId next;
};

TEST(Append, RejectionHintSelectsTheNextProbe) {
  const Hint cases[] = {
      {"the follower lacks the last entries",
       {1, 1, 1, 4, 5},
       {1, 1, 1, 4},
       {4, 4},
       {4, 4}},
      {"it has nothing", {1, 1, 1}, {}, {0, 0}, {0, 0}},

      // The leader's terms are higher than the hint's: the leader skips them.
      {"the leader skips two terms", {1, 3, 3, 3, 5, 5, 5}, {1, 1, 2, 2}, {2, 4}, {1, 1}},
      {"a tail of the follower's own, longer than the leader's log",
       {1, 2, 2, 4, 4, 4},
       {1, 2, 2, 3, 3, 3, 3, 3, 3},
       {3, 6},
       {2, 3}},
      {"the follower's term is one that the leader has too",
       {1, 2, 2, 3, 3, 5},
       {1, 2, 2, 3, 4, 4},
       {4, 6},
       {3, 5}},

      // The follower's terms are higher than the leader's: the follower skips them.
      {"the follower skips two terms", {1, 1, 1, 1}, {1, 2, 2, 4}, {1, 1}, {1, 1}},
      {"and the leader's log is longer", {1, 1, 1, 1, 1}, {1, 2, 2, 4}, {1, 1}, {1, 1}},
      {"and the follower's log is longer",
       {1, 1, 1, 1},
       {1, 2, 2, 4, 4, 4},
       {1, 1},
       {1, 1}},
      {"they meet in the middle of a term",
       {2, 2, 2, 2, 2, 2},
       {2, 2, 2, 4, 5, 5},
       {2, 3},
       {2, 3}},

      // One hint is not always enough.
      {"the next guess will be refused as well",
       {1, 3, 3, 3, 3, 7},
       {1, 3, 4, 4, 5, 6},
       {6, 6},
       {3, 5}},
  };
  for (const Hint& c : cases) {
    SCOPED_TRACE(c.name);
    LeadingNode leader(c.leader, {}, 0, lastTerm(c.follower));
    FollowingNode follower(leader.raft.term(), c.follower);
    const EntryId last{.term = c.leader.back(), .index = c.leader.size()};
    const Message refusal = follower.append(last, {});
    ASSERT_TRUE(refusal.reject);
    EXPECT_EQ(refusal.index, last.index);
    EXPECT_EQ(refusal.rejectHint, c.hint.index);
    EXPECT_EQ(refusal.logTerm, c.hint.term);

    const auto probes = pick(leader.step(refusal), MessageType::MsgApp, 2);
    ASSERT_THAT(probes, SizeIs(1));
    EXPECT_EQ(probes[0].index, c.next.index);
    EXPECT_EQ(probes[0].logTerm, c.next.term);
  }
}

// raft#36: the probed index and all lower indexes may be compacted. The hint then has no
// term, and the leader goes back by one entry.
TEST(Append, AHintFromACompactedLogHasNoTerm) {
  FollowingNode follower(3, {1, 1, 3, 3, 3});
  ASSERT_EQ(follower.machine.storage->compact(5), base::Error());
  const Message refusal = follower.append({3, 3}, {3});
  EXPECT_TRUE(refusal.reject);
  EXPECT_EQ(refusal.rejectHint, 3u);
  EXPECT_EQ(refusal.logTerm, 0u);

  LeadingNode leader({1, 1, 3});
  const auto probes = pick(leader.step(refusal), MessageType::MsgApp, 2);
  ASSERT_THAT(probes, SizeIs(1));
  EXPECT_EQ(probes[0].index, 2u);
  EXPECT_EQ(probes[0].logTerm, 1u);
}

// Two logs that Raft can produce: equal up to `meet`, with no common term after it.
struct History {
  Terms leader, follower;
  Index meet = 0;
};

History randomHistory(base::Random& random) {
  History history;
  Term term = 1;
  const auto extend = [&](Terms& log) {
    for (std::uint32_t more = 1 + random.below(4); more > 0; --more) log.push_back(term);
  };
  while (random.below(3) != 0) {
    extend(history.leader);
    ++term;
  }
  history.follower = history.leader;
  history.meet = history.leader.size();
  // One log may have more entries of the last common term.
  if (history.meet > 0 && random.below(2) == 0) {
    Terms& longer = random.below(2) == 0 ? history.leader : history.follower;
    longer.insert(longer.end(), 1 + random.below(4), term - 1);
  }
  for (std::uint32_t terms = random.below(7); terms > 0; --terms) {
    extend(random.below(2) == 0 ? history.leader : history.follower);
    ++term;
  }
  return history;
}

// INV-REPLICATION-1
// Hints skip only entries that cannot match, so probing ends exactly at the last common
// entry. It takes at most one rejection per term in the leader's log.
TEST(Append, HintsNeverSkipTheLastMatchingEntry) {
  base::Random random(12);
  for (int turn = 0; turn < base::rounds(3000); ++turn) {
    History history = randomHistory(random);
    if (history.leader.empty()) continue;
    SCOPED_TRACE(testing::PrintToString(history.leader) + " and " +
                 testing::PrintToString(history.follower));
    LeadingNode leader(history.leader, {}, 0, lastTerm(history.follower));
    FollowingNode follower(leader.raft.term(), history.follower);
    std::set<Term> leaderTerms(history.leader.begin(), history.leader.end());

    Message probe = pick(leader.elected, MessageType::MsgApp, 2).at(0);
    Message answer = follower.step(probe).at(0);
    std::size_t refusals = 0;
    for (; answer.reject; ++refusals) {
      ASSERT_LE(refusals, leaderTerms.size())
          << "each rejection must skip at least one of the leader's terms";
      probe = pick(leader.step(answer), MessageType::MsgApp, 2).at(0);
      answer = follower.step(probe).at(0);
    }
    const Index meet = std::min<Index>(history.meet, history.leader.size());
    ASSERT_EQ(probe.index, meet)
        << "the rejection hints must lead to the last entry that both logs share";

    // From that index on, the follower replaces its entries with the leader's.
    for (const Message& more : pick(leader.step(answer), MessageType::MsgApp, 2)) {
      follower.step(more);
    }
    for (const Message& m : pick(leader.propose(), MessageType::MsgApp, 2)) {
      follower.step(m);
    }
    EXPECT_EQ(terms(follower.raft), terms(leader.raft));
  }
}

// A Storage that counts the calls of term().
class CountedLog final : public Storage {
 public:
  explicit CountedLog(std::shared_ptr<MemoryStorage> log) : log_(std::move(log)) {}

  InitialState initialState() const override { return log_->initialState(); }
  Result<raftpb::Entries> entries(Index lo, Index hi,
                                  std::uint64_t maxSize) const override {
    return log_->entries(lo, hi, maxSize);
  }
  Result<Term> term(Index i) const override {
    ++asked;
    return log_->term(i);
  }
  Index lastIndex() const override { return log_->lastIndex(); }
  Index firstIndex() const override { return log_->firstIndex(); }
  Result<raftpb::Snapshot> snapshot() const override { return log_->snapshot(); }

  mutable int asked = 0;

 private:
  std::shared_ptr<MemoryStorage> log_;
};

// Any former follower can send a stale rejection, and the network can duplicate it.
TEST(Append, StaleRejectionDoesNotSearchTheLog) {
  const std::vector<Term> fives(1000, 5);
  const auto counted =
      std::make_shared<CountedLog>(disk({1, 2}, logOf(fives), {.term = 5}));
  Raft leader({.id = 1, .storage = counted});
  std::ignore = leader.step(hup(1));
  for (const NodeId voter : {NodeId{1}, NodeId{2}}) {
    std::ignore = leader.step(voteAnswer(voter, 1, 6, true));
  }
  ASSERT_EQ(leader.state(), StateType::StateLeader);
  std::ignore = leader.step({.type = MessageType::MsgProp, .entries = {{}}});
  std::ignore = leader.step(
      {.type = MessageType::MsgAppResp, .to = 1, .from = 2, .term = 6, .index = 1000});
  Message refusal{.type = MessageType::MsgAppResp,
                  .to = 1,
                  .from = 2,
                  .term = 6,
                  .logTerm = 1,
                  .index = 1000,
                  .reject = true,
                  .rejectHint = 999};
  counted->asked = 0;
  std::ignore = leader.step(refusal);
  EXPECT_EQ(counted->asked, 0)
      << "the follower has since acknowledged the rejected index";

  std::ignore = leader.step({.type = MessageType::MsgUnreachable, .from = 2});
  refusal.index = 900;
  std::ignore = leader.step(refusal);
  EXPECT_EQ(counted->asked, 0) << "the leader is not probing index 900";
}

}  // namespace
}  // namespace raft::test
