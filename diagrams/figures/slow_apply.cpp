// Records three members while the leader needs a long time to apply one entry, either on
// the thread that handles its Readies or on an apply thread.
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "fs/memory_disk.hpp"
#include "recording.hpp"
#include "server/driver/driver.hpp"

namespace {

using figures::Json;
using raft::NodeId;
using Network = std::vector<raftpb::Message>;

constexpr int kTickMs = 100;  // etcd's default
constexpr int kTicks = 40;
constexpr int kSlowEntryAt = 4;  // in ticks

void require(base::Error error) {
  RAFT_CHECK(!error, "nothing fails in this figure");
}

struct NoState final : server::Application {
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return ""; }
  void restore(std::string_view /*state*/) override {}
};

struct Process {
  void start(NodeId id, Network& network) {
    raftpb::Snapshot snapshot{
        .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 1, .term = 1}};
    server::Cluster founders{1};
    for (const NodeId voter : snapshot.metadata.confState.voters) {
      founders.apply({.changes = {{raftpb::ConfChangeType::ConfChangeAddNode, voter}}});
    }
    snapshot.data = server::State{founders, application}.save();
    const server::Limits limits{.segmentSize = 4096};
    require(snap::DiskStorage::create(disk, base::text("member ", id), limits.segmentSize)
                ->save({.term = 1, .commit = 1}, {}, snapshot));
    member.emplace(*server::Member::open(disk, id, state, limits));
    const server::Driver::Hooks hooks{
        .send = [&network](const raftpb::Message& m) { network.push_back(m); },
        .applyConfChange = [this](auto& change) { return node->applyConfChange(change); },
        .readIndex = [](const base::Bytes& /*context*/) {}};
    driver = *server::Driver::open(*member, cluster, state, limits, hooks, {});
    raft::Config config = member->config();
    config.checkQuorum = config.preVote = true;  // as in Server
    config.seed = 1;                             // a run without a split vote
    node.emplace(config);
  }

  void handleReadies() {
    while (node->hasReady()) {
      const raft::Ready rd = node->ready();
      require(driver->process(rd));
      node->advance(rd);
    }
  }

  void applyQueue() {
    while (*driver->applier().runNext()) {
    }
  }

  fs::MemoryDisk disk;
  server::Cluster cluster{1};
  NoState application;
  server::State state{cluster, application};
  std::optional<server::Member> member;
  std::unique_ptr<server::Driver> driver;
  std::optional<raft::RawNode> node;
};

class Run {
 public:
  explicit Run(bool hasApplyThread) : hasApplyThread_(hasApplyThread) {
    for (const NodeId id : {1U, 2U, 3U}) at(id).start(id, network_);
    require(at(1).node->campaign());
    settle(false);
  }

  // While `isApplying`, member 1 spends the whole tick on the slow entry.
  Json tick(bool isApplying) {
    hasSentHeartbeat_ = false;
    for (Process& process : processes_) {
      if (!isBlocked(process, isApplying)) process.node->tick();
    }
    settle(isApplying);
    return Json::object({{"isApplying", isApplying},
                         {"heartbeat", hasSentHeartbeat_},
                         {"leader", at(2).driver->lead()}});
  }

  void proposeSlowEntry() {
    require(at(1).node->propose("slow"));
    settle(false);
  }

 private:
  Process& at(NodeId id) { return processes_.at(id - 1); }

  bool isBlocked(const Process& process, bool isApplying) {
    return isApplying && !hasApplyThread_ && &process == &at(1);
  }

  // Messages to a blocked member are lost; Raft repeats those that still matter.
  void settle(bool isApplying) {
    do {
      for (raftpb::Message& m : std::exchange(network_, {})) {
        hasSentHeartbeat_ |= m.from == 1 && m.type == raftpb::MessageType::MsgHeartbeat;
        Process& to = at(m.to);
        if (!isBlocked(to, isApplying)) std::ignore = to.node->step(std::move(m));
      }
      for (Process& process : processes_) {
        if (!isBlocked(process, isApplying)) process.handleReadies();
        if (!isApplying || &process != &at(1)) process.applyQueue();
      }
    } while (!network_.empty());
  }

  const bool hasApplyThread_;
  Network network_;
  std::array<Process, 3> processes_;
  bool hasSentHeartbeat_ = false;
};

Json stateOf(bool hasApplyThread, int applyMs) {
  Run run(hasApplyThread);
  std::vector<Json> ticks;
  for (int tick = 0; tick < kTicks; ++tick) {
    if (tick == kSlowEntryAt) run.proposeSlowEntry();
    ticks.push_back(
        run.tick(tick >= kSlowEntryAt && (tick - kSlowEntryAt) * kTickMs < applyMs));
  }
  return Json::object({{"ticks", ticks}});
}

}  // namespace

int main() {
  figures::record(
      {{"applyThread", {0, 1}, 0}, {"ms", {500, 1000, 1500, 2000, 2500, 3000}, 2500}},
      Json::object({{"tickMs", kTickMs}}),
      [](const figures::Position& at) { return stateOf(at[0] == 1, at[1]); });
}
