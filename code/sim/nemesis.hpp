// Nemesis: the fault injector, which chooses the next event of a run from a seed.
//
// Most events let the cluster make progress. Faults target the leader more often than a
// follower, because a follower's fault rarely exposes a bug. The nemesis also delays
// messages, so that they arrive after the cluster's state has changed.
//
// Tested by sim/sim_test.cpp.
#pragma once

#include <optional>

#include "base/random.hpp"
#include "sim/cluster.hpp"
#include "sim/op.hpp"

namespace sim {

/// Generates the events and faults of one run.
class Nemesis {
 public:
  explicit Nemesis(std::uint64_t seed);

  Shape shape();  ///< Chooses the cluster's configuration. Call it once.
  void spare();   ///< Disables a random subset of the kinds of fault for this run.
  Op next(const Cluster& cluster);  ///< Chooses the next event for `cluster`.

 private:
  bool often(std::uint32_t inThousand) { return random_.below(1000) < inThousand; }
  NodeId anybody(const Cluster& cluster);
  NodeId victim(const Cluster& cluster);
  bool losesPower(const Cluster& cluster, NodeId id);
  Op work(const Cluster& cluster);
  Op client(const Cluster& cluster);
  Op fault(const Cluster& cluster);
  Op change(const Cluster& cluster);
  Shape shapeOfNodes();
  void limit(Shape& shape);
  bool isSpared(const Op& op) const;
#if STAGE >= THREE_PROCESSES
  void seedForMembers(std::uint64_t seed);
  Shape ofMembers(const Shape& shape);
  server::Limits limits();
  std::optional<Op> ofMember(const Cluster& cluster, NodeId id, std::uint32_t roll);
  Op machine(const Cluster& cluster, NodeId id);
  Op changeOfMember(const Cluster& cluster, NodeId id);
#endif

  base::Random random_;
  // for choices that a traced run omits, so that they do not affect its other events
  base::Random others_;
  std::uint32_t spared_ = 0;  // one bit for each disabled What
#if STAGE >= THREE_PROCESSES
  base::Random damage_{0};         // separate, so that it changes no run without damage
  std::uint32_t machines_ = 0;     // machine and operator events per 1,000 Ops
  NodeId slowApplier_ = 0;         // the member whose apply thread rarely runs, if any
  bool hasSlowSnapshots_ = false;  // snapshot files take long to write
  bool addsLearners_ = false;      // the operator adds every spare node as a learner
#endif
#if STAGE >= AUTH
  bool authenticates_ = false;  // the run has users, if it has etcd's store
#endif
  std::uint32_t faults_ = 0;   // faults per 1,000 Ops
  std::uint32_t clients_ = 0;  // client requests per 1,000 Ops
  std::uint32_t late_ = 0;     // reordered messages per 1,000 deliveries
  std::uint32_t ticks_ = 0;    // ticks per 100 work events
};

}  // namespace sim
