// A single node elects itself and takes three Puts. The test's thread is the application,
// so a write to the simulated disk lasts until the test finishes it.
#include <gtest/gtest.h>

#include <atomic>

#include "csp/select.hpp"
#include "node/node.hpp"
#include "story.hpp"
#include "threads.hpp"

namespace story {
namespace {

using Call = Thread<base::Error>;
using Entries = std::vector<raftpb::Entry>;
using raft::ReadyPtr;

std::string names(const Entries& entries) {
  std::string all;
  for (const auto& entry : entries) {
    all += text(all.empty() ? "" : ", ", entry.data.empty() ? "no-op" : entry.data);
  }
  return all;
}

Row namedRow(const std::string& label, const Entries& entries) {
  Row row{.label = label};
  for (const auto& entry : entries) row.cells.push_back({.text = names({entry})});
  return row;
}

Mark bar(double from, double to, const std::string& words, const std::string& look = "") {
  return {.from = from, .to = to, .text = words, .look = look};
}

// An attempt may ignore stop, so the node is never destroyed.
node::Node& start(raft::Logger logger = {}) {
  return *node::startNode({.id = 1, .logger = logger}).release();
}

std::string report(const Call& call, const std::string& ifBlocked = "BLOCKED") {
  const auto result = call.result();
  const std::string outcome = !result ? ifBlocked : *result ? result->message() : "nil";
  say("  propose(", call.name(), "): ", outcome);
  return outcome;
}

struct Example : testing::Test {
  node::Node& node = start();
  Entries disk, applied;
  raft::HardState saved;
  int fsyncs = 0;
  bool showsWrites = false;

  Call put(const char* color) {
    return {color, [color, n = &node] { return n->propose(csp::background(), color); }};
  }

  void electionTimeout() {
    for (int i = 0; i < raft::Config().electionTick; ++i) node.tick();
    settle();
  }

  // Returns the Ready on offer, or null if there is none.
  ReadyPtr nextReady() {
    settle();
    return csp::select(csp::recv(node.ready(), [](ReadyPtr rd) { return rd; }),
                       csp::otherwise([] { return ReadyPtr(); }));
  }

  void write(const std::optional<raft::HardState>& state, const Entries& entries,
             bool mustSync) {
    if (state) saved = *state;
    disk.insert(disk.end(), entries.begin(), entries.end());
    if (!mustSync || !showsWrites) return;
    say("fsync ", ++fsyncs, ": ",
        entries.empty() ? text("the vote of term ", saved.term) : names(entries));
  }

  void apply(const Entries& entries) {
    applied.insert(applied.end(), entries.begin(), entries.end());
  }

  void process(const raft::Ready& rd) {
    write(rd.hardState, rd.entries, rd.mustSync);
    // With peers, send rd.messages here.
    apply(rd.committedEntries);
    node.advance();
  }

  void processAll() {
    while (const ReadyPtr rd = nextReady()) process(*rd);
  }

  // Elects the node, proposes blue, and returns the Ready that writes blue.
  ReadyPtr beginBlue() {
    electionTimeout();
    processAll();
    put("blue");
    say("The application starts to write blue");
    return nextReady();
  }
};

TEST_F(Example, BusyDisk) {
  const ReadyPtr blue = beginBlue();
  ASSERT_TRUE(blue) << "The leader must offer a Ready for blue.";
  const bool waited = report(put("red")) != "nil";
  report(put("green"));
  showsWrites = true;
  process(*blue);
  processAll();
  EXPECT_FALSE(waited) << "The event loop must take proposals during a write.";
  EXPECT_EQ(fsyncs, 2) << "Red and green must share an fsync.";

  Lane loop{.label = "event loop"}, application{.label = "application"};
  if (waited) {
    for (const char* color : {"blue", "red", "green"}) {
      const double from = 4.0 * loop.bars.size();
      loop.bars.push_back(bar(from, from + 4, "blocked", "bad"));
      application.bars.push_back(bar(from, from + 4, text("writes ", color)));
    }
  } else {
    loop.bars = {bar(0, 4, "takes red, green"), bar(4, 12, "free", "waiting")};
    application.bars = {bar(0, 4, "writes blue"), bar(4, 8, "writes both")};
  }
  drawLanes("busy", {loop, application});
}

TEST_F(Example, NoLeader) {
  say("There is no leader");
  const Call blue = put("blue");
  const bool waits = report(blue, "waiting") == "waiting";
  ASSERT_TRUE(waits) << "A proposal must wait for a leader.";
  electionTimeout();
  processAll();
  say("The election is over");
  EXPECT_EQ(report(blue), "nil") << "The new leader must accept blue.";
}

TEST_F(Example, StalledLoop) {
  const auto never = csp::Channel<csp::Unit>::make();
  node::Node* stalled = &start([never](raft::Level level, const std::string& line) {
    if (level == raft::Level::Warning) return say("  log: ", line);
    never.recv();
  });
  Thread("campaign", [=] { return stalled->campaign(csp::background()); });
  say("The event loop is stalled; the application ticks 130 times");
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const Thread timer("application", [=] {
    for (; *calls < 130; ++*calls) stalled->tick();
  });
  say(calls->load(), " calls returned; the application ",
      timer.isBlocked() ? "is BLOCKED" : "continues");
  EXPECT_FALSE(timer.isBlocked()) << "A tick must never block.";
}

TEST_F(Example, FirstAdvance) {
  const ReadyPtr blue = beginBlue();
  ASSERT_TRUE(blue) << "The leader must offer a Ready for blue.";
  report(put("red"));
  report(put("green"));
  process(*blue);
  say("It advances; the disk holds ", names(disk));
  const ReadyPtr next = nextReady();
  ASSERT_TRUE(next && next->hardState) << "The advance must raise the commit index.";
  Entries log = disk;
  log.insert(log.end(), next->entries.begin(), next->entries.end());
  Row row = namedRow("Raft's log", log);
  row.commit = next->hardState->commit;
  for (const auto& entry : next->committedEntries) {
    const bool isWritten = entry.index <= disk.size();
    say("  committed: ", entry.data, isWritten ? "" : ", NOT ON DISK");
    if (!isWritten) row.cells.at(entry.index - 1).look = "bad";
  }
  EXPECT_EQ(row.commit, disk.size()) << "Exactly the written entries must be committed.";
  if (HasFailure()) Story(1, 4).draw("commit", {row, namedRow("disk", disk)});
}

TEST_F(Example, SlowVote) {
  electionTimeout();
  const ReadyPtr vote = nextReady();
  ASSERT_TRUE(vote) << "The candidate must offer a Ready for its vote.";
  say("The election times out during the write of the vote");
  electionTimeout();
  process(*vote);
  say("The application advances; the disk holds term ", saved.term);
  const auto status = Thread("status", [n = &node] { return n->status(); }).result();
  ASSERT_TRUE(status) << "The event loop must respond to status.";
  const bool leads = status->softState.lead == 1;
  say("  node 1: ", leads ? "leader" : "candidate", " in term ", status->hardState.term);
  EXPECT_FALSE(leads) << "An unwritten vote must not count.";
}

TEST_F(Example, ThreePuts) {
  showsWrites = true;
  say("Node 1 starts");
  const Call blue = put("blue");
  report(blue, "waiting");
  say("Ten ticks pass");
  electionTimeout();
  const ReadyPtr vote = nextReady();
  ASSERT_TRUE(vote) << "The candidate must offer a Ready for its vote.";
  process(*vote);
  report(blue);
  const ReadyPtr first = nextReady();
  ASSERT_TRUE(first) << "The leader must offer a Ready for its entries.";
  say("The application starts to write ", names(first->entries));
  report(put("red"));
  report(put("green"));
  process(*first);
  processAll();
  say("Applied, in order: ", names(applied));
  EXPECT_EQ(names(applied), "no-op, blue, red, green")
      << "Each Put must be applied once.";
  EXPECT_EQ(fsyncs, 3) << "The vote and the four entries must take three fsyncs.";
}

}  // namespace
}  // namespace story
