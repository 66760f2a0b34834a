// A single node elects itself and takes three Puts. The test's thread is the application,
// so a write to the simulated disk lasts until the test finishes it.
#include <gtest/gtest.h>

#include <atomic>

#include "calls.hpp"
#include "csp/select.hpp"
#include "node/node.hpp"
#include "story.hpp"

#ifndef __wasm__
#include "threads.hpp"
#endif

namespace story {
namespace {

using Entries = std::vector<raftpb::Entry>;
using raft::ReadyPtr;

std::string names(const Entries& entries) {
  std::string all;
  for (const auto& entry : entries) {
    all += text(all.empty() ? "" : ", ", entry.data.empty() ? "no-op" : entry.data);
  }
  return all;
}

#ifndef __wasm__
using Call = Thread<base::Error>;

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
  EXPECT_EQ(names(applied), "no-op, blue, red, green")
      << "Each Put must be applied once.";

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
  EXPECT_EQ(names(applied), "no-op, blue") << "Blue must be applied after the election.";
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
  EXPECT_EQ(stalled->doors_.tickc.size(), 128) << "Every tick that fits must be queued.";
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
  processAll();
  EXPECT_EQ(names(applied), "no-op") << "The node must win once its vote is written.";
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
#endif

// What "Repair it" requires. A repair of the event loop need only serve the four channels
// of the attempt, so the node is never stopped or destroyed.
struct Repair : testing::Test {
  node::Doors doors;
  node::Node* node = nullptr;
  Entries written, applied;

  void start(raft::Logger logger = {}) {
    node = node::startNode({.id = 1, .logger = logger}, doors).release();
    node->loop_.detach();
  }
  std::string propose(const char* color) {
    return Caller([color, n = node] { return n->propose(csp::background(), color); })
        .outcome();
  }
  std::string tick(int times) {
    return Caller([times, n = node] {
             for (int i = 0; i < times; ++i) n->tick();
             return base::Error();
           })
        .outcome();
  }

  bool isOffered() {
    return eventually([&] { return doors.readyc.waitingSenders() > 0; });
  }
  bool isIdle() {
    return eventually([&] { return doors.tickc.waitingReceivers() > 0; });
  }
  void note(const raft::Ready& rd) {
    written.insert(written.end(), rd.entries.begin(), rd.entries.end());
    applied.insert(applied.end(), rd.committedEntries.begin(), rd.committedEntries.end());
  }
  bool advance() {
    if (!eventually([&] { return doors.advancec.waitingReceivers() > 0; })) return false;
    node->advance();
    return true;
  }
  void process(int readies) {
    for (int i = 0; i < readies; ++i) {
      ASSERT_TRUE(isOffered())
          << "The event loop must offer a Ready whenever there is work.";
      note(**doors.readyc.recv());
      ASSERT_TRUE(advance()) << "The event loop must wait for the advance of its Ready.";
    }
  }
};

TEST_F(Repair, TakesInputsWhileAReadyIsOnOfferOrOutstanding) {
  start();
  tick(raft::Config().electionTick);
  process(3);
  if (HasFailure()) return;
  ASSERT_EQ(names(applied), "no-op")
      << "Three Readies must elect the node, and apply its no-op entry.";
  ASSERT_TRUE(isIdle() && doors.readyc.waitingSenders() == 0)
      << "Without work, the event loop must wait for input and offer no Ready.";
  ASSERT_EQ(propose("blue"), "nil") << "The leader must accept a proposal.";
  ASSERT_EQ(propose("red"), "nil")
      << "The event loop must take proposals while its Ready is on offer.";
  ASSERT_TRUE(isOffered()) << "The event loop must offer a Ready for the new entries.";
  note(**doors.readyc.recv());
  ASSERT_EQ(propose("green"), "nil")
      << "The event loop must take proposals while the application writes.";
  ASSERT_TRUE(isIdle()) << "The event loop must take ticks while the application writes.";
  ASSERT_EQ(doors.readyc.waitingSenders(), 0)
      << "No second Ready may be offered before the advance.";
  ASSERT_TRUE(advance()) << "The event loop must wait for the advance of its Ready.";
  process(2);
  EXPECT_EQ(names(written), "no-op, blue, red, green")
      << "Each entry must be written once.";
  EXPECT_EQ(names(applied), names(written)) << "Each entry must be applied once.";
}

TEST_F(Repair, DropsATickThatDoesNotFit) {
  const auto gate = csp::Channel<csp::Unit>::make();
  const auto warnings = std::make_shared<std::atomic<int>>(0);
  start([=](raft::Level level, const std::string&) {
    if (level == raft::Level::Warning)
      ++*warnings;
    else
      gate.recv();
  });
  EXPECT_FALSE(node->campaign(csp::background()));
  ASSERT_TRUE(eventually([&] { return gate.waitingReceivers() == 1; }));
  tick(128);
  ASSERT_EQ(doors.tickc.size(), 128) << "Every tick that fits must be queued.";
  EXPECT_EQ(*warnings, 0) << "A tick that is queued must not cause a warning.";
  ASSERT_EQ(tick(1), "nil") << "A tick must not wait for space in a full buffer.";
  EXPECT_EQ(*warnings, 1) << "A dropped tick must cause one warning.";
  doors.done.close();
  ASSERT_EQ(tick(1), "nil") << "A tick must not block after the node has stopped.";
  EXPECT_EQ(*warnings, 1)
      << "A tick must not cause a warning after the node has stopped.";
}

// Returns the next Ready, which is then outstanding.
raft::Ready accept(raft::RawNode& raw) {
  const raft::Ready rd = raw.readyWithoutAccept();
  raw.acceptReady(rd);
  return rd;
}

TEST_F(Repair, CountsOnlyTheVoteThatWasWritten) {
  raft::RawNode raw({.id = 1});
  EXPECT_FALSE(raw.step({.type = raftpb::MessageType::MsgHup}));
  const raft::Ready first = accept(raw);
  EXPECT_FALSE(raw.step({.type = raftpb::MessageType::MsgHup}));
  raw.advance(first);
  ASSERT_EQ(raw.lead(), raft::kNone)
      << "The Ready wrote the vote of term 1, so the node must not win term 2.";
  raw.advance(accept(raw));
  EXPECT_EQ(raw.lead(), 1) << "The node must win once its vote of term 2 is written.";
}

TEST_F(Repair, CommitsOnlyTheEntriesThatWereWritten) {
  raft::RawNode raw({.id = 1});
  EXPECT_FALSE(raw.step({.type = raftpb::MessageType::MsgHup}));
  raw.advance(accept(raw));
  ASSERT_EQ(raw.lead(), 1) << "The node must win once its vote is written.";
  EXPECT_EQ(raw.status().hardState.commit, 0) << "The no-op entry is not written yet.";
  raw.advance(accept(raw));
  ASSERT_EQ(raw.status().hardState.commit, 1) << "A written entry must be committed.";
  for (const Index commit : {1, 3}) {
    const raft::Ready rd = accept(raw);
    EXPECT_FALSE(raw.step({.type = raftpb::MessageType::MsgProp, .entries = Entries(2)}));
    raw.advance(rd);
    ASSERT_EQ(raw.status().hardState.commit, commit)
        << "The written entries must be committed, but none that arrived during the "
           "write.";
    EXPECT_EQ(raw.status().applied, 1)
        << "Only the Ready's committed entries count as applied.";
  }
  EXPECT_EQ(accept(raw).entries.size(), 2)
      << "The last two proposed entries must still be written.";
}

}  // namespace
}  // namespace story
