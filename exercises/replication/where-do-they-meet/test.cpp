// Where do they meet? A leader and a follower, until the follower says yes.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "raft/replication_test.hpp"

namespace {

using namespace raft;
using namespace raft::test;
using Terms = std::vector<Term>;

struct Walk {
  std::size_t refusals = 0;
  Index meet = 0;
  bool equal = false;  // the logs, after one more proposal
};

Walk walk(const Terms& leaderLog, const Terms& followerLog) {
  LeadingNode leader(leaderLog, {}, 0, followerLog.empty() ? 0 : followerLog.back());
  FollowingNode follower(leader.raft.term(), followerLog);
  Message probe = pick(leader.elected, MessageType::MsgApp, 2).at(0);
  Message answer = follower.step(probe).at(0);
  Walk found;
  while (answer.reject && found.refusals < 5000) {
    ++found.refusals;
    const auto next = pick(leader.step(answer), MessageType::MsgApp, 2);
    if (next.empty()) break;
    probe = next.at(0);
    answer = follower.step(probe).at(0);
  }
  found.meet = probe.index;
  if (answer.reject) return found;
  leader.step(answer);
  for (const Message& m : pick(leader.propose(), MessageType::MsgApp, 2))
    follower.step(m);
  found.equal = terms(follower.raft) == terms(leader.raft);
  return found;
}

Terms log(std::vector<std::pair<std::size_t, Term>> blocks) {
  Terms terms;
  for (const auto& [entries, term] : blocks) terms.insert(terms.end(), entries, term);
  return terms;
}

void expectOne(const Terms& leader, const Terms& follower, Index meet) {
  const Walk found = walk(leader, follower);
  EXPECT_EQ(found.refusals, 1u) << "the leader found the place after " << found.refusals
                                << " refusals, where 1 is enough";
  EXPECT_EQ(found.meet, meet) << "the logs are equal up to " << meet;
  EXPECT_TRUE(found.equal) << "after a proposal the follower's log is the leader's";
}

TEST(Meet, AFollowerThatHasTooLittle) {
  expectOne(log({{300, 1}, {200, 2}}), log({{300, 1}, {20, 2}}), 320);
  expectOne(log({{300, 1}, {200, 2}}), {}, 0);
}

TEST(Meet, ATailOfAnOlderTerm) {
  expectOne(log({{10, 1}, {200, 4}}), log({{10, 1}, {150, 2}, {150, 3}}), 10);
}

TEST(Meet, ATailOfANewerTerm) {
  expectOne(log({{10, 1}, {200, 2}}), log({{10, 1}, {5, 2}, {100, 3}, {100, 4}}), 15);
}

TEST(Meet, FollowersEAndFOfFigure7) {
  const Terms leader = {1, 1, 1, 4, 4, 5, 5, 6, 6, 6};
  expectOne(leader, {1, 1, 1, 4, 4, 4, 4}, 5);
  expectOne(leader, {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3}, 3);
}

// INV-REPLICATION-1
TEST(Meet, TermsThatTakeTurnsCostOneRefusalEach) {
  Terms leader = {1};
  Terms follower = {1};
  for (Term term = 2; term < 22; term += 2) {
    leader.insert(leader.end(), 10, term);
    follower.insert(follower.end(), 10, term + 1);
  }
  const Walk found = walk(leader, follower);
  EXPECT_LE(found.refusals, 11u) << "the leader's log has 11 terms";
  EXPECT_EQ(found.meet, 1u) << "the logs are equal up to 1";
  EXPECT_TRUE(found.equal) << "after a proposal the follower's log is the leader's";
}

// After a rejection while pipelining, the leader probes again: one message, and no
// more until it is answered.
TEST(Meet, ARefusalEndsTheSendingAhead) {
  LeadingNode leader({1, 1});
  leader.replicate();
  for (int nth = 0; nth < 3; ++nth) leader.propose();
  leader.refused(4, {.term = 1, .index = 2});
  EXPECT_EQ(leader.of(2).state(), tracker::StateType::StateProbe)
      << "the leader was wrong about this log, and goes on sending ahead";
  EXPECT_EQ(appends(leader.propose()), "") << "one probe is in flight";
}

TEST(Meet, AStaleRejectionChangesNothing) {
  LeadingNode leader({1, 1});
  leader.replicate();
  leader.refused(2, {.term = 1, .index = 1});
  EXPECT_EQ(leader.of(2).state(), tracker::StateType::StateReplicate)
      << "the follower has acknowledged entry 2, so the rejection is stale";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Both logs have `shared` entries of term 1, and then their own tails. With `compacts`,
// both nodes have compacted the shared entries, and the leader has committed its tail.
void checkSearch(Index shared, Terms ours, Terms theirs, bool compacts) {
  const auto countTerms = [](const Terms& all) {
    return std::set<Term>(all.begin(), all.end()).size();
  };
  const bool isOneRun =
      theirs.empty() || ours.back() < theirs.front() || theirs.back() < ours.front();
  ours.insert(ours.begin(), shared, 1);
  theirs.insert(theirs.begin(), shared, 1);
  const std::string logs = "the leader's terms are " + testing::PrintToString(ours) +
                           " and the follower's " + testing::PrintToString(theirs) +
                           (compacts ? ", with the shared entries compacted: " : ": ");
  const Index compacted = compacts ? shared : 0;
  LeadingNode leader(ours, {.applied = compacted}, compacts ? ours.size() : 0, 7);
  FollowingNode follower(leader.raft.term(), theirs, compacted);
  if (compacts) {
    follower.raft.raftLog().appliedTo(shared, 0);
    std::ignore = leader.machine.storage->compact(shared);
    std::ignore = follower.machine.storage->compact(shared);
  }
  std::vector<Message> probes = pick(leader.elected, MessageType::MsgApp, 2);
  for (std::size_t rejections = 1;; ++rejections) {
    ASSERT_EQ(probes.size(), 1u) << logs << "a rejection must cause one probe";
    ASSERT_GE(probes[0].index, shared) << logs << "the probe resends shared entries";
    const auto responses = follower.step(probes[0]);
    ASSERT_EQ(responses.size(), 1u) << logs << "a probe needs one response";
    ASSERT_EQ(responses[0].to, 1u) << "the response must go to the leader";
    ASSERT_EQ(responses[0].reject, probes[0].index > shared)
        << logs << "wrong value of reject";
    if (!responses[0].reject) return;
    ASSERT_LE(rejections, isOneRun ? 1 : countTerms(ours))
        << logs << "too many rejections";
    ASSERT_EQ(follower.raft.raftLog().lastIndex(), theirs.size())
        << "a rejection must not change the follower's log";
    ASSERT_EQ(follower.raft.raftLog().committed(), compacted)
        << "a rejection must not commit entries";
    probes = leader.step(responses[0]);
    ASSERT_EQ(leader.of(2).match(), 0u) << "a hint is not an acknowledgement";
  }
}

TEST(Meet, LogsOfManyShapes) {
  const Terms ours[] = {
      {2}, {1, 1, 1}, {4, 4, 4, 4}, {1, 4, 4}, {2, 2, 2, 4, 4, 4, 6, 6}};
  const Terms theirs[] = {
      {},           {3},          {1, 1},       {5, 5, 5},
      {1, 3, 3, 5}, Terms(12, 1), Terms(12, 3), {3, 3, 3, 5, 5, 5, 7, 7, 7}};
  for (const Index shared : {0U, 1U, 3U, 4U}) {
    for (const Terms& leader : ours) {
      for (const Terms& follower : theirs) {
        if (!follower.empty() && leader[0] == follower[0]) continue;
        checkSearch(shared, leader, follower, shared == 4);
        if (HasFailure()) return;
      }
    }
  }
}

TEST(Meet, TheSearchEndsAtTheLeadersCompactedEntries) {
  LeadingNode leader({1, 2, 2, 2, 2, 2}, {.applied = 4}, 4);
  std::ignore = leader.machine.storage->compact(4);
  FollowingNode follower(leader.raft.term(), {1, 1, 1, 1, 1});
  for (const Message& m : follower.step(leader.elected.at(0))) leader.step(m);
  EXPECT_LE(leader.of(2).next(), 4u)
      << "the logs differ at entry 4, which is compacted, so no later probe can succeed";
}

TEST(Meet, ARejectionCausesOneProbeAndAStaleRejectionNone) {
  for (const bool isReplicating : {false, true}) {
    LeadingNode leader({1, 1, 1, 1});
    FollowingNode follower(leader.raft.term(), {1, 1});
    leader.acked(4, 3);
    if (isReplicating) leader.acked(2);
    const Message rejection = follower.append({.term = 1, .index = 4}, {});
    leader.propose();
    const auto sent = leader.step(rejection);
    ASSERT_EQ(appends(sent), "3-5") << "the leader must probe at once, after entry 2";
    ASSERT_EQ(sent.size(), 1u) << "only the follower that rejected needs a probe";
    ASSERT_TRUE(leader.of(2).isPaused())
        << "the leader must wait for the probe's response";

    // The same rejection arrives during the probe, and again after its success.
    for (int copy = 0; copy < 2; ++copy) {
      const tracker::Progress before = leader.of(2);
      ASSERT_EQ(appends(leader.step(rejection)), "")
          << "a stale rejection needs no probe";
      ASSERT_TRUE(leader.of(2) == before)
          << "a stale rejection must not change the Progress";
      leader.replicate();
    }
  }
}

// The leader has sent four entries of term 1, and node 2 has acknowledged `match` of
// them.
void checkRejection(Index match, bool isUnreachable, Index rejected, EntryId hint) {
  LeadingNode leader({1, 1, 1, 1});
  if (match > 0) leader.acked(match);
  if (isUnreachable) leader.unreachable();
  tracker::Progress before = leader.of(2);
  before.setRecentActive(true);  // as any response does
  // A follower does not reject a probe at an index that it has acknowledged.
  if (isUnreachable && rejected == match) return;
  const auto sent = leader.refused(rejected, hint);
  const tracker::Progress& after = leader.of(2);
  const auto when =
      base::text("[", toString(before), "] rejects index ", rejected, " with rejectHint ",
                 hint.index, " and logTerm ", hint.term, ": ");
  if (before.isStale(rejected)) {
    ASSERT_TRUE(sent.empty() && after == before) << when << "ignore a stale rejection";
    return;
  }
  ASSERT_TRUE(sent.size() == 1 && after.state() == tracker::StateType::StateProbe)
      << when << "the rejection is not stale, so send one probe";
  ASSERT_EQ(after.match(), match) << when << "the match must not change";
  ASSERT_TRUE(sent[0].index == std::max(match, hint.index) ||
              (match > 0 && sent[0].index == match))
      << when << "the leader probes at the wrong index, " << sent[0].index;
}

TEST(Meet, AnyRejectionInAnyStateIsStaleOrCausesOneProbe) {
  for (Index match = 0; match <= 4; ++match) {
    for (Index rejected = 1; rejected <= 4; ++rejected) {
      for (Index hint = 0; hint < rejected; ++hint) {
        for (Term term = 0; term <= std::min<Term>(hint, 1); ++term) {
          for (const bool isUnreachable : {false, true}) {
            checkRejection(match, isUnreachable, rejected, {.term = term, .index = hint});
            if (HasFailure()) return;
          }
        }
      }
    }
  }
}

}  // namespace
