// Two threads that carry out a node's Readies: one writes, one applies.
//
// The caller passes each Ready to these threads and can receive the next at once. Each
// thread works in order, and after each task it sends that task's responses to other
// nodes, or back to its own. Only a snapshot needs both threads: it waits until all
// earlier entries are applied, because it replaces the state that they produced.
//
// In one thing this is stricter than the library asks for. Its requests for votes may
// leave while the term that they speak of is still being written. A node that crashes in
// between has forgotten that it asked, asks again in the same term, and may be given a
// vote that was meant for another log. So what a Ready says waits for its write if that
// has a new term or a new vote. Everything else may overtake the disk.
//
// etcd's library leaves the threads to the application; its doc.go sketches them. Tested
// by node/storage_threads_test.cpp.
#pragma once

#include <functional>

#include "node/node.hpp"

namespace node {

/// What the application does for a node. `send` is called from several threads.
struct Duties {
  /// Writes the entries, the hard state and the snapshot of a MsgStorageAppend. When it
  /// returns, they are on the disk, and a snapshot is the application's state. Nothing is
  /// applied while it writes one.
  std::function<void(const raftpb::Message&)> write;
  std::function<void(const raftpb::Entries&)> apply;  ///< applies committed entries
  std::function<void(const raftpb::Message&)> send;   ///< to another node; may lose it
};

/// The threads of one node, which lives longer and has Config::asyncStorageWrites.
class StorageThreads {
 public:
  StorageThreads(Node& node, Duties duties);

  /// Ends when all work that was handed over is done. Stop the node first.
  ~StorageThreads();

  /// Sends what may be sent, and leaves the rest to the threads. Blocks only while a
  /// thread has much to do. For one thread: the one that takes the node's Readies.
  void carryOut(const raft::Ready& rd);

 private:
  bool hasNewTermOrVote(const raft::Ready& rd);
  void appendAll();
  void applyAll();
  void deliver(const std::vector<raftpb::Message>& responses);

  Node& node_;
  Duties duties_;
  raft::HardState told_;  // by the last Ready that had one
  Channel<raftpb::Message> appends_;
  Channel<raftpb::Message> applies_;
  Channel<Unit> caughtUp_;  // all is applied that came before a snapshot
  csp::Thread appendThread_;
  csp::Thread applyThread_;
};

}  // namespace node
