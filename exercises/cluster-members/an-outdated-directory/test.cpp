// Detect an outdated data directory: heartbeats reach a member that has just started.
#include <gtest/gtest.h>

#include <memory>

#include "raft/memory_storage.hpp"
#include "server/recovery/lost_entries.hpp"

namespace {

using raftpb::MessageType;

// A process that has found term 4 and the entries 1 to 100 on its disk.
class Member {
 public:
  // Stores the entries up to `index` if the log is shorter, and acknowledges `index`.
  void acknowledge(raft::Term term, raft::Index index) {
    extend(*log_, term, index);
    detector_.onSend({.type = MessageType::MsgAppResp, .term = term, .index = index});
  }

  bool reportsLoss(raft::Term term, raft::Index commit) {
    const raftpb::Message heartbeat{
        .type = MessageType::MsgHeartbeat, .from = 1, .term = term, .commit = commit};
    return detector_.check(heartbeat).has_value();
  }

 private:
  static void extend(raft::MemoryStorage& log, raft::Term term, raft::Index last) {
    log.setHardState({.term = term});
    while (log.lastIndex() < last) {
      log.append({{.term = term, .index = log.lastIndex() + 1}});
    }
  }

  static std::shared_ptr<raft::MemoryStorage> logOnDisk() {
    auto log = std::make_shared<raft::MemoryStorage>();
    extend(*log, 4, 100);
    return log;
  }

  const std::shared_ptr<raft::MemoryStorage> log_ = logOnDisk();
  server::LossDetector detector_{log_};
};

// INV-SERVER-1
TEST(OutdatedMember, HasALogThatIsTooShort) {
  EXPECT_TRUE(Member().reportsLoss(4, 101))
      << "the loss must be reported: entry 101 was acknowledged, but the log ends at 100";
}

// INV-SERVER-1
TEST(OutdatedMember, HasADiskWithoutTheTermOfAnAcknowledgement) {
  EXPECT_TRUE(Member().reportsLoss(6, 90))
      << "the loss must be reported: the disk has term 4, and this process has "
         "acknowledged nothing in term 6";
}

// INV-SERVER-1
TEST(OutdatedMember, HasAcknowledgedLessThanTheLeaderClaims) {
  Member inSameTerm;
  inSameTerm.acknowledge(6, 80);
  EXPECT_TRUE(inSameTerm.reportsLoss(6, 81))
      << "the loss must be reported: this process has acknowledged only 80 in term 6";

  Member inEarlierTerm;
  inEarlierTerm.acknowledge(5, 100);
  EXPECT_TRUE(inEarlierTerm.reportsLoss(6, 90))
      << "the loss must be reported: this process has acknowledged nothing in term 6";
}

TEST(IntactMember, MayHaveAcknowledgedEntriesBeforeItsRestart) {
  EXPECT_FALSE(Member().reportsLoss(4, 100))
      << "the previous process may have acknowledged entry 100 in term 4";
  EXPECT_FALSE(Member().reportsLoss(3, 50))
      << "the previous process may have acknowledged entry 50 in term 3";
}

TEST(IntactMember, FollowsANewLeader) {
  Member member;
  ASSERT_FALSE(member.reportsLoss(6, 0))
      << "a commit index of 0 does not imply any acknowledgement";
  member.acknowledge(6, 105);
  ASSERT_FALSE(member.reportsLoss(6, 90)) << "acknowledging entry 105 covers entry 90";
  EXPECT_FALSE(member.reportsLoss(6, 105)) << "this process has acknowledged entry 105";
}

TEST(IntactMember, MayReceiveADelayedHeartbeatOfAnEarlierLeader) {
  Member member;
  member.acknowledge(5, 100);
  member.acknowledge(6, 95);
  EXPECT_FALSE(member.reportsLoss(5, 98))
      << "this process has acknowledged in term 6, so it may have done so in term 5";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// INV-SERVER-1
TEST(OutdatedMember, LacksACommittedEntryOfAnyTerm) {
  for (raft::Term term = 3; term <= 7; ++term) {
    Member member;
    member.acknowledge(6, 100);
    ASSERT_TRUE(member.reportsLoss(term, 101) && Member().reportsLoss(term, 101))
        << "the loss must be reported: the committed entry 101 was acknowledged in term "
        << term << ", but the log ends at 100";
  }
}

// INV-SERVER-1
TEST(OutdatedMember, MayLackOnlyOneTerm) {
  for (const raft::Index commit : {1U, 100U}) {
    Member member;
    member.acknowledge(4, 100);
    ASSERT_TRUE(member.reportsLoss(5, commit) && Member().reportsLoss(5, commit))
        << "the loss must be reported: the disk has term 4, and this process has not "
           "acknowledged entry "
        << commit << " in term 5";
  }
}

// INV-SERVER-1
TEST(OutdatedMember, MayHaveAnEmptyDisk) {
  server::LossDetector detector(std::make_shared<raft::MemoryStorage>());
  EXPECT_FALSE(detector.check({.type = MessageType::MsgHeartbeat, .term = 1}))
      << "a new member has acknowledged nothing";
  EXPECT_TRUE(detector.check({.type = MessageType::MsgHeartbeat, .term = 1, .commit = 1}))
      << "the loss must be reported: entry 1 was acknowledged, but the log is empty";
}

TEST(IntactMember, MayAcknowledgeLessThanBeforeItsRestart) {
  Member member;
  member.acknowledge(4, 80);
  ASSERT_FALSE(member.reportsLoss(4, 90))
      << "the previous process may have acknowledged entry 90 in term 4";
  ASSERT_FALSE(member.reportsLoss(5, 0)) << "a commit index of 0 proves nothing";
  member.acknowledge(7, 80);
  for (raft::Term term = 3; term <= 6; ++term) {
    ASSERT_FALSE(member.reportsLoss(term, 100))
        << "an acknowledgement in term 7 says nothing about term " << term;
  }
}

}  // namespace
