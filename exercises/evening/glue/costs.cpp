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
constexpr int kPatienceMs = 2'000'000;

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

// Returns the entries that the nodes save for one write, after `earlier` writes.
long entriesSavedAfter(int earlier) {
  Cluster cluster;
  cluster.write(earlier);
  cluster.world.entriesSaved = 0;
  cluster.write(1);
  return cluster.world.entriesSaved;
}

// A follower misses some entries, and returns just when the leader fails. Returns the
// entries that the next leader sends until the follower has caught up.
long entriesSentToCatchUp(int missed) {
  Cluster cluster;
  const NodeId first = cluster.leader();
  const NodeId behind = cluster.cutOff = (first + 1) % kNodes;
  cluster.write(missed);
  cluster.cutOff = first;
  cluster.runUntil([&] { return cluster.leader() != kNobody; });
  cluster.world.entriesSent = 0;
  cluster.runUntil([&] { return std::ssize(cluster.report(behind).log) == missed; });
  return cluster.world.entriesSent;
}

// Partitions a follower from a healthy cluster, and reconnects it. Returns the
// milliseconds for which the cluster then has no leader.
long leaderlessAfter(int seconds) {
  Cluster cluster;
  cluster.cutOff = (cluster.leader() + 1) % kNodes;
  cluster.write(1);
  const int back = cluster.world.now + 1000 * seconds;
  cluster.runUntil([&] { return cluster.world.now == back; });
  cluster.cutOff = kNobody;
  cluster.runUntil([&] { return cluster.leader() == kNobody; });
  return cluster.runUntil([&] { return cluster.leader() != kNobody; });
}

void printRow(const char* quantity, long (*measure)(int n)) {
  std::printf("%-62s", quantity);
  for (int n : {10, 100, 1000}) std::printf("%11ld", measure(n));
  std::printf("\n");
}

}  // namespace
}  // namespace evening

int main() {
  using namespace evening;
  std::printf("%-62s%11s%11s%11s\n", "quantity", "n = 10", "n = 100", "n = 1000");
  printRow("entries saved for one write, after n earlier writes", entriesSavedAfter);
  printRow("entries sent to a follower that missed n entries", entriesSentToCatchUp);
  printRow("ms without a leader when a follower returns after n seconds",
           leaderlessAfter);
}
