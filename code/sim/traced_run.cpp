// Omits events that the specification cannot express. Tested by sim/state_trace_test.cpp.
#include "sim/traced_run.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/nemesis.hpp"
#include "sim/run.hpp"

namespace sim {
namespace {

constexpr std::uint8_t kMostNodes = 5;  // TLC enumerates all quorums in every state

Shape traceable(Shape shape) {
  shape = sayable(std::move(shape));
  shape.nodes = std::min(shape.nodes, kMostNodes);
  shape.voters = shape.nodes;
  shape.preVote = false;
  shape.checkQuorum = false;
  shape.maxSizePerMsg = raft::kNoLimit;
  shape.maxCommittedSizePerReady = 0;
  shape.maxUncommittedEntriesSize = 0;
  shape.maxInflightBytes = 0;
  shape.async = true;  // required by StateTrace
  return shape;
}

bool isSayable(What what) {
  switch (what) {
    case What::Tick:
    case What::Ready:
    case What::Deliver:
    case What::Lose:
    case What::Crash:
    case What::Restart:
    case What::Cut:
    case What::Heal:
    case What::Campaign:
    case What::Propose:
    case What::Unreachable:
    case What::Forget:
      return true;
    default:
      return false;
  }
}

// In etcd, a node that knows the term's leader grants no vote in that term. The
// specification follows the paper, in which an unused vote may still be granted. That
// vote cannot elect a leader, but the two states would diverge, so the request is
// dropped.
bool isJudgedOtherwise(const Cluster& cluster, const Op& op) {
  if (op.what != What::Deliver) return false;
  const auto arriving = cluster.arriving(op.node, op.number);
  if (!arriving || arriving->type != raftpb::MessageType::MsgVote) return false;
  const raft::RawNode& raw = cluster.raw(op.node);
  return arriving->term == raw.term() && raw.lead() != raft::kNone &&
         raw.status().hardState.vote == raft::kNone;
}

class TracedRun {
 public:
  TracedRun(std::uint64_t seed, StateTrace::Paper paper)
      : nemesis_(seed),
        cluster_(traceable(nemesis_.shape())),
        trace_(cluster_, std::move(paper)),
        written_(cluster_.size(), cluster_.raw(1).members().voters) {}

  void next() {
    Op op = nemesis_.next(cluster_);
    if (op.what == What::Change) return removeOne(op.node);
    if (!isSayable(op.what) || (op.what == What::Crash && forgets(op))) return;
    if (isJudgedOtherwise(cluster_, op)) op.what = What::Lose;
    if (trace_.carryOut(op) && op.what == What::Ready) work(op.node);
  }

 private:
  // Completes all append and apply work of a Ready at once.
  void work(NodeId id) {
    written_[id - 1] = cluster_.raw(id).members().voters;
    while (trace_.carryOut({What::AppendWork, id})) continue;
    while (trace_.carryOut({What::ApplyWork, id})) continue;
  }

  // Removes one member, at most once per run. The specification keeps a leader's progress
  // for a member that is added again, and keeps a change that its leader did not
  // complete.
  void removeOne(NodeId leader) {
    if (hasChanged_ || !cluster_.leads(leader)) return;
    hasChanged_ = true;
    const Change change{.node = {static_cast<std::uint8_t>(cluster_.size())},
                        .type = {1}};
    trace_.carryOut({What::Change, leader, change.packed()});
  }

  // The simulated disk stores a configuration as soon as it is applied, whereas the
  // specification stores it only with the next Ready.
  bool forgets(const Op& crash) const {
    const NodeId id = crash.node;
    return crash.number != 0 ||
           (cluster_.isUp(id) && cluster_.raw(id).members().voters != written_[id - 1]);
  }

  Nemesis nemesis_;
  Cluster cluster_;
  StateTrace trace_;
  std::vector<raft::quorum::JointConfig> written_;
  bool hasChanged_ = false;
};

}  // namespace

void trace(std::uint64_t seed, std::size_t lines, const StateTrace::Paper& paper) {
  std::size_t written = 0;
  TracedRun run(seed, [&](const std::string& line) {
    if (written < lines) paper(line);
    ++written;
  });
  while (written < lines) run.next();
}

}  // namespace sim
