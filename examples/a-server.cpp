// The example of the chapter a-server: three members keep a shopping list. Member 1 leads
// in term 5, and the note "milk" becomes entry 9. One thread plays the turns of all the
// members' threads, so a run can pause any of them.
#include <gtest/gtest.h>

#include <iomanip>
#include <set>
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
  std::string save() const override { return usesFile ? "" : list; }
  void restore(std::string_view state) override { list = state; }
  snap::WriteState saveFile() const override {
    if (!usesFile) return nullptr;
    return [copy = list](fs::File& file) { return file.write(0, copy); };
  }
  base::Error restoreFile(const fs::File& file) override {
    list = *file.read(0, *file.size());
    return {};
  }

  bool usesFile = false;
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
    const server::Driver::Hooks hooks{.send =
                                          [this](const raftpb::Message& m) {
                                            onSend_(m);
                                            network_.push_back(m);
                                          },
                                      .wakeApplier = [this] { onQueue_(); },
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
      if (!network_.empty()) isBusy = true;
      deliver();
    }
  }

  void deliver() {
    for (raftpb::Message& m : std::exchange(network_, {})) {
      if (m.from == partitioned_ || m.to == partitioned_) continue;
      Process& to = up_[m.to];
      if (to.driver->admit(m).isAccepted) std::ignore = to.node->step(std::move(m));
    }
  }

  // The moments of one Ready, in milliseconds.
  struct Times {
    double sent = 0, queued = 0, done = 0;
  };

  // Processes one Ready from the moment `now`, and prints its actions in their order.
  // Writing entries takes 5 ms, and everything else takes no time.
  Times sayReady(NodeId id, double now) {
    const auto sayAction = [&](const char* action, Index first, Index last) {
      std::ostringstream time;
      time << std::fixed << std::setprecision(1) << std::setw(4) << now;
      say(time.str(), " ms  member ", id, " ", action, " ", first,
          first == last ? "" : text(" and ", last));
    };
    Index written = log(id).lastIndex();
    const auto noticeWrite = [&] {
      const Index before = std::exchange(written, log(id).lastIndex());
      if (before == written) return;
      sayAction("starts to write", before + 1, written);
      now += 5;
    };
    Times times;
    onSend_ = [&](const raftpb::Message& m) {
      noticeWrite();
      if (m.to == partitioned_) return;
      if (m.type == raftpb::MessageType::MsgAppResp) {
        sayAction("acknowledges", m.index, m.index);
      } else if (!m.entries.empty()) {
        sayAction("sends", m.entries.front().index, m.entries.back().index);
      }
      times.sent = now;
    };
    onQueue_ = [&] {
      noticeWrite();
      sayAction("queues", applied(id) + 1, up_[id].member->handedOver());
      times.queued = now;
    };
    EXPECT_FALSE(up_[id].turn());
    noticeWrite();
    onSend_ = [](const raftpb::Message&) {};
    onQueue_ = [] {};
    times.done = now;
    return times;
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

  // What a restart of member 1 does after a power cut.
  struct Restart {
    std::set<Index> snapshots;
    std::set<std::string> deleted;  // the endings of the snapshots' files
  };

  // Opens each state in which a power cut could leave member 1's disk now.
  Restart cutPower() {
    Restart result;
    disks_[1].powerCuts([&](fs::MemoryDisk& disk) {
      const std::vector<std::string> before = *disk.names();
      Process copy;
      const auto member = server::Member::open(disk, 1, copy.state, limits_);
      ASSERT_TRUE(member) << "a member must start after a power cut";
      const auto found = member->config().storage;
      const Index index = found->snapshot()->metadata.index;
      result.snapshots.insert(index);
      EXPECT_EQ(found->lastIndex(), log(1).lastIndex())
          << "a power cut must lose no entry";
      EXPECT_EQ(copy.notes.list, index == 11 ? "milk eggs tea" : "");
      const std::vector<std::string> after = *disk.names();
      for (const std::string& name : before) {
        const std::size_t ending = name.find(".snap");
        if (ending == name.npos || std::ranges::count(after, name) > 0) continue;
        result.deleted.insert(name.substr(ending));
      }
    });
    return result;
  }

  void sayRestart(const std::string& moment, const Restart& restart, Index snapshot,
                  const std::set<std::string>& deleted) {
    std::string files;
    for (const auto& each : restart.deleted) files += (files.empty() ? "" : ", ") + each;
    for (const Index index : restart.snapshots) {
      std::ostringstream row;
      row << std::left << std::setw(19) << moment << std::setw(31)
          << text("snapshot ", index, ", entries ", index + 1, " to ",
                  log(1).lastIndex());
      say(row.str(), files.empty() ? "nothing" : files);
    }
    EXPECT_EQ(restart.snapshots, std::set{snapshot});
    EXPECT_EQ(restart.deleted, deleted) << "a restart must delete the unused files";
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
  std::function<void(const raftpb::Message&)> onSend_ = [](const raftpb::Message&) {};
  std::function<void()> onQueue_ = [] {};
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
  EXPECT_EQ(applied(1), 9U);
  resumeApplication();
  sayProgress(1);
  EXPECT_EQ(list(1), "[milk eggs tea]");
}

// A message takes 0.5 ms. Eggs and tea arrive while milk is being written.
TEST_F(Example, BusyLeader) {
  start();
  partitioned_ = 3;
  EXPECT_FALSE(up_[1].node->propose("1 milk"));
  const Times first = sayReady(1, 0);
  deliver();
  const Times follower = sayReady(2, first.sent + 0.5);
  EXPECT_FALSE(up_[1].node->step({.type = raftpb::MessageType::MsgProp,
                                  .from = 1,
                                  .entries = {{.data = "2 eggs"}, {.data = "3 tea"}}}));
  deliver();
  const Times second = sayReady(1, std::max(first.done, follower.sent + 0.5));
  EXPECT_EQ(up_[1].member->handedOver(), 9U);
  EXPECT_EQ(log(1).lastIndex(), 11U);
  EXPECT_EQ(second.queued, 6) << "milk must not wait for two fsyncs in a row";
}

// The mistake is the caller's, so this run expects the harm.
TEST_F(Example, WaitForIndex) {  // shows harm
  start();
  proposeInPartition();
  server::Applier& applier = up_[1].driver->applier();
  const raft::Index index = log(1).lastIndex();  // 9, just after the proposal
  applier.whenApplied(index, [] { say("client: milk was added"); });
  bool isCalledBack = false;
  applier.whenApplied(index, [&] { isCalledBack = true; });
  electAndReconnect();
  EXPECT_TRUE(isCalledBack) << "another entry at the index ends the wait";
  sayProgress(1);
  EXPECT_EQ(applied(1), 9U);
  EXPECT_EQ(list(1), "[]");
}

TEST_F(Example, WaitForId) {
  start();
  const auto result = proposeInPartition();
  const auto termIsOver = up_[1].driver->termIsOver();
  EXPECT_FALSE(isReady(termIsOver)) << "no entry of a later term is applied yet";
  electAndReconnect();
  say("client: ", isReady(result) ? "milk was added" : "no result",
      isReady(termIsOver) ? ", and the term is over" : ", still waiting");
  EXPECT_EQ(applied(1), 9U);
  EXPECT_TRUE(up_[1].notes.waits.has(requestId_)) << "an overwritten entry has no result";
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
  say("a snapshot is requested at index ", up_[1].member->handedOver());
  Row committed = listRow("committed", 2).under("When the snapshot is requested");
  committed.above = {pointer("handedOver", up_[1].member->handedOver())};
  const Row before = listRow("application", 1);
  resumeApplication();
  EXPECT_FALSE(up_[1].driver->maintain());  // Server calls it about once a second.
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
  up_[1].notes.usesFile = true;
  for (const char* note : {"milk", "eggs", "tea", "jam", "rice"}) propose(note);
  say("power cut after    a restart uses                 and deletes");
  sayRestart("the capture", cutPower(), 7, {});

  // The last change with only one new file is the end of the state file's write.
  Restart afterStateFile;
  const std::size_t files = disks_[1].names()->size();
  disks_[1].afterEachChange([&] {
    if (disks_[1].names()->size() == files + 1) afterStateFile = cutPower();
  });
  up_[1].writer.write();
  disks_[1].afterEachChange([] {});
  sayRestart("the state file", afterStateFile, 7, {".snap.db"});
  sayRestart("the snapshot file", cutPower(), 7, {".snap", ".snap.db"});
  EXPECT_FALSE(up_[1].driver->maintain());
  sayRestart("the WAL record", cutPower(), 11, {});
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
  EXPECT_EQ(snapshotIndex(1), 11U);
  EXPECT_GT(log(1).firstIndex(), 9U) << "member 3 must need the snapshot";
  say("member 3 reconnects; its log ends at ", lastEntry(3));
  partitioned_ = raft::kNone;
  passSeconds(1);
  say("member 3 restores snapshot ", snapshotIndex(3));
  EXPECT_EQ(snapshotIndex(3), 11U);
  if (isReady(propose("jam"))) say("client: jam was added");
  for (const NodeId id : {1, 2, 3}) {
    sayProgress(id);
    EXPECT_EQ(list(id), "[milk eggs tea jam]");
  }
}

}  // namespace
}  // namespace story
