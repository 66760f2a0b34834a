// Which failures are rejections, and which leave the outcome unknown.
#include "raftembed/requests.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "csp/channel.hpp"

namespace raftembed {
namespace {

class PendingRequests : public testing::Test {
 protected:
  using Outcomes = std::vector<Outcome>;

  static csp::TimePoint at(int seconds) {
    return csp::TimePoint(std::chrono::seconds(seconds));
  }
  std::optional<Reply> add(std::string command = "x", int seconds = 0) {
    return requests_.add(std::move(command), at(seconds), [this](const Reply& reply) {
      outcomes_.push_back(reply.outcome);
      last_ = reply;
    });
  }
  std::uint64_t propose(base::Error error = {}, csp::RecvChannel<csp::Unit> over = {}) {
    const std::uint64_t sequence = requests_.take().value().sequence;
    requests_.onProposed(sequence, error, over);
    return sequence;
  }

  Requests requests_{20, std::chrono::seconds(10)};
  Outcomes outcomes_;
  Reply last_;
};

TEST_F(PendingRequests, ProposesEachCommandOnceAndInOrder) {
  add("a", 1);
  add("b", 2);
  EXPECT_EQ(requests_.take().value().command, "a");
  const Requests::Proposal second = requests_.take().value();
  EXPECT_EQ(second.command, "b");
  EXPECT_EQ(second.deadline, at(12));
  EXPECT_FALSE(requests_.take());
}

TEST_F(PendingRequests, ACommandMayBeAppliedBeforeProposeReturns) {
  add();
  const std::uint64_t sequence = requests_.take().value().sequence;
  requests_.onApplied(sequence, "result");
  requests_.onProposed(sequence, base::Errc::DeadlineExceeded, {});
  EXPECT_EQ(outcomes_, Outcomes{Outcome::Applied});
  EXPECT_EQ(last_.result, "result");
}

TEST_F(PendingRequests, OnlyRaftsOwnRejectionOfAProposalIsCertain) {
  for (const base::Errc error : {base::Errc::ProposalDropped, base::Errc::Canceled,
                                 base::Errc::DeadlineExceeded, base::Errc::Stopped}) {
    add();
    propose(error);
  }
  EXPECT_EQ(outcomes_, (Outcomes{Outcome::Rejected, Outcome::Unknown, Outcome::Unknown,
                                 Outcome::Unknown}));
}

TEST_F(PendingRequests, AFullApplyQueueIsACertainRejection) {
  add();
  propose(std::make_error_code(std::errc::no_buffer_space));
  EXPECT_EQ(outcomes_, Outcomes{Outcome::Rejected});
}

TEST_F(PendingRequests, ATimeoutRejectsOnlyQueuedCommandsWhichAreThenNeverProposed) {
  for (const char* command : {"proposed", "proposing", "queued"}) add(command);
  add("later", 1);
  const std::uint64_t first = propose();
  ASSERT_TRUE(requests_.take());
  requests_.expire(at(9));
  EXPECT_EQ(outcomes_, Outcomes{});
  requests_.expire(at(10));
  requests_.onApplied(first, "too late for a second reply");
  EXPECT_EQ(outcomes_, (Outcomes{Outcome::Unknown, Outcome::Unknown, Outcome::Rejected}));
  EXPECT_EQ(requests_.take().value().command, "later");
}

TEST_F(PendingRequests, TheEndOfATermLeavesOnlyItsOwnCommandsUnknown) {
  const auto ended = csp::Channel<csp::Unit>::make(0, "ended");
  const auto current = csp::Channel<csp::Unit>::make(0, "current");
  for (int i = 0; i < 3; ++i) add();
  propose({}, ended);
  propose({}, current);
  ended.close();
  requests_.abandonEndedTerms();
  EXPECT_EQ(outcomes_, Outcomes{Outcome::Unknown});
  current.close();
  requests_.abandonEndedTerms();
  EXPECT_EQ(outcomes_, (Outcomes{Outcome::Unknown, Outcome::Unknown}));
}

TEST_F(PendingRequests, ClosingRejectsOnlyQueuedAndLaterCommands) {
  add();
  add();
  propose();
  requests_.close("first");
  requests_.close("second");
  EXPECT_EQ(outcomes_, (Outcomes{Outcome::Unknown, Outcome::Rejected}));
  EXPECT_FALSE(requests_.take());
  EXPECT_EQ(add().value().error, "first");
}

TEST_F(PendingRequests, ACommandCountsTowardsTheLimitUntilItsReplyIsConsumed) {
  for (int i = 0; i < 20; ++i) ASSERT_FALSE(add());
  requests_.onApplied(propose(), "");
  EXPECT_EQ(add().value().outcome, Outcome::Rejected);
  requests_.release(1);
  EXPECT_FALSE(add());
  EXPECT_TRUE(add());
}

TEST_F(PendingRequests, LimitsTheSizeOfOneCommandAndOfAllCommands) {
  const std::string largest(kMaxCommandBytes, 'x');
  EXPECT_EQ(add(largest + "x").value().outcome, Outcome::Rejected);
  for (std::size_t i = 0; i < kMaxPendingBytes / largest.size(); ++i) {
    ASSERT_FALSE(add(largest));
  }
  EXPECT_TRUE(add("x"));
  requests_.onApplied(propose(), "");
  requests_.release(largest.size());
  EXPECT_FALSE(add(largest));
}

}  // namespace
}  // namespace raftembed
