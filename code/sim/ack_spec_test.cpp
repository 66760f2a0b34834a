// Validates real traces against AckSpec, and checks that AckSpec rejects wrong steps.
#include "sim/ack_spec.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/late_append.hpp"
#include "sim/traced_run.hpp"

namespace {

using Trace = std::vector<sim::TraceLine>;

Trace lateAppendTrace() {
  Trace trace;
  for (const std::string& line : sim::traceLateAppend()) {
    trace.push_back(sim::parseTraceLine(line));
  }
  return trace;
}

// Returns the numbers, from 1, of the lines with this event and type of message.
std::vector<std::size_t> linesWith(const Trace& trace, const std::string& event,
                                   const std::string& type = "") {
  std::vector<std::size_t> numbers;
  for (std::size_t n = 0; n < trace.size(); ++n) {
    if (trace[n].event == event && trace[n].message.type == type)
      numbers.push_back(n + 1);
  }
  return numbers;
}

// INV-TRACES-1
TEST(AckSpec, AcceptsTheLateAppend) {
  const Trace trace = lateAppendTrace();
  const auto appends = linesWith(trace, "ReceiveAppendEntriesRequest", "MsgApp");
  ASSERT_EQ(appends.size(), 2U);
  const sim::TraceLine& late = trace[appends.back() - 1];
  EXPECT_GT(late.lastIndex, late.message.index + late.message.entries);
  EXPECT_EQ(sim::firstRejectedLine(trace), 0U)
      << "a follower may acknowledge only the entries that the MsgApp has verified";
}

// INV-TRACES-1, INV-TRACES-2
TEST(AckSpec, AcceptsRandomRuns) {
  std::size_t commits = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Trace trace;
    sim::trace(seed, 300, [&](const std::string& line) {
      trace.push_back(sim::parseTraceLine(line));
    });
    EXPECT_EQ(sim::firstRejectedLine(trace), 0U)
        << "every acknowledgement and commit must be a step that the specification "
           "allows: seed "
        << seed;
    commits += linesWith(trace, "Commit").size();
  }
  EXPECT_GT(commits, 0U);
}

// INV-TRACES-1
TEST(AckSpec, RejectsAnAcknowledgementBeyondTheMessage) {
  Trace trace = lateAppendTrace();
  const std::size_t last =
      linesWith(trace, "ReceiveAppendEntriesResponse", "MsgAppResp").back();
  ++trace[last - 1].message.index;
  EXPECT_EQ(sim::firstRejectedLine(trace), last);
}

// INV-TRACES-2
TEST(AckSpec, RejectsACommitByTheLeaderAlone) {
  Trace trace = lateAppendTrace();
  const std::size_t first = linesWith(trace, "Commit").front();
  ++trace[first - 1].commit;
  EXPECT_EQ(sim::firstRejectedLine(trace), first);
}

// INV-TRACES-3
TEST(TracedState, IsTheStateBeforeAReceiveAndAfterASend) {
  const Trace trace = lateAppendTrace();
  const std::size_t first =
      linesWith(trace, "ReceiveAppendEntriesRequest", "MsgApp").front();
  const sim::TraceLine& received = trace[first - 1];
  const sim::TraceLine& sent = trace.at(first);
  EXPECT_EQ(received.lastIndex, 10U)
      << "a receive must be traced with the state before the message";
  EXPECT_EQ(sent.event, "SendAppendEntriesResponse");
  EXPECT_EQ(sent.lastIndex, 12U);
}

}  // namespace
