// Judge: checks the invariants that must hold in every run, after every event.
//
//   ES   a term has at most one leader
//   VO   a node votes for at most one candidate per term, even across restarts
//   LM   logs that have an entry with the same index and term are equal up to that entry
//   LC   a new leader has every entry that was committed in terms before its own
//   SM   all nodes apply the same entry at an index, and reach the same configuration
//        and the same state
//   CD   every committed entry is on the disks of a quorum
//   CW   no node that lacks a committed entry could win an election now
//   CM   a candidate has at most one unapplied configuration change in its log
//   MO   terms and commit indexes only grow
//   RD   a read reflects every entry that was applied before the read was requested
//
// CW is the strongest check. The other checks detect a bug only after it has caused harm,
// which takes an unlucky schedule. CW detects that the harm has become possible.
//
// The paper, Figure 3. Tested by sim/sim_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "raft/rawnode.hpp"
#include "raft/storage.hpp"

namespace sim {

using raft::Index;
using raft::NodeId;
using raft::Term;

/// The judge's view of one node. `disk` remains valid while the node is down.
struct Witness {
  NodeId id = 0;
  const raft::Storage* disk = nullptr;
  const raft::RawNode* raw = nullptr;  ///< Null while the node is down.
  /// The voters of the last applied configuration.
  raft::quorum::JointConfig voters = {};
  Index applied = 0;  ///< The index of the last applied entry.
};

/// Records the events of a run, and reports the first violation of an invariant.
class Judge {
 public:
  explicit Judge(std::size_t nodes);

  void sent(const raftpb::Message& m);  ///< Records that a node has sent `m`.
  /// Records that the node's log has changed, starting at index `from`.
  void wrote(const Witness& node, Index from);
  /// Records that the node has applied `entry`.
  void applied(const Witness& node, const raftpb::Entry& entry);
  /// Records the node's configuration after it has applied the change at index `i`.
  void joined(const Witness& node, Index i);
  /// Checks node `id` after any change of its state.
  void changed(const std::vector<Witness>& nodes, NodeId id);
  /// Checks that a restarted node has kept its vote, and resets its volatile state.
  void restarted(const Witness& node);
  /// Exempts a removed node from the checks of votes and elections.
  void dismissed(NodeId id);

  /// Returns the lowest index that a read that starts now may return.
  Index mustSee() const { return applied_.size(); }
  /// Checks that a read's index `told` is at least `owed`, the earlier result of
  /// mustSee().
  void read(Index owed, Index told);

  /// Returns the highest commit index that any node has reached.
  Index committed() const { return committed_.size(); }

  /// Returns the first violation, such as "CW: node 3 could win and lacks entry 14", or
  /// "".
  const std::string& complaint() const { return complaint_; }
  void complain(std::string what);  ///< Records a violation. Only the first is kept.

 private:
  struct Seen {
    Term term = 0;
    Index commit = 0;
    raft::StateType state = raft::StateType::StateFollower;
    struct {
      Term term = 0;
      NodeId candidate = 0;
    } vote = {};  // the latest vote that the node has announced
    std::vector<std::uint64_t> prefix = {};  // the hash of its log up to each index
    bool isDismissed = false;
  };
  void vote(NodeId node, Term term, NodeId candidate);
  void lead(const Witness& node, Term term);
  void campaign(const Witness& node);
  void commit(const std::vector<Witness>& nodes, const Witness& node, Index to);
  void checkDurable(const std::vector<Witness>& nodes, const Witness& node, Index i);
  void checkCouldWin(const std::vector<Witness>& nodes, Index i);
  std::uint64_t prefixOf(const Seen& seen, Index i) const;

  std::vector<Seen> seen_;  // by node ID; element 0 is unused
  std::unordered_map<Term, NodeId> leaders_;
  std::unordered_map<std::uint64_t, NodeId> votes_;  // by term and node
  // hashes, by index and term
  std::unordered_map<std::uint64_t, std::uint64_t> prefixes_;
  std::unordered_map<Index, std::string> members_;  // by the index of the change
  std::vector<Term> committed_;         // the term of each committed entry, from index 1
  std::vector<Term> committedIn_;       // the term in which each entry was committed
  std::vector<std::uint64_t> applied_;  // the hash of each applied entry, from index 1
  bool isWritten_ = false;              // a log has changed since the last check
  std::string complaint_;
};

}  // namespace sim
