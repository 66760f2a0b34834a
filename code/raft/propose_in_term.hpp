// A proposal that holds for one term only.
//
// Raft passes a proposal on to whoever leads. That is right for a client's, and wrong for
// one that a leader has concluded from what it knew as the leader: its successor knows
// better. Only the thread that owns the node can see that the term is the same *and*
// propose, with nothing in between.
//
// etcd's raft has no such thing. Tested by lease/terms_test.cpp.
#pragma once

#include <utility>

#include "raft/rawnode.hpp"

namespace raft {

/// Steps a MsgProp, unless it has a term in which the node doesn't lead now.
inline Error proposeInTerm(RawNode& node, raftpb::Message m) {
  const Term term = std::exchange(m.term, 0);
  const bool leads = node.lead() == node.id() && node.term() == term;
  return term == 0 || leads ? node.step(std::move(m)) : base::Errc::ProposalDropped;
}

}  // namespace raft
