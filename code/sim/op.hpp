// Op: one event in a simulated run of a cluster.
//
// A run is a list of Ops. The same list always produces the same run, so a failed run can
// be replayed, shrunk, and written as a scenario file.
//
// Tested by sim/sim_test.cpp.
#pragma once

#include <cstdint>

#include "raft/util.hpp"

namespace sim {

/// The kinds of event. An event whose precondition does not hold has no effect.
enum class What : std::uint8_t {
  Tick,         ///< The node's clock advances by one tick.
  Ready,        ///< The node's application processes a Ready, if there is one.
  AppendWork,   ///< The node's append thread runs its next task.
  ApplyWork,    ///< The apply thread runs a task, or a member writes a snapshot file.
  Deliver,      ///< The message at position `number` of the node's inbox arrives.
  Lose,         ///< The message at position `number` is lost.
  Repeat,       ///< The message at position `number` arrives, and a duplicate is queued.
  Crash,        ///< The node crashes. Unless `number` is 0, its disk also loses power.
  Restart,      ///< The node restarts from its disk; see kOldCopy.
  Cut,          ///< The nodes in the bit mask `number` are partitioned from the others.
  Heal,         ///< All partitions end.
  Campaign,     ///< The node starts an election.
  Propose,      ///< A client sends a write to the node.
  Read,         ///< A client sends a read to the node.
  Transfer,     ///< The node is asked to transfer leadership to node `number`.
  Change,       ///< The node proposes a configuration change: see Change.
  Compact,      ///< The node discards all applied entries except the last `number`.
  Unreachable,  ///< The transport reports that node `number` is unreachable.
  Report,       ///< The transport reports the result of a snapshot transfer.
  Forget,       ///< The node forgets its leader.
#if STAGE >= THREE_PROCESSES
  Fill,         ///< The node's disk becomes full after `number` more changes.
  Damage,       ///< A fault that `number` selects damages a file of the stopped node.
  ApplyQueued,  ///< A member's apply thread runs `number` tasks; 0 means all.
#endif
};

/// One event: its kind, the affected node, and an argument that depends on the kind.
struct Op {
  What what = What::Tick;
  raft::NodeId node = 0;
  std::uint64_t number = 0;

  bool operator==(const Op&) const = default;
};

#if STAGE >= THREE_PROCESSES
/// The `number` of a Restart that restores a removed member from an old copy of its disk.
/// Any other nonzero `number` cuts the power while the member starts.
inline constexpr std::uint64_t kOldCopy = 1;

#endif
/// A configuration change, as packed into Op::number. From the lowest byte up, each of
/// two changes has a node byte and a type byte. The fifth byte is the transition.
struct Change {
  std::uint8_t node[2] = {};  ///< The affected nodes; 0 means no change.
  std::uint8_t type[2] = {};  ///< The raftpb::ConfChangeType for each node.
  std::uint8_t transition = 0;

  /// Encodes the change as an Op::number.
  std::uint64_t packed() const {
    return node[0] | std::uint64_t{type[0]} << 8U | std::uint64_t{node[1]} << 16U |
           std::uint64_t{type[1]} << 24U | std::uint64_t{transition} << 32U;
  }
  /// Decodes the result of packed().
  static Change unpacked(std::uint64_t number) {
    const auto byte = [number](unsigned n) {
      return static_cast<std::uint8_t>(number >> (8 * n));
    };
    return {{byte(0), byte(2)}, {byte(1), byte(3)}, byte(4)};
  }
};

}  // namespace sim
