// Confirmer: reads that don't wait for the leader's disk.
//
// A read asks Raft, and the answer comes with a Ready. But while the disk writes one
// Ready, there is no next one: on a slow disk every read waits for a sync of which it
// needs nothing. A read needs two things:
//
//   1. a state with all that anybody was ever told is committed
//   2. a majority that still follows us, asked after the read has come
//
// The first the loop sees to: a leader applies what is committed before it tells anybody,
// and writes afterwards. The second is done here, with heartbeats that go past the loop
// in both directions. To followers they are heartbeats like all others.
//
// It is raft::ReadOnly once more, outside the node. etcd has no such thing. Tested by
// server/confirmer_test.cpp.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "csp/machine.hpp"
#include "raft/quorum/majority.hpp"
#include "raft/ready.hpp"

namespace server {

/// A leader's Ready in two, of which the first needs no sync and tells nobody anything:
/// what is committed, and the rest. Nothing, if after the first the leader would not have
/// applied all that the second says is committed; or if more is going on than entries.
std::optional<std::pair<raft::Ready, raft::Ready>> committedFirst(const raft::Ready& rd,
                                                                  raft::Term term);

/// Of one member. Any thread may call it.
class Confirmer {
 public:
  using Send = std::function<void(const raftpb::Message&)>;  ///< must not wait
  using Confirmed = std::function<void(raft::Index)>;  ///< may read what is there then

  Confirmer(raft::NodeId id, Send send) : id_(id), send_(std::move(send)) {}

  /// We lead in this term, and all that was committed before it is applied. Nobody has
  /// been told that more than `commit` is, nor will be before it is applied here.
  void open(raft::Term term, raft::Index commit, raft::quorum::MajorityConfig voters);
  void commit(raft::Index commit);  ///< the same, and this is about to be applied
  void close();                     ///< that is no longer sure
  bool isOpen() const;              ///< is it sure?

  /// Asks the voters. False: Raft has to be asked. Answers may get lost, or never be
  /// given.
  bool ask(Confirmed confirmed);

  /// Looks at a message from a peer. True: it was for us, and is nothing for the node.
  bool take(const raftpb::Message& m);

 private:
  struct Question {
    std::uint64_t number;
    raft::Index index;
    Confirmed confirmed;
  };

  bool askLocked(Confirmed confirmed);
  void confirm(raft::NodeId by, std::uint64_t number);

  const raft::NodeId id_;
  const Send send_;
  mutable csp::Mutex lock_;
  bool isOpen_ = false;
  raft::Term term_ = 0;
  raft::Index commit_ = 0;
  raft::quorum::MajorityConfig voters_;
  std::uint64_t asked_ = 0;                         // questions so far
  std::map<raft::NodeId, std::uint64_t> answered_;  // the last one, in this term
  std::deque<Question> waiting_;
};

}  // namespace server
