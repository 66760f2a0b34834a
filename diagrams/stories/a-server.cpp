// The example of the chapter a-server: three members keep a shopping list. Member 1 leads
// in term 5, and the note "milk" becomes entry 9. One thread plays the turns of all the
// members' threads, so a run can pause any of them.
#include <gtest/gtest.h>

#include <sstream>

#include "csp/select.hpp"
#include "fs/memory_disk.hpp"
#include "server/driver/driver.hpp"
#include "story.hpp"

namespace story {
namespace {

using raft::NodeId;

// An entry consists of a request ID, a space and a note of one word.
struct Notes final : server::Application {
  void apply(const raftpb::Entry& entry) override {
    std::uint64_t id = 0;
    std::string note;
    std::istringstream(text(entry.data.view())) >> id >> note;
    list += list.empty() ? note : " " + note;
    waits.trigger(id);
  }
  std::string save() const override { return list; }
  void restore(std::string_view state) override { list = state; }

  std::string list;
  server::Waits waits;
};

// Stands in for the writer thread: a run calls `write` when the files are to be written.
struct Writer final : snap::Aside {
  std::shared_ptr<void> begin(std::function<void()> work) override {
    write = std::move(work);
    return nullptr;
  }

  std::function<void()> write;
};

struct Process {
  // Plays one turn of the Ready thread.
  base::Error turn() {
    if (std::exchange(isWoken, false)) return driver->maintain();
    const raft::Ready rd = node->ready();
    if (const base::Error error = driver->process(rd)) return error;
    node->advance(rd);
    return {};
  }

  server::Cluster cluster{2};
  Notes notes;
  server::State state{cluster, notes};
  Writer writer;
  std::optional<server::Member> member;
  std::unique_ptr<server::Driver> driver;
  std::optional<raft::RawNode> node;
  bool isWoken = false;
  bool isApplying = true;
  base::Error failure;
};

bool isReady(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

class Example : public testing::Test {
 protected:
  // Starts the members from a snapshot of an empty list at 7/t4, and elects member 1.
  void start() {
    Process first;
    raftpb::Snapshot snapshot{.metadata = {.index = 7, .term = 4}};
    for (const NodeId id : {1, 2, 3}) {
      first.cluster.apply({.changes = {{raftpb::ConfChangeType::ConfChangeAddNode, id}}});
      snapshot.metadata.confState.voters.push_back(id);
    }
    snapshot.data = first.state.save();
    for (const NodeId id : {1, 2, 3}) {
      EXPECT_FALSE(snap::DiskStorage::create(disks_[id], text("member ", id), 1024)
                       ->save({.term = 4, .commit = 7}, {}, snapshot));
      restart(id);
    }
    EXPECT_FALSE(up_[1].node->campaign());
    settle();
  }

  void restart(NodeId id) {
    up_.erase(id);
    Process& own = up_[id];
    limits_.aside = &own.writer;
    own.member.emplace(*server::Member::open(disks_[id], id, own.state, limits_));
    const server::Driver::Hooks hooks{
        .send = [this](const raftpb::Message& m) { network_.push_back(m); },
        .wakeDriver = [&own] { own.isWoken = true; }};
    own.driver =
        *server::Driver::open(*own.member, own.cluster, own.state, limits_, hooks, {});
    raft::Config config = own.member->config();
    config.checkQuorum = config.preVote = true;  // as in Server
    own.node.emplace(config);
  }

  // Runs until only the paused applications have work left.
  void settle() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (auto& [id, own] : up_) {
        while (!own.failure && (own.isWoken || own.node->hasReady())) {
          own.failure = own.turn();
        }
        while (own.isApplying && *own.driver->applier().runNext()) isBusy = true;
      }
      for (raftpb::Message& m : std::exchange(network_, {})) {
        isBusy = true;
        if (m.from == partitioned_ || m.to == partitioned_) continue;
        Process& to = up_[m.to];
        if (to.driver->admit(m).isAccepted) std::ignore = to.node->step(std::move(m));
      }
    }
  }

  // A tick stands for 100 ms.
  void passSeconds(int seconds) {
    for (int tick = 0; tick < 10 * seconds; ++tick) {
      for (auto& [id, own] : up_) {
        own.node->raft_.setRandomizedElectionTimeout(id == 2 ? 12 : 18);  // no split vote
        own.node->tick();
      }
      settle();
    }
  }

  // Proposes a note on member 1, and returns the channel for its result.
  csp::RecvChannel<csp::Unit> propose(const std::string& note) {
    const auto result = up_[1].notes.waits.add(++requestId_);
    EXPECT_FALSE(up_[1].node->propose(text(requestId_, " ", note)));
    settle();
    return result;
  }

  void resumeApplication() {
    say("member 1's application continues");
    up_[1].isApplying = true;
    settle();
  }

  // Commits the entries 9 to 11, of which member 1 applies only the first.
  void stallAfterMilk() {
    propose("milk");
    up_[1].isApplying = false;
    propose("eggs");
    propose("tea");
    sayProgress(1);
  }

  csp::RecvChannel<csp::Unit> proposeInPartition() {
    partitioned_ = 1;
    const auto result = propose("milk");
    say("member 1, partitioned, appends milk as ", lastEntry(1));
    return result;
  }

  void electAndReconnect() {
    sayLeaderAfter(5);
    say("member 1 reconnects, and receives the empty entry ", lastEntry(2));
    partitioned_ = raft::kNone;
    passSeconds(1);
  }

  NodeId sayLeaderAfter(int seconds) {
    passSeconds(seconds);
    const server::Driver& witness = *up_[2].driver;
    say(seconds, " s later, member ", witness.lead(), " leads in term ", witness.term());
    return witness.lead();
  }

  void sayProgress(NodeId id) {
    say("member ", id, ": committed ", log(id).initialState().hardState.commit,
        ", applied ", applied(id), ", list ", list(id));
  }

  // Opens a copy of member 1's disk after a power cut, and returns its snapshot's index.
  Index sayPowerCut(const std::string& moment) {
    fs::MemoryDisk disk = disks_[1].powerCut(random_);
    Process copy;
    const auto member = server::Member::open(disk, 1, copy.state, limits_);
    const auto found = member->config().storage;
    const Index index = found->snapshot()->metadata.index;
    say(moment, "snapshot ", index, ", entries ", index + 1, " to ", found->lastIndex());
    EXPECT_EQ(found->lastIndex(), log(1).lastIndex()) << "a power cut must lose no entry";
    return index;
  }

  const raft::Storage& log(NodeId id) { return up_[id].driver->log(); }
  Index applied(NodeId id) { return up_[id].driver->applier().progress().applied; }
  Index snapshotIndex(NodeId id) { return log(id).snapshot()->metadata.index; }
  std::string list(NodeId id) { return text("[", up_[id].notes.list, "]"); }
  std::string lastEntry(NodeId id) {
    return entryId(log(id).lastIndex(), *log(id).term(log(id).lastIndex()));
  }

  // Returns a member's list as a row, with each note at its entry's index.
  Row listRow(const std::string& label, NodeId id) {
    Row row{.label = label, .from = 9};
    std::istringstream notes(up_[id].notes.list);
    for (std::string note; notes >> note;) row.cells.push_back({.text = note});
    return row;
  }

  server::Limits limits_{.segmentSize = 1024};
  NodeId partitioned_ = raft::kNone;
  std::uint64_t requestId_ = 0;
  base::Random random_{1};
  std::vector<raftpb::Message> network_;
  std::map<NodeId, fs::MemoryDisk> disks_;
  std::map<NodeId, Process> up_;
};

TEST_F(Example, FailedFsync) {
  start();
  partitioned_ = 3;
  disks_[2].failNextSync();
  const bool isAcknowledged = isReady(propose("milk"));
  say("member 1 writes milk as ", lastEntry(1));
  say("member 2 stops: ", up_[2].failure.message());
  sayProgress(1);
  up_.erase(2);
  disks_[2] = disks_[2].powerCut(random_);
  restart(2);
  say("member 2 reboots; its log ends at ", lastEntry(2));
  partitioned_ = 1;
  say("member 3 reconnects, and member 1 becomes unreachable");
  const NodeId leader = sayLeaderAfter(5);
  say("the new leader's list: ", list(leader));
  const bool isLost = isAcknowledged && up_[leader].notes.list.empty();
  say("the client's write: ", isAcknowledged ? "acknowledged" : "never acknowledged",
      isLost ? ", but lost" : "");
  EXPECT_FALSE(isLost) << "an acknowledged note must survive";
}

TEST_F(Example, SlowApplication) {
  start();
  stallAfterMilk();
  EXPECT_EQ(sayLeaderAfter(5), 1U) << "a slow application must cause no election";
  resumeApplication();
  sayProgress(1);
  EXPECT_EQ(list(1), "[milk eggs tea]");
}

// The mistake is the caller's, so this run expects the harm.
TEST_F(Example, WaitForIndex) {
  start();
  proposeInPartition();
  server::Applier& applier = up_[1].driver->applier();
  const raft::Index index = log(1).lastIndex();  // 9, just after the proposal
  applier.whenApplied(index, [] { say("client: milk was added"); });
  electAndReconnect();
  sayProgress(1);
  EXPECT_EQ(applied(1), 9U);
  EXPECT_EQ(list(1), "[]");
}

TEST_F(Example, WaitForId) {
  start();
  const auto result = proposeInPartition();
  const auto termIsOver = up_[1].driver->termIsOver();
  const auto sayClient = [&] {
    const bool hasResult = isReady(result);
    say("client: ", hasResult ? "milk was added" : "no result",
        isReady(termIsOver) ? ", and the term is over" : ", still waiting");
    EXPECT_FALSE(hasResult) << "an overwritten entry has no result";
  };
  sayClient();
  electAndReconnect();
  sayClient();
  EXPECT_TRUE(isReady(termIsOver)) << "an entry of term 6 must end the wait";
}

TEST_F(Example, FullQueue) {
  limits_.maxApplyQueueBytes = 100;
  start();
  stallAfterMilk();
  say("member 1's queue: ", up_[1].driver->applier().queuedBytes(), " bytes, limit ",
      limits_.maxApplyQueueBytes);
  EXPECT_FALSE(up_[2].node->propose("99 jam"));
  settle();
  say("member 2 forwards jam; member 1's log ends at ", lastEntry(1));
  EXPECT_EQ(log(1).lastIndex(), 11U) << "a full queue must keep the log from growing";
  EXPECT_EQ(sayLeaderAfter(5), 1U) << "a full queue must cause no election";
}

TEST_F(Example, Snapshot) {
  limits_.snapshotCount = 4;
  start();
  stallAfterMilk();
  say("a snapshot is requested at index ", up_[1].driver->newestSnapshot_.index);
  Row committed = listRow("committed", 2).under("When the snapshot is requested");
  committed.above = {pointer("handedOver", up_[1].member->handedOver())};
  const Row before = listRow("application", 1);
  resumeApplication();
  sayProgress(1);
  restart(1);
  passSeconds(5);
  say("member 1's list after a restart: ", list(1));
  Row after = listRow(text("snapshot ", snapshotIndex(1)), 1).under("At the restart");
  after.cells.resize(committed.cells.size(), {.text = "lost", .look = "bad"});
  Story(9, 11).draw("snapshot", {committed, before, after});
  EXPECT_EQ(snapshotIndex(1), 11U);
  EXPECT_EQ(list(1), list(2)) << "a snapshot must contain every entry up to its index";
}

TEST_F(Example, PowerCuts) {
  limits_.snapshotCount = 4;
  limits_.savesAside = true;
  start();
  for (const char* note : {"milk", "eggs", "tea", "jam", "rice"}) propose(note);
  say("power cut after    a restart uses");
  EXPECT_EQ(sayPowerCut("the capture        "), 7U);
  up_[1].writer.write();
  EXPECT_EQ(sayPowerCut("the snapshot file  "), 7U);
  EXPECT_FALSE(up_[1].driver->maintain());
  EXPECT_EQ(sayPowerCut("the WAL record     "), 11U);
}

TEST_F(Example, Whole) {
  limits_.snapshotCount = 4;
  limits_.catchUpEntries = 1;
  start();
  partitioned_ = 3;
  stallAfterMilk();
  EXPECT_EQ(sayLeaderAfter(5), 1U);
  resumeApplication();
  say("member 1 saves snapshot ", snapshotIndex(1), "; its log starts at ",
      log(1).firstIndex());
  say("member 3 reconnects; its log ends at ", lastEntry(3));
  partitioned_ = raft::kNone;
  passSeconds(1);
  say("member 3 restores snapshot ", snapshotIndex(3));
  if (isReady(propose("jam"))) say("client: jam was added");
  for (const NodeId id : {1, 2, 3}) {
    sayProgress(id);
    EXPECT_EQ(list(id), "[milk eggs tea jam]");
  }
}

}  // namespace
}  // namespace story
