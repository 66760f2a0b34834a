// Resume replication after a snapshot: the leader receives a response or a report.
#include <gtest/gtest.h>

#include <optional>

#include "raft/replication_test.hpp"

namespace {

using namespace raft;
using namespace raft::test;
using enum raftpb::MessageType;

// A leader whose log begins at index 4. Follower 2 has entry 1, and the leader has sent
// it a snapshot at index 4.
struct Sent {
  Sent() {
    std::ignore = leader.machine.storage->createSnapshot(4, std::nullopt, "the state");
    std::ignore = leader.machine.storage->compact(3);
    leader.refused(4, {.term = 1, .index = 1});
    EXPECT_EQ(state(), tracker::StateType::StateSnapshot);
  }
  tracker::StateType state() const { return leader.of(2).state(); }
  std::vector<Message> reported(bool failed) {
    return leader.step({.type = MsgSnapStatus, .from = 2, .reject = failed});
  }

  LeadingNode leader{{1, 1, 1, 1}, {.applied = 4}, 4};
};

// INV-SNAPSHOT-3
TEST(AfterASnapshot, AnAcknowledgementEndsTheWait) {
  Sent sent;
  const auto entries = appends(sent.leader.acked(4));
  EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
      << "the follower has acknowledged the snapshot, so it must leave StateSnapshot";
  EXPECT_EQ(entries, "5-5") << "the entry after the snapshot must be sent at once";
}

TEST(AfterASnapshot, AnOlderSnapshotCanAlsoEndTheWait) {
  Sent sent;
  sent.leader.acked(2);
  EXPECT_EQ(sent.state(), tracker::StateType::StateSnapshot)
      << "the follower needs entry 3 next, which is compacted";
  EXPECT_EQ(appends(sent.leader.acked(3)), "4-5")
      << "the log continues after index 3, so the snapshot at 4 is no longer needed";
}

TEST(AfterASnapshot, ASuccessIsFollowedByAProbe) {
  Sent sent;
  sent.reported(false);
  EXPECT_EQ(appends(sent.leader.propose()), "")
      << "nothing is sent before a heartbeat response, not even a new entry";
  EXPECT_EQ(appends(sent.leader.heard()), "5-6")
      << "after a heartbeat response, the leader should probe after index 4";
}

TEST(AfterASnapshot, AFailureIsFollowedByAnotherSnapshot) {
  Sent sent;
  sent.reported(true);
  EXPECT_TRUE(pick(sent.leader.propose(), MsgSnap, 2).empty())
      << "a snapshot is expensive: send nothing before a heartbeat response";
  EXPECT_EQ(pick(sent.leader.heard(), MsgSnap, 2).size(), 1u)
      << "the first snapshot was not delivered, so send another";
}

TEST(AfterASnapshot, ALateReportChangesNothing) {
  for (const bool failed : {true, false}) {
    Sent sent;
    sent.leader.acked(5);
    sent.reported(failed);
    EXPECT_EQ(sent.state(), tracker::StateType::StateReplicate)
        << "a report that arrives after the follower's acknowledgement must be ignored";
    EXPECT_EQ(appends(sent.leader.propose()), "6-6");
  }
}

TEST(AfterASnapshot, AReportDuringAProbeChangesNothing) {
  Sent sent;
  sent.reported(false);
  const Index next = sent.leader.of(2).next();
  sent.reported(true);
  EXPECT_EQ(sent.leader.of(2).next(), next)
      << "no snapshot is in flight, so the second report must be ignored";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// A leader with entries up to 9 has sent follower 2 a snapshot at index 5. The leader has
// since taken a snapshot at index 8, and compacted its log up to `compacted`.
struct SentEarlier {
  explicit SentEarlier(Index compacted) {
    MemoryStorage& storage = *leader.machine.storage;
    std::ignore = storage.createSnapshot(5, std::nullopt, "old");
    std::ignore = storage.compact(3);
    leader.refused(8, {.term = 1, .index = 1});
    std::ignore = storage.createSnapshot(8, std::nullopt, "new");
    std::ignore = storage.compact(compacted);
  }

  LeadingNode leader{std::vector<Term>(8, 1), {.applied = 8}, 8};
};

TEST(AfterASnapshot, OnlyTheLeadersCurrentLogDecidesWhetherToContinue) {
  for (Index compacted = 3; compacted <= 8; ++compacted) {
    for (Index acked = 1; acked <= 9; ++acked) {
      SentEarlier sent(compacted);
      const auto messages = sent.leader.acked(acked);
      const tracker::Progress& pr = sent.leader.of(2);
      const auto when =
          base::text("the snapshot ended at 5, the log now begins at ", compacted + 1,
                     ", and the follower acknowledged ", acked, ": ");
      ASSERT_EQ(pr.match(), acked) << when << "the match must stay at that index";
      if (acked < compacted) {
        ASSERT_TRUE(pr.pendingSnapshot() == 5 && messages.empty())
            << when << "the follower must stay in StateSnapshot, and be sent nothing";
        continue;
      }
      ASSERT_TRUE(pr.state() == tracker::StateType::StateReplicate && !pr.isPaused())
          << when << "replication must resume";
      ASSERT_TRUE(acked == 9 ||
                  appends(messages).starts_with(base::text(acked + 1, "-9")))
          << when << "the leader must send the entries after that index";
    }
  }
}

TEST(AfterASnapshot, AnUnexpectedReportLeavesTheProgressUnchanged) {
  for (const bool probes : {false, true}) {
    for (const bool failed : {false, true}) {
      LeadingNode leader({1, 1});
      leader.replicate();
      leader.propose();
      if (probes) leader.unreachable();
      const std::string before = toString(leader.of(2));
      ASSERT_TRUE(
          leader.step({.type = MsgSnapStatus, .from = 2, .reject = failed}).empty())
          << "no snapshot is in flight, so the report must cause no message";
      ASSERT_EQ(toString(leader.of(2)), before)
          << "no snapshot is in flight, so the report must be ignored";
    }
  }
}

TEST(AfterASnapshot, AnyReportStartsAPausedProbeAndAcknowledgesNothing) {
  for (Index compacted = 3; compacted <= 8; ++compacted) {
    for (Index acked = 0; acked < compacted; ++acked) {
      for (const bool failed : {false, true}) {
        SentEarlier sent(compacted);
        sent.leader.acked(acked);
        const auto messages =
            sent.leader.step({.type = MsgSnapStatus, .from = 2, .reject = failed});
        const tracker::Progress& pr = sent.leader.of(2);
        const auto when =
            base::text("the log begins at ", compacted + 1, ", the match is ", acked,
                       ", and the snapshot at 5 ", failed ? "failed: " : "arrived: ");
        ASSERT_EQ(name(pr.state()), "StateProbe") << when << "the leader must probe";
        ASSERT_EQ(pr.match(), acked)
            << when << "the match must stay: a report is not an acknowledgement";
        const bool usesMatch = failed || acked > 5;
        ASSERT_EQ(pr.next(), usesMatch ? acked + 1 : 6)
            << when << "continue after the "
            << (usesMatch ? "last acknowledged entry" : "snapshot that was sent");
        ASSERT_TRUE(pr.isPaused() && appends(messages).empty())
            << when << "send no entries until the follower responds";
        const tracker::Progress before = pr;
        for (const bool reject : {false, true}) {
          sent.leader.step({.type = MsgSnapStatus, .from = 2, .reject = reject});
          ASSERT_TRUE(pr == before) << when << "a further report must be ignored";
        }
      }
    }
  }
}

}  // namespace
