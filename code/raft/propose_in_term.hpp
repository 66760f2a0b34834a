// Proposals that are valid in only one term.
//
// Raft forwards a proposal to the current leader. That is right for a client's request,
// but wrong for a decision that a leader made from leader-only state, because its
// successor has newer state. Only the thread that owns the node can check the term and
// propose atomically.
//
// etcd's raft has no equivalent. Tested by lease/terms_test.cpp.
#pragma once

#include <utility>

#include "raft/rawnode.hpp"

namespace raft {

/// Steps the MsgProp `m`. If `m.term` is nonzero and the node is not currently the leader
/// of that term, returns base::Errc::ProposalDropped instead.
inline Error proposeInTerm(RawNode& node, raftpb::Message m) {
  const Term term = std::exchange(m.term, 0);
  const bool leads = node.lead() == node.id() && node.term() == term;
  return term == 0 || leads ? node.step(std::move(m)) : base::Errc::ProposalDropped;
}

}  // namespace raft
