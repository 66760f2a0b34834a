// Node: Raft's front door. Many threads call it; one thread, the loop, answers.
//
// A call hands a message over at a door, and waits until one of three things happens: the
// other side does its part, the caller's context ends, or the node stops. No lock is
// taken, and no call outlives both its context and the node.
//
// What an answer says about a proposal is less than one hopes, and worth knowing by
// heart:
//
//   nil               Raft took it: a leader appended it, a follower sent it on. It may
//                     be on no disk yet.
//   ProposalDropped   Raft refused it. It is in no log, and may be tried again.
//   Canceled          Nobody knows. The loop may have taken it before the context ended,
//                     and then it goes its way without us.
//   DeadlineExceeded  The same.
//   Stopped           The same, and there is nobody left to ask.
//
// None of them says committed. That is known when the entry comes back out in a Ready.
//
// etcd: the interface Node and its struct node, both in node.go.
// Tested by node/front_door_test.cpp.
#pragma once

#if STAGE >= MEMBERSHIP
#include <concepts>
#endif
#if STAGE >= RUN_LOOP
#include <memory>
#endif
#include <string>

#include "base/error.hpp"
#include "csp/context.hpp"
#include "node/doors.hpp"
#if STAGE >= RUN_LOOP
#include "node/loop.hpp"
#endif
#if STAGE >= MEMBERSHIP
#include "raft/confchange/entry.hpp"
#endif
#if STAGE >= RUN_LOOP
#include "raft/config.hpp"
#endif
#include "raftpb/message.hpp"

namespace node {

/// A handle on a running node. All calls may come from any thread.
class Node {
 public:
  /// A node whose loop somebody else plays, at the other side of the same doors.
  explicit Node(Doors doors);

  /// Proposes data for the log and waits for Raft's verdict: nil, or ProposalDropped.
  /// Blocks while there is no leader.
  Error propose(const csp::Context& ctx, std::string data);

#if STAGE >= API
  /// Proposes `entries` in one message, unless `isWanted` returns false when the loop
  /// takes the message; the result is then Canceled. Unlike propose(), it waits for the
  /// verdict of a proposal that the loop has taken even if `ctx` ends. Canceled and
  /// DeadlineExceeded therefore prove that the entries have not reached Raft.
  Error offer(const csp::Context& ctx, raftpb::Entries entries, IsWanted isWanted);

#endif
  /// Asks the node to campaign. Nil when the loop has heard it.
  Error campaign(const csp::Context& ctx);

#if STAGE >= PREVOTE
  /// A follower forgets its leader: see RawNode::forgetLeader. Nil when the loop has
  /// heard it.
  Error forgetLeader(const csp::Context& ctx);

#endif
#if STAGE >= READ_INDEX
  /// Asks from which index on a read is up to date: see RawNode::readIndex. Nil when the
  /// loop has heard it.
  Error readIndex(const csp::Context& ctx, base::Bytes requestCtx);

#endif
#if STAGE >= TRANSFER
  /// Asks the leader to hand over: see RawNode::transferLeader. Nil when the loop has
  /// heard it.
  Error transferLeadership(const csp::Context& ctx, raft::NodeId transferee);

#endif
#if STAGE >= SNAPSHOT
  /// The transport tells how sending a snapshot ended: see RawNode::reportSnapshot.
  void reportSnapshot(raft::NodeId id, raft::SnapshotStatus status);

  /// The transport could not reach that node: see RawNode::reportUnreachable.
  void reportUnreachable(raft::NodeId id);

#endif
#if STAGE >= MEMBERSHIP
  /// Proposes a change of the members. Nil when the loop has it, which says nothing of
  /// what becomes of it.
  Error proposeConfChange(const csp::Context& ctx, const raftpb::ConfChangeV2& change);

  /// The same, as an entry of the older kind: etcd's server stops at one of the newer. A
  /// template, so that a change in braces is of the newer kind.
  template <std::same_as<raftpb::ConfChange> Older>
  Error proposeConfChange(const csp::Context& ctx, const Older& change) {
    return proposeEntry(ctx, raft::confchange::entryOf(change));
  }

  /// For every committed entry that changes the members, when it is applied: see
  /// RawNode::applyConfChange. The answer is empty after a stop, and when a leader's
  /// snapshot comes next, which replaces all that is being applied.
  raftpb::ConfState applyConfChange(const raftpb::ConfChangeV2& change);

#endif
  /// Brings a message of another node in. Nil when the loop has taken it; local messages,
  /// which no other node may send, are ignored with a nil error. A proposal is not waited
  /// for.
  Error step(const csp::Context& ctx, raftpb::Message m);
#if STAGE >= RUN_LOOP

  /// A node with a loop of its own, on its own thread, around `rawNode` and behind
  /// `doors`. `config` is what rawNode was made with.
  Node(raft::RawNode rawNode, raft::Config config, Doors doors);
  ~Node();

  /// Where the application receives its work. Do what a Ready asks for, then advance.
  csp::RecvChannel<raft::ReadyPtr> ready() const { return doors_.readyc; }

  /// What the last Ready asked for is done; the next one may come.
  void advance();

  /// One unit of time has passed. Never blocks: when 128 ticks already wait, this one is
  /// dropped, and a log line says so.
  void tick();

  /// What the node knows of itself. After a stop: a Status with the id kNone.
  raft::Status status();

  /// Ends the loop and waits until it has ended. May be called again.
  void stop();
#endif

 private:
  Error stepWait(const csp::Context& ctx, raftpb::Message m);
  Error stepWithWaitOption(const csp::Context& ctx, raftpb::Message m, bool wait);
#if STAGE >= SNAPSHOT
  void report(const raftpb::Message& m);
#endif
#if STAGE >= MEMBERSHIP
  Error proposeEntry(const csp::Context& ctx, raftpb::Entry entry);
#endif
#if STAGE >= RUN_LOOP
  void run(raft::RawNode rawNode);
#endif

  Doors doors_;
#if STAGE >= RUN_LOOP
  raft::Config config_;
  csp::Thread loop_;  // nobody's, when somebody else plays the loop
#endif
};
#if STAGE >= RUN_LOOP

/// Starts a node. It is a follower without a leader until it is told to campaign, or
/// ticked.
/// @param doors  for tests and pictures, which watch the doors from outside
std::unique_ptr<Node> startNode(raft::Config config, Doors doors = {});
#endif

}  // namespace node
