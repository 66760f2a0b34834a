// Measures what the finished raft.cpp does badly, for `./book bench evening`.
//
// Three nodes run in simulated time, so the numbers are the same on every machine.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <initializer_list>
#include <utility>

#include "glue/bound_raft.hpp"
#include "glue/random.hpp"

namespace evening {
namespace {

constexpr int kNodes = 3;
constexpr int kPatienceMs = 100'000;

struct Envelope {
  NodeId from;
  NodeId to;
  Message message;
};

// What all hosts share. Every message takes one millisecond.
struct World {
  int now = 0;
  std::vector<Envelope> inFlight;
  long entriesSent = 0;
  long entriesSaved = 0;
  int results = 0;
};

class SimulatedHost final : public Host {
 public:
  SimulatedHost(World& world, NodeId self) : world_(world), random_{self + 1U} {
    id = self;
    for (NodeId peer = 0; peer < kNodes; peer++) {
      if (peer != self) peers.push_back(peer);
    }
  }

  void send(NodeId to, const Message& message) override {
    if (auto* m = std::get_if<AppendEntries>(&message)) {
      world_.entriesSent += m->entries.size();
    }
    world_.inFlight.push_back({id, to, message});
  }
  void reply(const Request&, const Result& result) override {
    if (result.status == Status::Ok) world_.results++;
  }
  void setTimer(int milliseconds) override { wake = world_.now + milliseconds; }
  int random(int low, int high) override { return random_.between(low, high); }
  void store(const PersistentState& state) override {
    world_.entriesSaved += state.log.size() - 1;
  }
  void sync() override {}
  PersistentState load() override { return {}; }

  int wake = 0;

 private:
  World& world_;
  Random random_;
};

class Cluster {
 public:
  // Returns when the cluster has a leader.
  Cluster() {
    for (NodeId id = 0; id < kNodes; id++) {
      hosts_.push_back(std::make_unique<SimulatedHost>(world, id));
      nodes_.push_back(newRaft(*hosts_.back()));
      nodes_.back()->start();
    }
    runUntil([&] { return leader() != kNobody; });
  }

  Report report(NodeId id) const { return *nodes_[id]->report(); }

  // The leader among the connected nodes, if they have one.
  NodeId leader() const {
    for (NodeId id = 0; id < kNodes; id++) {
      if (id != cutOff && report(id).role == Role::Leader) return id;
    }
    return kNobody;
  }

  // Writes one key `count` times, one write after the other.
  void write(int count) {
    for (int i = 0; i < count; i++) {
      int number = world.results + 1;
      nodes_[leader()]->request({1, number, Op::Write, 0, number});
      runUntil([&] { return world.results == number; });
    }
  }

  // Advances the clock until `isDone` holds, and returns the milliseconds that passed.
  int runUntil(const std::function<bool()>& isDone) {
    const int began = world.now;
    while (!isDone()) {
      if (++world.now > began + kPatienceMs) {
        std::fprintf(stderr, "the cluster is stuck\n");
        std::exit(1);
      }
      for (const Envelope& envelope : std::exchange(world.inFlight, {})) {
        if (envelope.from == cutOff || envelope.to == cutOff) continue;
        nodes_[envelope.to]->receive(envelope.from, envelope.message);
      }
      for (NodeId id = 0; id < kNodes; id++) {
        if (hosts_[id]->wake == world.now) nodes_[id]->timeout();
      }
    }
    return world.now - began;
  }

  World world;
  NodeId cutOff = kNobody;

 private:
  std::vector<std::unique_ptr<SimulatedHost>> hosts_;
  std::vector<std::unique_ptr<BoundRaft>> nodes_;
};

void measureWrites() {
  std::printf("earlier writes   entries saved for one more write\n");
  for (int earlier : {10, 100, 1000}) {
    Cluster cluster;
    cluster.write(earlier);
    cluster.world.entriesSaved = 0;
    cluster.write(1);
    std::printf("%-14d   %32ld\n", earlier, cluster.world.entriesSaved);
  }
}

// A follower misses some entries, and returns just when the leader fails.
void measureCatchingUp() {
  std::printf("entries missed   entries sent   ms to catch up\n");
  for (size_t missed : {10, 100, 1000}) {
    Cluster cluster;
    const NodeId first = cluster.leader();
    const NodeId behind = cluster.cutOff = (first + 1) % kNodes;
    cluster.write(missed);
    cluster.cutOff = first;
    cluster.runUntil([&] { return cluster.leader() != kNobody; });
    cluster.world.entriesSent = 0;
    int ms =
        cluster.runUntil([&] { return cluster.report(behind).log.size() == missed; });
    std::printf("%-14zu   %12ld   %14d\n", missed, cluster.world.entriesSent, ms);
  }
}

// A follower is cut off from a cluster that works, and returns.
void measureReturning() {
  std::printf("seconds cut off   its term   the leader's term   ms without a leader\n");
  for (int seconds : {1, 10, 60}) {
    Cluster cluster;
    const NodeId leader = cluster.leader();
    const NodeId away = cluster.cutOff = (leader + 1) % kNodes;
    cluster.write(1);
    const int back = cluster.world.now + 1000 * seconds;
    cluster.runUntil([&] { return cluster.world.now == back; });
    const Term itsTerm = cluster.report(away).term;
    const Term leadersTerm = cluster.report(leader).term;
    cluster.cutOff = kNobody;
    cluster.runUntil([&] { return cluster.leader() == kNobody; });
    int ms = cluster.runUntil([&] { return cluster.leader() != kNobody; });
    std::printf("%-15d   %8d   %17d   %19d\n", seconds, itsTerm, leadersTerm, ms);
  }
}

}  // namespace
}  // namespace evening

int main() {
  evening::measureWrites();
  std::printf("\n");
  evening::measureCatchingUp();
  std::printf("\n");
  evening::measureReturning();
}
