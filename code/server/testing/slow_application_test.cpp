// Tests Servers with real threads, whose applications are blocked.
#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

class BlockedApplications : public Servers {
 protected:
  BlockedApplications() : Servers(4) {}

  raft::Index commitAt(NodeId id) { return server(id).status().hardState.commit; }

  void commitEverywhere(const std::string& line) {
    const raft::Index before = server(leader()).log().lastIndex();
    EXPECT_FALSE(server(leader()).propose({}, line));
    EXPECT_TRUE(eventually([&] {
      return std::ranges::all_of(up_,
                                 [&](auto& up) { return commitAt(up.first) > before; });
    }));
  }
};

TEST_F(BlockedApplications, DelayNeitherAppendsNorElectionsNorMembershipChanges) {
  const NodeId first = leader();
  kill(first);
  std::vector<std::unique_lock<csp::Mutex>> blocked;
  for (const auto& [id, running] : up_) blocked.push_back(running->lines.block());
  const NodeId second = elect();
  for (int i = 0; i < 10; ++i) commitEverywhere("tea");  // a snapshot becomes due
  invite(4);
  for (int i = 0; i < 2; ++i) commitEverywhere("tea");  // the change is no longer pending
  transferLeadership();
  commitEverywhere("milk");
  EXPECT_LT(server(second).status().applied, commitAt(second));
  const csp::Cancellable soon = csp::withTimeout({}, std::chrono::milliseconds(100));
  EXPECT_EQ(server(second).linearizableReadNotify(soon.context),
            base::Errc::DeadlineExceeded);
  blocked.clear();
  const csp::Cancellable later = csp::withTimeout({}, kLong);
  EXPECT_FALSE(server(second).linearizableReadNotify(later.context));
  EXPECT_NE(lines(second).find("tea"), std::string::npos);
}

TEST_F(BlockedApplications, MakeTheServerRejectProposalsUntilTheQueueDrains) {
  maxApplyQueueBytes_ = 1;
  kill(1);
  start(1);
  elect(1);
  const csp::Cancellable later = csp::withTimeout({}, kLong);
  for (const char* line : {"bread", "butter"}) {
    ASSERT_FALSE(server(1).linearizableReadNotify(later.context));
    auto blocked = up_.at(1)->lines.block();
    EXPECT_TRUE(eventually([&] {
      return server(1).propose(later.context, "tea") == std::errc::no_buffer_space;
    }));
    blocked.unlock();
    add(1, line);
  }
}

// The followers drop appends but answer heartbeats, so the leader does not step down.
TEST_F(BlockedApplications, OnTheFollowersDoNotLetTheLeadersLogGrowForever) {
  const auto restart = [&](NodeId id) {
    kill(id);
    start(id);
  };
  maxUncommittedBytes_ = 100;
  restartAll();
  const NodeId lead = leader();
  maxApplyQueueBytes_ = 1;
  std::vector<std::unique_lock<csp::Mutex>> blocked;
  for (const NodeId id : {1U, 2U, 3U}) {
    if (id == lead) continue;
    restart(id);
    add(id, "bread");
  }
  for (const auto& [id, running] : up_) {
    if (id != lead) blocked.push_back(running->lines.block());
  }
  const csp::Cancellable later = csp::withTimeout({}, kLong);
  EXPECT_TRUE(eventually([&] {
    return server(lead).propose(later.context, "ten bytes.") ==
           base::Errc::ProposalDropped;
  }));
  blocked.clear();
  EXPECT_TRUE(eventually([&] { return !server(lead).propose(later.context, "tea"); }));
}

}  // namespace
}  // namespace server::test
