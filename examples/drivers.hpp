// A cluster of the server's Drivers, with disks in memory and a network that a story
// controls. One thread plays the turns of all the members' threads. This header compiles
// at every stage from SERVER on.
#pragma once

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "raft/confchange/entry.hpp"
#include "server/driver/driver.hpp"
#include "story.hpp"

namespace story {

using raft::NodeId;
using raftpb::Message;
using enum raftpb::MessageType;
using enum raftpb::ConfChangeType;

/// An application with one key, whose value is the data of the last entry.
struct Colour final : server::Application {
  void apply(const raftpb::Entry& entry) override { value = entry.data.view(); }
  std::string save() const override { return value; }
  void restore(std::string_view state) override { value = state; }

  std::string value = "none";
};

/// Returns a member that listens on the given machine.
inline server::MemberInfo memberAt(NodeId id, int machine) {
  return {.id = id, .peerUrls = {text("http://10.0.0.", machine, ":2380")}};
}

template <typename Application>
class Drivers : public testing::Test {
 protected:
  struct Process {
    server::Cluster cluster;
    Application application;
    server::State state{cluster, application};
    std::optional<server::Member> member;
    std::unique_ptr<server::Driver> driver;
    std::optional<raft::RawNode> node;
    std::optional<std::string> lossEvidence;
    bool isApplying = true;
  };

  /// Founds a cluster of three, and elects member 1, whose empty entry has the index 4.
  void start() {
    for (const NodeId id : {1, 2, 3}) found(id);
    settle();
    EXPECT_FALSE(up_.at(1).node->campaign());
    settle();
  }

  /// Starts a founder with an empty disk.
  void found(NodeId id) {
    loseDisk(id);
    restart(id);
    std::vector<raft::Peer> founders;
    for (const int each : {1, 2, 3}) {
      founders.push_back({NodeId(each), server::toJson(memberAt(each, each))});
    }
    up_.at(id).node->bootstrap(founders);
  }

  void loseDisk(NodeId id) {
    up_.erase(id);
    disks_.erase(id);
  }

  /// Starts a member from its disk, at the time `now_`.
  void restart(NodeId id) {
    up_.erase(id);
    Process& own = up_[id];
    own.member.emplace(*server::Member::open(disks_[id], id, own.state, limits_));
    const server::Driver::Hooks hooks{
        .send = [this](const Message& m) { network_.push_back(m); },
        .applyConfChange =
            [&own](const auto& cc) { return own.node->applyConfChange(cc); },
        .readIndex = [&own](const base::Bytes& id) { own.node->readIndex(id); }};
    own.driver =
        *server::Driver::open(*own.member, own.cluster, own.state, limits_, hooks, now_);
    raft::Config config = own.member->config();
    config.checkQuorum = config.preVote = true;  // as in Server
    own.node.emplace(config);
  }

  /// Runs until only the paused applications have work left.
  void settle() {
    for (bool isBusy = true; std::exchange(isBusy, false);) {
      for (auto& [id, own] : up_) {
        while (!own.lossEvidence && own.node->hasReady()) {
          const raft::Ready rd = own.node->ready();
          EXPECT_FALSE(own.driver->process(rd));
          own.node->advance(rd);
        }
        while (own.isApplying && *own.driver->applier().runNext()) isBusy = true;
      }
      for (const Message& m : std::exchange(network_, {})) {
        isBusy = true;
        if (m.from == partitioned_ || m.to == partitioned_ || intercepts_(m)) continue;
        deliver(m);
      }
    }
  }

  void deliver(const Message& m) {
    if (!up_.contains(m.to)) return;
    Process& to = up_.at(m.to);
    const server::Driver::Admission admission = to.driver->admit(m);
    to.lossEvidence = admission.lossEvidence;
    if (admission.isAccepted) std::ignore = to.node->step(m);
  }

  /// A tick stands for 100 ms. Lower IDs time out first, so no vote is split.
  void passTicks(int ticks) {
    while (ticks-- > 0) {
      now_ += std::chrono::milliseconds(100);
      for (auto& [id, own] : up_) {
        own.node->raft_.setRandomizedElectionTimeout(10 + 2 * int(id));
        own.node->tick();
      }
      settle();
    }
  }

  /// Proposes `data` at a member, and returns whether Raft accepted the proposal.
  bool propose(NodeId id, const std::string& data) {
    const base::Error error = up_.at(id).node->propose(data);
    settle();
    return !error;
  }

  Application& application(NodeId id) { return up_.at(id).application; }
  server::Driver& driver(NodeId id) { return *up_.at(id).driver; }
  Index lastIndex(NodeId id) { return driver(id).log().lastIndex(); }
  Index commit(NodeId id) { return driver(id).log().initialState().hardState.commit; }
  Index applied(NodeId id) { return driver(id).applier().progress().applied; }

  server::Limits limits_{.segmentSize = 8192};
  std::chrono::milliseconds now_{1000};
  NodeId partitioned_ = raft::kNone;
  /// Returns true for a message that the story delays or loses.
  std::function<bool(const Message&)> intercepts_ = [](const Message&) { return false; };
  std::vector<Message> network_;
  std::map<NodeId, fs::MemoryDisk> disks_;
  std::map<NodeId, Process> up_;
};

}  // namespace story
