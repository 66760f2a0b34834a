// Proposals during a leadership transfer.
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "server/proposal_gate.hpp"
#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

TEST(ProposalGate, HoldsProposalsUntilEveryCloserHasOpenedIt) {
  ProposalGate gate;
  int proposed = 0;
  const auto propose = [&] {
    EXPECT_FALSE(gate.isEmpty());
    ++proposed;
    return Error();
  };
  for (int round = 0; round < 2; ++round) {
    gate.close();
    gate.close();
    csp::Thread patient([&] { EXPECT_FALSE(gate.pass({}, propose)); });
    gate.open();
    const csp::Cancellable soon = csp::withTimeout({}, std::chrono::milliseconds(10));
    EXPECT_EQ(gate.pass(soon.context, propose), base::Errc::DeadlineExceeded);
    EXPECT_EQ(proposed, round);
    gate.open();
    patient.join();
    EXPECT_EQ(proposed, round + 1);
    EXPECT_TRUE(gate.isEmpty());
  }
}

// The election timeout is long, so that a busy machine causes no further election.
TEST_F(Servers, ApplyEveryProposalOnceDuringLeadershipTransfers) {
  electionTimeout_ = std::chrono::seconds(2);
  for (const NodeId id : {1U, 2U, 3U}) kill(id);
  for (const NodeId id : {1U, 2U, 3U}) start(id);
  add(leader(), "first");
  std::atomic<bool> isOver = false;
  std::atomic<std::size_t> proposed = 1;
  std::vector<csp::Thread> proposers;
  for (const NodeId id : {1U, 2U, 3U}) {
    proposers.emplace_back([&, id] {
      while (!isOver) {
        EXPECT_FALSE(server(id).propose({}, std::to_string(++proposed)));
        (void)csp::after(std::chrono::milliseconds(2)).recv();
      }
    });
  }
  for (int round = 0; round < 5; ++round)
    server(leader()).tryTransferLeadershipOnShutdown();
  isOver = true;
  for (csp::Thread& proposer : proposers) proposer.join();
  std::multiset<std::string> applied;
  EXPECT_TRUE(eventually([&] {
    std::istringstream in(lines(1));
    applied.clear();
    for (std::string word; in >> word;) applied.insert(word);
    return applied.size() >= proposed;
  }));
  EXPECT_EQ(applied.size(), proposed);
  EXPECT_EQ(std::set(applied.begin(), applied.end()).size(), proposed);
}

}  // namespace
}  // namespace server::test
