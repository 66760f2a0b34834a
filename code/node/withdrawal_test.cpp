// Tests that Node::offer knows whether the loop has passed a proposal to Raft.
#include <gtest/gtest.h>

#include <future>
#include <string>

#include "csp/eventually_test.hpp"
#include "node/alone_test.hpp"

namespace node {
namespace {

class Offering : public testing::Test, public test::Alone {
 protected:
  // Proposes a last entry, and returns the data of all entries that commit until then.
  std::string committed() {
    EXPECT_FALSE(node->propose(forever, "."));
    std::string all;
    while (!all.ends_with('.')) {
      const auto rd = turn();
      for (const auto& entry : rd->committedEntries) all += entry.data.view();
    }
    return all;
  }

  // Cancels the caller's context between the hand-off and the verdict.
  Error offerAndGiveUp(const std::string& data) {
    const csp::Cancellable caller = csp::withCancel({});
    return node->offer(caller.context, {{.data = data}}, [&] {
      caller.cancel();
      return true;
    });
  }
};

TEST_F(Offering, WithoutALeaderEndsWithItsContextAndLeavesNoEntry) {
  start();
  const csp::Cancellable caller = csp::withCancel({});
  auto result = std::async(std::launch::async, [&] {
    return node->offer(caller.context, {{.data = "old"}}, {});
  });
  EXPECT_TRUE(csp::eventually([&] { return doors.propc.waitingSenders() == 1; }));
  caller.cancel();
  EXPECT_EQ(result.get(), base::Errc::Canceled);
  becomeLeader();
  EXPECT_EQ(committed(), ".");
}

TEST_F(Offering, AnUnwantedProposalLeavesNoEntry) {
  start();
  becomeLeader();
  EXPECT_EQ(node->offer(forever, {{.data = "a"}}, [] { return false; }),
            base::Errc::Canceled);
  EXPECT_FALSE(node->offer(forever, {{.data = "b"}, {.data = "c"}}, [] { return true; }));
  EXPECT_EQ(committed(), "bc.");
}

TEST_F(Offering, ReturnsTheVerdictOfATakenProposalAlthoughItsContextHasEnded) {
  start({.id = 1, .maxUncommittedEntriesSize = 100});
  becomeLeader();
  for (int i = 0; i < 20; ++i) {
    EXPECT_FALSE(offerAndGiveUp("a"));
    EXPECT_EQ(offerAndGiveUp(std::string(100, 'b')), base::Errc::ProposalDropped);
  }
  EXPECT_EQ(committed(), std::string(20, 'a') + ".");
}

// The loop has received the proposal, but the caller has withdrawn it before the claim.
TEST(Offers, AWithdrawnOfferCannotBeClaimed) {
  Offers offers;
  const std::uint64_t number = offers.add({});
  EXPECT_FALSE(offers.remove(number));
  EXPECT_FALSE(offers.claim(number, Channel<Error>::make(1)));
}

TEST_F(Offering, APeersProposalIsNoOfferWhateverItsIndex) {
  start();
  becomeLeader();
  const raftpb::Message forwarded{
      .type = raftpb::MessageType::MsgProp, .index = 7, .entries = {{.data = "a"}}};
  EXPECT_FALSE(node->step(forever, forwarded));
  EXPECT_EQ(committed(), "a.");
}

}  // namespace
}  // namespace node
