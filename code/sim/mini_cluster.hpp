// MiniCluster: three Raft nodes whose application can have one of several bugs.
//
// The nodes are real RawNodes, and the events and the invariant checker are those of the
// full simulator. Only the application, which processes Readies, is written here. Its bug
// is selected at run time, so that one program can show how each bug is found.
//
// Tested by sim/mini_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/memory_storage.hpp"
#include "raft/rawnode.hpp"
#include "sim/judge.hpp"
#include "sim/op.hpp"

namespace sim::mini {

/// The mistakes that the application can make.
enum class Bug : std::uint8_t {
  None,
  SendsBeforeFsync,    ///< Sends a Ready's messages before its state is durable.
  SkipsFsyncOfVotes,   ///< Calls fsync only for a Ready that has entries.
  AppliesUncommitted,  ///< Applies a Ready's new entries, not its committed entries.
  DropsRejections,     ///< Does not send the messages that reject a request.
};

/// The number of nodes. Their IDs start at 1.
inline constexpr std::uint32_t kNodes = 3;

/// A simulated cluster that executes events and checks the invariants after each event.
class MiniCluster {
 public:
  explicit MiniCluster(Bug bug);

  /// Executes `op`. Returns false, and changes nothing, if `op` is not possible now.
  /// Every What::Crash is a power cut, which interrupts the node's next Ready.
  bool execute(const Op& op);

  /// Runs without faults until all nodes have committed a new entry. Reports a violation
  /// of liveness if they have not done so within a fixed number of ticks.
  void checkLiveness();

  /// Describes what `op` would do now, such as "MsgVote from 1 to 2".
  std::string describe(const Op& op) const;

  /// Returns the highest commit index that any node has reached.
  Index committed() const { return judge_.committed(); }

  /// Returns the first violation of an invariant, or "" if there is none.
  const std::string& violation() const { return judge_.complaint(); }

 private:
  struct Node {
    std::shared_ptr<raft::MemoryStorage> written;  // includes unsynced writes
    raft::MemoryStorage durable;                   // what survives a power cut
    std::optional<raft::RawNode> raw;              // empty while the node is down
    std::deque<raftpb::Message> inbox;             // messages in flight, oldest first
  };

  Node& node(NodeId id) { return nodes_[id - 1]; }
  void start(NodeId id);
  bool executeUnchecked(const Op& op);
  void processReady(NodeId id, bool losesPower);
  void send(const std::vector<raftpb::Message>& messages);
  void receive(NodeId id, raftpb::Message m);
  void settle();

  Bug bug_;
  std::array<Node, kNodes> nodes_;
  std::vector<Witness> witnesses_;
  Judge judge_{kNodes};
  std::uint64_t proposals_ = 0;
};

}  // namespace sim::mini
