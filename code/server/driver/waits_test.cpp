// Tests the callers that wait for a request's result or for an applied index.
#include "server/driver/waits.hpp"

#include <gtest/gtest.h>

#include <string>

#include "csp/select.hpp"
#include "server/driver/request_ids.hpp"

namespace server {
namespace {

using std::chrono::milliseconds;

TEST(Waits, TriggerWakesOnlyTheRegisteredWaiter) {
  Waits waits;
  const auto one = waits.add(1);
  const auto two = waits.add(2);
  waits.trigger(2);
  EXPECT_EQ(one.size(), 0U);
  EXPECT_EQ(two.size(), 1U);
  waits.trigger(2);  // no caller is waiting any more
  waits.remove(1);
  waits.trigger(1);
  EXPECT_EQ(one.size(), 0U);
}

bool isOver(const csp::RecvChannel<csp::Unit>& term) {
  return csp::select(csp::recv(term, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

// Each caller receives the result for its own ID.
TEST(Waits, DeliverEachResultToItsWaiter) {
  WaitsFor<std::string> waits;
  const auto one = waits.add(1);
  const auto two = waits.add(2);
  waits.trigger(2, "red");
  waits.trigger(1, "blue");
  waits.trigger(3, "green");  // requested on another member
  EXPECT_EQ(one.recv(), "blue");
  EXPECT_EQ(two.recv(), "red");
}

TEST(TermWaits, AreOverWhenAnEntryOfALaterTermIsApplied) {
  TermWaits waits;
  const auto two = waits.add(2);
  const auto alsoTwo = waits.add(2);
  const auto three = waits.add(3);
  waits.trigger(2);
  EXPECT_FALSE(isOver(two))
      << "a proposal of term 2 can still commit until a later term's entry is applied";
  waits.trigger(3);
  EXPECT_TRUE(isOver(two));
  EXPECT_TRUE(isOver(alsoTwo));
  EXPECT_FALSE(isOver(three));
  EXPECT_TRUE(isOver(waits.add(2))) << "a wait for a past term ends at once";
}

TEST(TermWaits, OfSeveralTermsAreOverTogether) {
  TermWaits waits;
  const auto one = waits.add(1);
  const auto two = waits.add(2);
  waits.trigger(5);
  EXPECT_TRUE(isOver(one));
  EXPECT_TRUE(isOver(two));
}

TEST(RequestIds, AreNewAfterARestart) {
  RequestIds before(1, milliseconds(1'000'000));
  RequestIds after(1, milliseconds(1'000'001));
  const std::uint64_t first = after.next();
  for (int i = 0; i < 255; ++i) EXPECT_NE(before.next(), first);
}

TEST(RequestIds, OfTwoMembersAreNeverTheSame) {
  RequestIds one(1, milliseconds(7));
  RequestIds two(2, milliseconds(7));
  EXPECT_EQ(one.next() >> 48U, 1U);
  EXPECT_EQ(two.next() >> 48U, 2U);
}

}  // namespace
}  // namespace server
