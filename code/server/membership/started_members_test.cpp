// Tests how the cluster remembers which members have started.
#include "server/membership/started_members.hpp"

#include "raft/confchange/entry.hpp"
#include "server/membership/identity.hpp"
#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

constexpr auto kAdd = ConfChangeType::ConfChangeAddNode;
constexpr auto kUpdate = ConfChangeType::ConfChangeUpdateNode;
constexpr auto kRemove = ConfChangeType::ConfChangeRemoveNode;

raftpb::Entries logOf(ConfChangeType type, const MemberInfo& member) {
  return {raft::confchange::entryOf(
      raftpb::ConfChange{.type = type, .nodeId = member.id, .context = toJson(member)})};
}

TEST(StartedMembers, IncludeAMemberThatPublishedClientUrls) {
  const Cluster applied;
  StartedMembers begun(applied);
  begun.take(logOf(kAdd, {.id = 3, .peerUrls = {"http://three"}}));
  EXPECT_TRUE(begun.members().empty());
  begun.take(
      logOf(kUpdate,
            {.id = 3, .peerUrls = {"http://three"}, .clientUrls = {"http://clients"}}));
  EXPECT_EQ(begun.members(), (std::vector<MemberInfo>{{.id = 3, .isPromoted = true}}));
}

// A removal that is only in the log may never be committed.
TEST(StartedMembers, DropAMemberOnlyWhenItsRemovalIsApplied) {
  const MemberInfo three = {
      .id = 3, .peerUrls = {"http://three"}, .clientUrls = {"http://clients"}};
  Cluster applied;
  StartedMembers begun(applied);
  begun.take(logOf(kAdd, three));
  begun.take(logOf(kRemove, three));
  EXPECT_EQ(begun.members().size(), 1U);
  applied.apply({.changes = {{.type = kRemove, .nodeId = 3}}});
  EXPECT_TRUE(begun.members().empty());
}

class ServersWithWholeLogs : public Servers {
 protected:
  ServersWithWholeLogs() : Servers(10'000) {}
};

// On a busy machine the promotion is proposed twice, and the second entry proves that the
// first is committed. Writing the first entry again truncates the log after it.
raftpb::Entry firstPromotionIn(const raft::Storage& log) {
  const auto entries = log.entries(1, log.lastIndex() + 1, raft::kNoLimit);
  return *std::ranges::find_if(*entries, [](const raftpb::Entry& entry) {
    const auto change = raft::confchange::changeIn(entry);
    return change && change->changes[0].type == kAdd && change->changes[0].nodeId == 4;
  });
}

// INV-SERVER-1: all members were killed, and there is no leader yet. Their commit index
// precedes the promotion of member 4, which loses its disk and asks whether it has run.
TEST_F(ServersWithWholeLogs, ReportStartedMembersFromUnappliedEntries) {
  invite(4);
  ASSERT_FALSE(change(kAdd, infoOf(leader(), 4)));
  const std::vector<NodeId> others = {1, 2, 3};
  for (const NodeId id : others) {
    ASSERT_TRUE(eventually([&] { return infoOf(id, 4).isPromoted; }));
  }
  for (const NodeId id : others) {
    kill(id);
    Lines lines;
    auto member = Member::open(disks_[id], id, lines, {.segmentSize = 8192});
    ASSERT_TRUE(member);
    raftpb::HardState state = member->config().storage->initialState().hardState;
    state.commit = founders_.size();
    const raftpb::Entry last = firstPromotionIn(*member->config().storage);
    ASSERT_FALSE(member->write({.hardState = state, .entries = {last}}));
  }
  for (const NodeId id : others) start(id);
  ASSERT_TRUE(eventually([&] { return infoOf(1, 4).isLearner; }));
  EXPECT_EQ(
      isMemberBootstrapped(founders_, {.id = 4, .clusterId = 7}, {.urls = {urls_[4]}}),
      Result<bool>(true))
      << "a member counts as started even if that entry is not applied yet";
}

}  // namespace
}  // namespace server::test
