// Tests proposals during a leadership transfer.
#include "server/leadership_transfer.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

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

TEST_F(Servers, ApplyEveryProposalOnceDuringLeadershipTransfers) {
  electionTimeout_ = kLong;  // a transfer holds proposals back for at most this long
  restartAll();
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

#if STAGE >= PLANTED_BUGS
// Member 1 with a fake node, whose leader the test chooses.
class Transfers : public testing::Test {
 protected:
  using MessageType = raftpb::MessageType;

  Transfers() {
    options_.peer.id = 1;
    options_.heartbeatInterval = std::chrono::milliseconds(10);
    options_.electionTimeout = std::chrono::hours(1);
  }

  LeadershipTransfer::Hooks hooks() {
    const auto status = [this] {
      raft::Status result;
      result.softState.lead = leaders_.front();
      if (leaders_.size() > 1) leaders_.erase(leaders_.begin());
      return result;
    };
    const auto step = [this](const csp::Context&, const raftpb::Message& m) {
      stepped_.push_back(m.type);
      return Error();
    };
    const auto read = [this](const csp::Context&) {
      ++reads_;
      return Error();
    };
    return {.status = status,
            .step = step,
            .transferLeadership = [this](auto&, NodeId id) { return onTransfer_(id); },
            .read = read};
  }

  // Returns whether a proposal passes without waiting.
  bool acceptsProposals() {
    const csp::Cancellable ended = csp::withCancel({});
    ended.cancel();
    return !transfer_.pass(ended.context, [] { return Error(); });
  }

  Options options_;
  std::vector<NodeId> leaders_ = {1};  // one for each call of status; the last one stays
  std::function<Error(NodeId)> onTransfer_ = [](NodeId) { return Error(); };
  std::vector<MessageType> stepped_;
  int reads_ = 0;
  const csp::Cancellable until_ = csp::withCancel({});
  LeadershipTransfer transfer_{options_, until_, hooks()};
};

TEST_F(Transfers, HoldLocalAndForwardedProposalsButNoOtherMessage) {
  std::vector<NodeId> transferees;
  onTransfer_ = [&](NodeId id) {
    transferees.push_back(id);
    EXPECT_FALSE(acceptsProposals());
    const auto [soon, cancel] = csp::withTimeout({}, std::chrono::milliseconds(1));
    EXPECT_EQ(transfer_.step(soon, {.type = MessageType::MsgProp}),
              base::Errc::DeadlineExceeded);
    EXPECT_FALSE(transfer_.step(soon, {.type = MessageType::MsgAppResp}));
    return Error();
  };
  for (const NodeId id : {2U, 3U}) {
    leaders_ = {id};
    EXPECT_FALSE(transfer_.transferTo({}, id));
    EXPECT_FALSE(transfer_.step({}, {.type = MessageType::MsgProp}));
  }
  EXPECT_EQ(transferees, (std::vector<NodeId>{2, 3}));
  EXPECT_EQ(stepped_, (std::vector{MessageType::MsgAppResp, MessageType::MsgProp,
                                   MessageType::MsgAppResp, MessageType::MsgProp}));
}

TEST_F(Transfers, EndAsSoonAsAnyOtherMemberLeads) {
  leaders_ = {1, raft::kNone, 3, 2, 2};
  EXPECT_FALSE(transfer_.transferTo({}, 2));
  EXPECT_EQ(leaders_, (std::vector<NodeId>{2, 2}));
}

TEST_F(Transfers, WithoutASuccessorEndAfterAnElectionTimeout) {
  options_.electionTimeout = std::chrono::milliseconds(20);
  const csp::TimePoint start = csp::Clock::now();
  EXPECT_FALSE(transfer_.transferTo({}, 2));
  EXPECT_GE(csp::Clock::now() - start, options_.electionTimeout);
  EXPECT_TRUE(acceptsProposals());
}

TEST_F(Transfers, EndWhenTheCallerOrTheServerCancels) {
  const csp::Cancellable caller = csp::withCancel({});
  caller.cancel();
  EXPECT_FALSE(transfer_.transferTo(caller.context, 2));
  until_.cancel();
  EXPECT_FALSE(transfer_.transferTo({}, 2));
  EXPECT_TRUE(acceptsProposals());
}

TEST_F(Transfers, ReturnTheNodesErrorAndReleaseTheProposals) {
  onTransfer_ = [](NodeId) { return Error(base::Errc::Stopped); };
  EXPECT_EQ(transfer_.transferTo({}, 2), base::Errc::Stopped);
  EXPECT_TRUE(acceptsProposals());
}

TEST_F(Transfers, OfOtherMembersAreRecognizedByTheirMessages) {
  const auto timeLeftAfter = [this](const raftpb::Message& m) {
    LeadershipTransfer fresh(options_, until_, hooks());
    EXPECT_FALSE(fresh.step({}, m));
    return std::chrono::ceil<std::chrono::hours>(fresh.timeLeft()).count();
  };
  const base::Bytes context("transfer");
  EXPECT_EQ(timeLeftAfter({.type = MessageType::MsgTimeoutNow}), 2);
  EXPECT_EQ(timeLeftAfter({.type = MessageType::MsgVote, .context = context}), 2);
  EXPECT_EQ(timeLeftAfter({.type = MessageType::MsgVote}), 0);
  EXPECT_EQ(timeLeftAfter({.type = MessageType::MsgHeartbeat, .context = context}), 0);
}

TEST_F(Transfers, AreFlushedWithAReadOnlyIfAnotherMemberLeads) {
  const auto readsUnder = [this](NodeId leader) {
    leaders_ = {leader};
    transfer_.flushForwardedProposals();
    return std::exchange(reads_, 0);
  };
  EXPECT_EQ(readsUnder(2), 0) << "there was no transfer yet";
  EXPECT_FALSE(transfer_.transferTo({}, 2));
  EXPECT_EQ(readsUnder(raft::kNone), 0);
  EXPECT_EQ(readsUnder(1), 0);
  EXPECT_EQ(readsUnder(2), 1);
}

#endif
}  // namespace
}  // namespace server::test
