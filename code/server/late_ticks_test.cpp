// Tests a leadership transfer that Raft abandons later than the clock suggests.
#include <gtest/gtest.h>

#include <chrono>
#include <climits>

#include "server/leadership_transfer.hpp"

namespace server {
namespace {

// Member 1 stays the leader. Its process stalls for an election timeout when the transfer
// starts, and its Raft then reports the transfer for `latePolls` further calls of status.
class LateTicks : public testing::Test {
 protected:
  LateTicks() {
    options_.peer.id = 1;
    options_.heartbeatInterval = std::chrono::milliseconds(10);
    options_.electionTimeout = std::chrono::milliseconds(20);
  }

  LeadershipTransfer::Hooks hooks() {
    const auto status = [this] {
      return raft::Status{.softState = {.lead = 1},
                          .leadTransferee = latePolls-- > 0 ? 2 : raft::kNone};
    };
    const auto stall = [this](const csp::Context&, raft::NodeId) {
      csp::after(options_.electionTimeout).recv();
      return Error();
    };
    return {.status = status, .step = {}, .transferLeadership = stall, .read = {}};
  }

  int latePolls = 0;
  Options options_;
  const csp::Cancellable until_ = csp::withCancel({});
  LeadershipTransfer transfer{options_, until_, hooks()};
};

TEST_F(LateTicks, ProposalsAreHeldUntilRaftHasAbandonedTheTransfer) {
  for (int round = 0; round < 2; ++round) {
    latePolls = 10;
    EXPECT_FALSE(transfer.transferTo({}, 2));
    EXPECT_EQ(latePolls, -1);
  }
}

TEST_F(LateTicks, ATransferEndsEvenIfTheTicksHaveStopped) {
  latePolls = INT_MAX;
  EXPECT_FALSE(transfer.transferTo({}, 2));
  EXPECT_FALSE(transfer.pass({}, [] { return Error(); }));
}

}  // namespace
}  // namespace server
