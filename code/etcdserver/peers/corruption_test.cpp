// Tests what a comparison proves, which member an alarm names, and what is logged.
#include "etcdserver/peers/corruption.hpp"

#include <gmock/gmock.h>

namespace etcdserver {
namespace {

// This member had applied entry 20 before it asked, and entry 30 afterwards.
Observations observationsOf(const Position& peer) {
  return {.before = {20, 10, 4, 2}, .peer = {peer}, .after = Position{30, 15, 6, 3}};
}

Agreement agreementWith(const Position& peer) {
  return compareWithPeer(observationsOf(peer)).agreement();
}

TEST(CompareWithPeer, AnUnreachablePeerIsSkipped) {
  Observations seen = observationsOf({});
  seen.peer.clear();
  seen.ourDigest = {10, 4, 77};
  EXPECT_EQ(compareWithPeer(seen).agreement(), Agreement::Skipped);
}

TEST(CompareWithPeer, DigestsCountOnlyAtTheSameRevisionAndCompaction) {
  const std::pair<Digest, Agreement> cases[] = {{{10, 4, 77}, Agreement::Equal},
                                                {{10, 4, 78}, Agreement::Different},
                                                {{9, 4, 78}, Agreement::Skipped},
                                                {{10, 5, 78}, Agreement::Skipped},
                                                {{10, 5, 77}, Agreement::Skipped}};
  for (const auto& [theirs, agreement] : cases) {
    Observations seen = observationsOf({.revision = 10});
    seen.ourDigest = {10, 4, 77};
    seen.peerDigest = theirs;
    EXPECT_EQ(compareWithPeer(seen).agreement(), agreement);
  }
}

TEST(CompareWithPeer, ALowerRevisionDiffersOnlyIfThePeerHasAppliedAsMuch) {
  for (Position peer : {Position{20, 9, 4, 2}, {20, 10, 3, 2}, {20, 10, 4, 1}}) {
    EXPECT_EQ(agreementWith(peer), Agreement::Different);
    peer.applied = 19;
    EXPECT_EQ(agreementWith(peer), Agreement::Skipped);
    peer.applied.reset();
    EXPECT_EQ(agreementWith(peer), Agreement::Skipped);
  }
}

TEST(CompareWithPeer, AHigherRevisionDiffersOnlyAfterALinearizableRead) {
  EXPECT_EQ(agreementWith({30, 15, 6, 3}), Agreement::Skipped);
  for (const Position& peer :
       {Position{.revision = 16}, {.compactRevision = 7}, {.authRevision = 4}}) {
    Observations seen = observationsOf(peer);
    EXPECT_EQ(compareWithPeer(seen).agreement(), Agreement::Different);
    seen.after.reset();
    EXPECT_EQ(compareWithPeer(seen).agreement(), Agreement::Skipped);
  }
}

TEST(CompareWithPeer, AnAuthRevisionIsNoDifferenceInTheKeys) {
  const Comparison comparison = compareWithPeer(observationsOf({20, 10, 4, 1}));
  EXPECT_EQ(comparison.keys.agreement, Agreement::Skipped);
  EXPECT_EQ(comparison.auth.reason,
            "its auth revision is 1, but this member's is 2 after the same entries");
}

TEST(CompareWithPeer, AuthRevisionsAreEqualOnlyIfThisMembersHasNotChanged) {
  Observations seen = observationsOf({20, 10, 4, 2});
  EXPECT_EQ(compareWithPeer(seen).auth.agreement, Agreement::Skipped);
  seen.after->authRevision = 2;
  EXPECT_EQ(compareWithPeer(seen).auth.agreement, Agreement::Equal);
}

TEST(CorruptMembers, AreThoseThatDifferFromAMajority) {
  // One character for each of the peers 2, 3 and so on.
  const std::pair<std::string, std::vector<raft::NodeId>> cases[] = {
      {"", {}},    {"==", {}}, {"??", {}},       {"=x", {3}},   {"xx", {1}},
      {"?x", {0}}, {"x", {0}}, {"=x=x", {3, 5}}, {"xx=x", {1}}, {"=xx", {0}}};
  for (const auto& [results, corrupt] : cases) {
    std::map<raft::NodeId, Agreement> peers;
    for (const char result : results) {
      const auto agreement = static_cast<Agreement>(std::string("=x?").find(result));
      peers.emplace(peers.size() + 2, agreement);
    }
    EXPECT_EQ(corruptMembers(1, peers), corrupt) << results;
  }
}

class ComparisonHistoryTest : public testing::Test {
 protected:
  bool isMismatch() const {
    return history_.metrics().find("mismatch{To=\"ab\"} 1\n") != std::string::npos;
  }

  std::vector<std::string> lines_;
  ComparisonHistory history_{raft::Logger(
      [this](raft::Level, const std::string& line) { lines_.push_back(line); })};
};

TEST_F(ComparisonHistoryTest, AMismatchIsLoggedOnceAndLastsUntilItIsDisproved) {
  for (int round = 0; round < 2; ++round) {
    lines_.clear();
    history_.record(0xab, {.keys = {Agreement::Different, 10, "why"}});
    history_.record(0xab, {.keys = {Agreement::Different, 11, "why"}});
    history_.record(0xab, {});
    history_.record(0xab,
                    {.keys = {Agreement::Equal, 9}, .auth = {Agreement::Equal, 99}});
    EXPECT_TRUE(isMismatch());
    history_.record(0xab, {.keys = {Agreement::Equal, 10}});
    EXPECT_FALSE(isMismatch());
    EXPECT_THAT(
        lines_,
        testing::ElementsAre(
            testing::StartsWith("data mismatch with member ab: why; save a backup"),
            "member ab has the same data again"));
  }
  EXPECT_THAT(history_.metrics(),
              testing::EndsWith("total{To=\"ab\",result=\"equal\"} 4\n"
                                "raftkv_peer_comparisons_total"
                                "{To=\"ab\",result=\"different\"} 4\n"
                                "raftkv_peer_comparisons_total"
                                "{To=\"ab\",result=\"skipped\"} 2\n"));
}

TEST_F(ComparisonHistoryTest, EqualKeysDoNotEndAMismatchOfTheAuthRevision) {
  history_.record(0xab, {.auth = {Agreement::Different, 5}});
  history_.record(0xab, {.keys = {Agreement::Equal, 10}});
  EXPECT_TRUE(isMismatch());
  history_.record(0xab, {.auth = {Agreement::Equal, 4}});
  EXPECT_FALSE(isMismatch());
}

TEST_F(ComparisonHistoryTest, ARemovedMemberIsForgotten) {
  history_.record(0xab, {.keys = {Agreement::Different}});
  history_.retain({0xab});
  EXPECT_TRUE(isMismatch());
  history_.retain({0xcd});
  EXPECT_EQ(history_.metrics(), "");
}

}  // namespace
}  // namespace etcdserver
