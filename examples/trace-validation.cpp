// The example of the chapter trace-validation: node 2 receives a short MsgApp after a
// longer one. The run validates that trace, and copies of it with changed lines.
#include <gtest/gtest.h>

#include "sim/ack_spec.hpp"
#include "story.hpp"

namespace story {
namespace {

using Trace = std::vector<sim::TraceLine>;

// Returns a copy of lines 19, 26 and 31 to 40 of `late_append`, at their numbers, and
// leaves the other lines empty. The simulator would bring the whole server into the
// story.
Trace lateAppend() {
  Trace trace(40);
  const auto set = [&](std::size_t number, const char* event, raft::NodeId node,
                       raft::Index lastIndex, raft::Index commit,
                       const sim::TracedMessage& message = {}) {
    trace[number - 1] = {event, node, 1, commit, lastIndex, {1, 2}, message};
  };
  set(19, "SendAppendEntriesResponse", 1, 12, 10, {"MsgAppResp", 1, 1, 1, 12});
  set(26, "ReceiveAppendEntriesResponse", 1, 12, 10, {"MsgAppResp", 1, 1, 1, 12});
  set(31, "ReceiveAppendEntriesRequest", 2, 10, 10, {"MsgApp", 1, 2, 1, 10, 2});
  set(32, "SendAppendEntriesResponse", 2, 12, 10, {"MsgAppResp", 2, 1, 1, 12});
  set(33, "ReceiveAppendEntriesRequest", 2, 12, 10, {"MsgApp", 1, 2, 1, 10, 1});
  set(34, "SendAppendEntriesResponse", 2, 12, 10, {"MsgAppResp", 2, 1, 1, 11});
  set(35, "Ready", 2, 12, 10);
  set(36, "ReceiveAppendEntriesResponse", 1, 12, 10, {"MsgAppResp", 2, 1, 1, 12});
  set(37, "Commit", 1, 12, 12);
  set(38, "SendAppendEntriesRequest", 1, 12, 12, {"MsgApp", 1, 2, 1, 12, 0});
  set(39, "ReceiveAppendEntriesResponse", 1, 12, 12, {"MsgAppResp", 2, 1, 1, 11});
  set(40, "Commit", 1, 12, 12);
  return trace;
}

// Returns that trace with only the lines that have these numbers.
Trace linesOf(std::initializer_list<std::size_t> numbers) {
  const Trace all = lateAppend();
  Trace trace(all.size());
  for (const std::size_t number : numbers) trace[number - 1] = all[number - 1];
  return trace;
}

std::size_t validate(const char* name, const Trace& trace) {
  const std::size_t line = sim::firstRejectedLine(trace);
  say(name, ": ", line == 0 ? "accepted" : text("rejected at line ", line));
  return line;
}

TEST(Example, ThreeTraces) {
  Trace trace = linesOf({31, 32, 33, 34, 36, 38, 39});
  EXPECT_EQ(validate("the correct follower", trace), 0U);

  trace[34 - 1].message.index = trace[39 - 1].message.index = 12;
  EXPECT_EQ(validate("node 2 acknowledges its whole log", trace), 39U);

  trace.resize(38);
  EXPECT_EQ(validate("that acknowledgement is lost", trace), 0U);
}

TEST(Example, TwoCommits) {
  EXPECT_EQ(validate("the correct leader", lateAppend()), 0U)
      << "a leader may receive its own acknowledgement";
  EXPECT_EQ(validate("a commit without acknowledgements", linesOf({31, 32, 37})), 37U)
      << "a commit needs a majority";
}

TEST(Diagrams, LateAppend) {
  const Trace trace = lateAppend();
  const sim::TraceLine& late = trace[32];
  const Index last = late.message.index + late.message.entries;
  EXPECT_EQ(last, 11U);
  EXPECT_EQ(trace[33].message.index, last);
  EXPECT_EQ(late.lastIndex, 12U);
  const auto entries = [](const char* label, Index from, Index to) {
    Row row{.label = label, .from = from};
    for (Index i = from; i <= to; ++i) row.cells.push_back({.text = text(i)});
    return row;
  };
  Row follower = entries("node 2's log", 10, late.lastIndex);
  follower.below = {{.at = last, .text = "correct", .look = "good"},
                    {.at = late.lastIndex, .text = "faulty", .look = "bad"}};
  Story(10, 12).draw("late", {entries("leader's log", 10, trace[35].lastIndex),
                              entries("late MsgApp", last, last), follower});
}

}  // namespace
}  // namespace story
