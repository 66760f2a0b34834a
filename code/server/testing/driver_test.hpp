// A cluster of Drivers on one thread, in which a test decides when messages arrive and
// when each application runs.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "rafthttp/format.hpp"
#include "server/driver/driver.hpp"

namespace server::test {

using raft::NodeId;
using raftpb::MessageType;

// The state is the concatenation of the entries. The entry "clear" empties it.
class CountedText final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    ++calls;
    text += rafthttp::contentOf(entry.data);
    if (entry.data.view() == "clear") text.clear();
  }
  std::string save() const override { return ++calls, usesFile ? "" : text; }
  void restore(std::string_view state) override { ++calls, text = state; }
  snap::WriteState saveFile() const override {
    ++calls;
    if (!usesFile) return nullptr;
    return [copy = text](fs::File& file) { return file.write(0, copy); };
  }
  Error restoreFile(const fs::File& file) override {
    ++calls;
    if (!restoreError) text = *file.read(0, *file.size());
    return restoreError;
  }
  std::string_view fileIn(std::string_view state) const override {
    return ++calls, usesFile ? state : "";
  }
  std::optional<std::uint64_t> stateHash() const override { return ++calls, text.size(); }
  std::optional<std::uint64_t> stateBytes() const override {
    return ++calls, text.size();
  }
  unsigned newestFormat() const override { return newest; }

  std::string text;
  bool usesFile = false;
  unsigned newest = 0;
  Error restoreError;
  mutable int calls = 0;
};

// Writes the background snapshots when the test says so.
class ManualAside final : public snap::Aside {
 public:
  std::shared_ptr<void> begin(std::function<void()> work) override {
    pending.push_back(std::move(work));
    return nullptr;
  }
  void finish() {
    for (const auto& work : std::exchange(pending, {})) work();
  }

  std::vector<std::function<void()>> pending;
};

class Drivers : public testing::Test {
 protected:
  static constexpr raft::Index kFirstSnapshot = 10;

  struct Process {
    Cluster cluster{2};
    CountedText app;
    State state{cluster, app};
    std::optional<Member> member;
    std::unique_ptr<Driver> driver;
    std::optional<raft::RawNode> node;
    bool isWoken = false;
    bool isApplying = true;  // settle() runs its applier
    Error error;             // the driver's, after which the member does nothing more
  };

  // Starts the members 1 to `voters + learners`, and elects member 1.
  void start(NodeId voters = 3, NodeId learners = 0) {
    Process first;
    raftpb::Snapshot snapshot{.metadata = {.index = kFirstSnapshot, .term = 1}};
    raftpb::ConfState& members = snapshot.metadata.confState;
    for (NodeId id = 1; id <= voters + learners; ++id) {
      using enum raftpb::ConfChangeType;
      const auto type = id <= voters ? ConfChangeAddNode : ConfChangeAddLearnerNode;
      first.cluster.apply({.changes = {{type, id}}});
      (id <= voters ? members.voters : members.learners).push_back(id);
    }
    snapshot.data = first.state.save();
    for (NodeId id = 1; id <= voters + learners; ++id) {
      auto disk = snap::DiskStorage::create(disks_[id], base::text("member ", id), 1024);
      ASSERT_FALSE(disk->save({.term = 1, .commit = kFirstSnapshot}, {}, snapshot));
    }
    for (NodeId id = 1; id <= voters + learners; ++id) restart(id);
    elect(1);
  }

  void restart(NodeId id) {
    Process& own = *(up_[id] = nullptr, up_[id] = std::make_unique<Process>());
    own.app.usesFile = usesFiles_;
    own.app.newest = newestFormat_;
    own.member.emplace(*Member::open(disks_[id], id, own.state, limits_));
    const Driver::Hooks hooks{
        .send = [this](const raftpb::Message& m) { network_.push_back(m); },
        .applyConfChange =
            [&own](auto& change) { return own.node->applyConfChange(change); },
        .readIndex = [&own](const base::Bytes& context) { own.node->readIndex(context); },
        .wakeDriver = [&own] { own.isWoken = true; }};
    own.driver = *Driver::open(*own.member, own.cluster, own.state, limits_, hooks, {});
    raft::Config config = own.member->config();
    config.maxCommittedSizePerReady = maxCommittedBytes_;
    own.node.emplace(config);
  }

  // Runs one turn of the Ready thread, and checks that it leaves the application alone.
  bool step(NodeId id) {
    Process& own = at(id);
    if (own.error || !(own.isWoken || own.node->hasReady())) return false;
    const int calls = own.app.calls;
    if (std::exchange(own.isWoken, false)) {
      own.error = own.driver->maintain();
    } else {
      const raft::Ready rd = own.node->ready();
      own.error = own.driver->process(rd);
      if (!own.error) own.node->advance(rd);
    }
    EXPECT_EQ(own.app.calls, calls);
    return true;
  }

  bool applyNext(NodeId id) { return at(id).driver->applier().runNext() == Result(true); }

  void deliver(const raftpb::Message& m) {
    if (!up_.contains(m.to)) return;
#if STAGE >= API
    if (driver(m.to).intercept(m)) return;
#endif
    const Driver::Admission admission = driver(m.to).admit(m);
    EXPECT_EQ(admission.lossEvidence, std::nullopt);
    if (admission.isAccepted) std::ignore = at(m.to).node->step(raftpb::Message(m));
  }

  // Runs until nothing is left to do, except for the appliers that are paused.
  void settle() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (const auto& [id, own] : up_) {
        while (step(id) || (own->isApplying && applyNext(id))) isBusy = true;
      }
      for (const raftpb::Message& m : std::exchange(network_, {})) {
        if (!isLost_ || !isLost_(m)) deliver(m);
        if (m.type == MessageType::MsgSnap) {
          at(m.from).node->reportSnapshot(m.to, raft::SnapshotStatus::SnapshotFinish);
        }
        isBusy = true;
      }
    }
  }

  void elect(NodeId id) {
    std::ignore = at(id).node->campaign();
    settle();
  }
  void heartbeat(NodeId leader = 1) {
    at(leader).node->tick();
    settle();
  }
  void put(const std::string& data, NodeId id = 1) {
    EXPECT_FALSE(at(id).node->propose(data));
    settle();
  }
  void change(raftpb::ConfChangeType type, NodeId id) {
    EXPECT_FALSE(
        at(1).node->proposeConfChange(raftpb::ConfChange{.type = type, .nodeId = id}));
    settle();
  }
  void maintain(NodeId id) {
    at(id).isWoken = true;
    settle();
  }
  void resume(NodeId id) {
    at(id).isApplying = true;
    settle();
  }
  void partition(std::vector<NodeId> side) {
    isLost_ = [side](const raftpb::Message& m) {
      return std::ranges::count(side, m.from) != std::ranges::count(side, m.to);
    };
  }

  // The text that a read has seen; nothing while the read waits.
  using Seen = std::shared_ptr<std::optional<std::string>>;
  Reads::Reader readerOf(NodeId id, const Seen& seen) {
    return [this, id, seen] { *seen = at(id).app.text; };
  }
  Seen read(NodeId id) {
    const Seen seen = std::make_shared<Seen::element_type>();
    driver(id).addRead(readerOf(id, seen));
    driver(id).startReads();
    settle();
    return seen;
  }

  Process& at(NodeId id) { return *up_.at(id); }
  Driver& driver(NodeId id) { return *at(id).driver; }
  const raft::Storage& log(NodeId id) { return *at(id).member->config().storage; }
  raft::Index snapshotIndex(NodeId id) { return log(id).snapshot()->metadata.index; }

  Limits limits_{.segmentSize = 1024};
  bool usesFiles_ = false;
  unsigned newestFormat_ = 0;
  std::uint64_t maxCommittedBytes_ = 0;
  ManualAside aside_;
  std::function<bool(const raftpb::Message&)> isLost_;
  std::deque<raftpb::Message> network_;
  std::map<NodeId, fs::MemoryDisk> disks_;
  std::map<NodeId, std::unique_ptr<Process>> up_;
};

}  // namespace server::test
