// Tests a node with real storage threads, including a power cut.
#include "node/storage_threads.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "csp/select.hpp"
#include "csp/wait_until.hpp"
#include "node/locked_storage.hpp"
#include "node/start.hpp"

namespace node {
namespace {

using csp::recv;
using csp::select;
using raft::NodeId;
using raftpb::Message;
using raftpb::MessageType;

// A disk that may be slow. Writes that are pending when the power fails are lost.
class Disk {
 public:
  explicit Disk(std::vector<NodeId> voters) : storage(memoryOf(std::move(voters))) {}

  void write(const Message& work) {
    if (permits_ && !permits_.recv()) return;
    storage->saveWork(work);
  }

  // Makes every write wait for permit(). Call this function before the node starts.
  void beSlow() { permits_ = Channel<Unit>::make(); }
  void permit() { permits_.send({}); }
  void waitForAWrite() {
    csp::waitUntil([&] { return permits_.waitingReceivers() == 1; });
  }
  void cutThePower() {
    hasPower_ = false;
    permits_.close();
  }
  bool hasPower() const { return hasPower_; }

  const std::shared_ptr<LockedStorage> storage;

 private:
  std::atomic<bool> hasPower_ = true;
  Channel<Unit> permits_;  // nil if writes do not wait
};

// A node, its threads, and an application that does nothing but take Readies.
class ThreadedMember {
 public:
  using Send = std::function<void(const Message&)>;

  ThreadedMember(NodeId id, Disk& disk)
      : node(
            restartNode({.id = id, .storage = disk.storage, .asyncStorageWrites = true})),
        disk_(disk) {}
  ~ThreadedMember() { stop(); }

  void work(Send send) {
    threads_.emplace(*node,
                     Duties{.write = [this](const Message& m) { write(m); },
                            .apply = [this](const raftpb::Entries& e) { apply(e); },
                            .send = std::move(send)});
    application_ = std::thread([this] {
      bool running = true;
      while (running) {
        select(recv(node->ready(),
                    [&](const raft::ReadyPtr& rd) { threads_->carryOut(*rd); }),
               recv(over_, [&] { running = false; }));
      }
    });
  }
  void stop() {
    if (!application_.joinable()) return;
    node->stop();
    over_.close();
    application_.join();
    threads_.reset();
  }

  std::vector<std::string> applied() {
    const std::lock_guard lock(mutex_);
    return applied_;
  }

  const std::unique_ptr<Node> node;
  Channel<Unit> mayApply;  // nil if entries are applied without waiting

 private:
  void write(const Message& work) {
    disk_.write(work);
    if (work.snapshot) add(work.snapshot->data);
  }
  void apply(const raftpb::Entries& entries) {
    if (mayApply) mayApply.recv();
    for (const raftpb::Entry& e : entries) {
      if (!e.data.empty()) add(e.data);
    }
  }
  void add(const base::Bytes& data) {
    const std::lock_guard lock(mutex_);
    applied_.emplace_back(data);
  }

  Disk& disk_;
  std::optional<StorageThreads> threads_;
  Channel<Unit> over_ = Channel<Unit>::make();
  std::thread application_;
  std::mutex mutex_;  // guards applied_
  std::vector<std::string> applied_;
};

// Records the messages sent before the power cut, and the term on disk at each send.
class Sent {
 public:
  explicit Sent(const Disk& disk) : disk_(disk) {}
  void operator()(const Message& m) {
    if (!disk_.hasPower()) return;
    const std::lock_guard lock(mutex_);
    messages_.push_back(m);
    terms_.push_back(disk_.storage->initialState().hardState.term);
  }
  std::size_t count(MessageType type) {
    const std::lock_guard lock(mutex_);
    return static_cast<std::size_t>(std::ranges::count(messages_, type, &Message::type));
  }
  std::vector<raft::Term> terms() {
    const std::lock_guard lock(mutex_);
    return terms_;
  }

 private:
  const Disk& disk_;
  std::mutex mutex_;
  std::vector<Message> messages_;
  std::vector<raft::Term> terms_;
};

// The power fails between a campaign and its write. No vote request may have been sent,
// because the restarted node would have no record of that campaign.
// INV-ASYNC_STORAGE-4
TEST(StorageThreads, WhoForgetsThatItAskedHasAskedNobody) {
  Disk disk({1, 2, 3});
  Sent sent(disk);
  disk.beSlow();
  {
    ThreadedMember one(1, disk);
    one.work(std::ref(sent));
    EXPECT_EQ(one.node->campaign(csp::background()), Error());
    disk.waitForAWrite();
    EXPECT_EQ(one.node->status().hardState.term, 1u);
    disk.cutThePower();
  }
  EXPECT_EQ(disk.storage->initialState().hardState, raft::HardState());
  EXPECT_EQ(sent.count(MessageType::MsgVote), 0u)
      << "a candidate must not request votes before its new term is on disk";
}

// INV-ASYNC_STORAGE-4
TEST(StorageThreads, VoteRequestIsSentOnlyAfterItsTermIsWritten) {
  Disk disk({1, 2, 3});
  Sent sent(disk);
  ThreadedMember one(1, disk);
  one.work(std::ref(sent));
  EXPECT_EQ(one.node->campaign(csp::background()), Error());
  csp::waitUntil([&] { return sent.count(MessageType::MsgVote) == 2; });
  EXPECT_EQ(sent.terms(), (std::vector<raft::Term>{1, 1}));
}

// Storage threads whose Readies the test builds, and whose writes the test releases.
class ByHand : public testing::Test {
 protected:
  // Processes a Ready with this hard state, a message to send and a storage write.
  void carryOut(raft::HardState state, Message work = {}) {
    work.type = MessageType::MsgStorageAppend;
    work.responses = {{.type = MessageType::MsgVoteResp, .to = 2, .from = 1}};
    threads_->carryOut(
        {.hardState = state,
         .messages = {{.type = MessageType::MsgApp, .to = 2, .from = 1}, work}});
  }
  std::size_t said() {
    const std::lock_guard lock(mutex_);
    return said_.size();
  }
  void write() { mayWrite_.send({}); }

  const std::unique_ptr<Node> node_ =
      restartNode({.id = 1, .storage = memoryOf({1, 2}), .asyncStorageWrites = true});
  const Channel<Unit> mayWrite_ = Channel<Unit>::make(10);
  std::mutex mutex_;
  std::vector<MessageType> said_;
  std::atomic<int> written_ = 0;
  std::optional<StorageThreads> threads_{std::in_place, *node_,
                                         Duties{.write =
                                                    [this](const Message&) {
                                                      mayWrite_.recv();
                                                      ++written_;
                                                    },
                                                .apply = [](const raftpb::Entries&) {},
                                                .send =
                                                    [this](const Message& m) {
                                                      const std::lock_guard lock(mutex_);
                                                      said_.push_back(m.type);
                                                    }}};
};

// INV-ASYNC_STORAGE-4
TEST_F(ByHand, WhatComesWithANewTermOrVoteWaitsForTheDiskEachTime) {
  struct Step {
    raft::HardState state;
    bool waits;
  };
  const Step steps[] = {{{.term = 1}, true},
                        {{.term = 1, .vote = 2}, true},
                        {{.term = 1, .vote = 2, .commit = 7}, false},
                        {{.term = 2, .vote = 2, .commit = 7}, true},
                        {{.term = 2, .vote = 2, .commit = 8}, false},
                        {{.term = 3, .vote = 1, .commit = 8}, true}};
  for (const auto& [state, waits] : steps) {
    const std::size_t before = said();
    carryOut(state);
    EXPECT_EQ(said(), waits ? before : before + 1) << state.term << ' ' << state.commit;
    write();
    csp::waitUntil([&] { return said() == before + 2; });
    EXPECT_EQ(said_.back(), MessageType::MsgVoteResp)
        << "the vote response is sent after the write";
  }
}

// The apply thread must keep running while the append thread may pass it a snapshot.
TEST_F(ByHand, ThreadsFinishAllWritesEvenIfTheLastIsASnapshot) {
  carryOut({.term = 1});
  carryOut({.term = 1}, {.snapshot = std::make_shared<const raftpb::Snapshot>()});
  csp::Thread disk([this] {
    std::this_thread::sleep_for(
        std::chrono::milliseconds(20));  // lets the shutdown begin
    write();
    write();
  });
  threads_.reset();
  disk.join();
  EXPECT_EQ(written_, 2);
}

// Storage threads let the followers write their entries in parallel with the leader.
TEST(StorageThreads, ALeaderSendsEntriesThatItsOwnDiskStillWrites) {
  Disk disk({1, 2, 3});
  Sent sent(disk);
  disk.beSlow();
  ThreadedMember one(1, disk);
  one.work(std::ref(sent));
  EXPECT_EQ(one.node->campaign(csp::background()), Error());
  disk.permit();
  const Message vote{.type = MessageType::MsgVoteResp, .to = 1, .from = 2, .term = 1};
  EXPECT_EQ(one.node->step(csp::background(), vote), Error());

  csp::waitUntil([&] { return sent.count(MessageType::MsgApp) == 2; });
  disk.waitForAWrite();
  EXPECT_EQ(disk.storage->lastIndex(), 0u) << "its own copy is not written yet";
  disk.cutThePower();
}

// The snapshot arrives while the apply thread is busy with earlier entries.
TEST(StorageThreads, ASnapshotWaitsUntilWhatCameBeforeItIsApplied) {
  Disk disk({1, 2, 3});
  Sent sent(disk);
  ThreadedMember one(1, disk);
  one.mayApply = Channel<Unit>::make();
  one.work(std::ref(sent));
  const auto fromLeader = [&](Message m) {
    m.to = 1;
    m.from = 2;
    m.term = 1;
    EXPECT_EQ(one.node->step(csp::background(), std::move(m)), Error());
  };
  fromLeader({.type = MessageType::MsgApp,
              .entries = {{.term = 1, .index = 1, .data = "a"}},
              .commit = 1});
  csp::waitUntil([&] { return one.mayApply.waitingReceivers() == 1; });
  fromLeader(
      {.type = MessageType::MsgSnap,
       .snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
           .data = "a to y",
           .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 100, .term = 1}})});
  fromLeader({.type = MessageType::MsgApp,
              .logTerm = 1,
              .index = 100,
              .entries = {{.term = 1, .index = 101, .data = "z"}},
              .commit = 101});
  one.mayApply.close();
  csp::waitUntil([&] { return one.applied().size() == 3; });
  EXPECT_EQ(one.applied(), (std::vector<std::string>{"a", "a to y", "z"}));
}

TEST(StorageThreads, ThreeNodesAgreeWithoutCallingAdvance) {
  std::map<NodeId, Disk> disks;
  std::map<NodeId, ThreadedMember> members;
  for (NodeId id = 1; id <= 3; ++id) {
    disks.try_emplace(id, std::vector<NodeId>{1, 2, 3});
    members.try_emplace(id, id, disks.at(id));
  }
  for (auto& [id, member] : members) {
    member.work([&](const Message& m) {
      std::ignore = members.at(m.to).node->step(csp::background(), m);
    });
  }
  Node& leader = *members.at(1).node;
  EXPECT_EQ(leader.campaign(csp::background()), Error());
  std::vector<std::string> proposed;
  for (int i = 0; i < 50; ++i) {
    proposed.push_back(std::to_string(i));
    EXPECT_EQ(leader.propose(csp::background(), proposed.back()), Error());
  }
  for (auto& [id, member] : members) {
    csp::waitUntil([&] { return member.applied() == proposed; });
  }
  for (auto& [id, member] : members) member.node->stop();
}

#if STAGE >= PLANTED_BUGS
TEST(NodeWithStorageThreads, IgnoresLocalMessagesThatAreNotFromThoseThreads) {
  Disk disk({1, 2, 3});
  const ThreadedMember member(1, disk);
  EXPECT_FALSE(
      member.node->step(csp::background(), {.type = MessageType::MsgHup, .to = 1}));
  EXPECT_EQ(member.node->status().hardState.term, 0U) << "the node has campaigned";
}
#endif

}  // namespace
}  // namespace node
