// How the scenes write a node's role, an entry and a message.
#pragma once

#include <string>
#include <string_view>

#include "base/text.hpp"
#include "raft/raft.hpp"

namespace scenes {

/// Returns the name of a role.
inline std::string_view roleName(raft::StateType state) {
  if (state == raft::StateType::StateLeader) return "leader";
  if (state == raft::StateType::StateFollower) return "follower";
  return state == raft::StateType::StateCandidate ? "candidate" : "pre-candidate";
}

/// Returns an entry's index and term in the book's notation: "3/t1".
inline std::string place(raft::Index index, raft::Term term) {
  return index == 0 ? "the beginning" : base::text(index, "/t", term);
}

/// Returns the label of a MsgApp, a MsgVote or a response to either.
inline std::string words(const raftpb::Message& m) {
  using base::text;
  using enum raftpb::MessageType;
  if (m.type == MsgVote) {
    return text("MsgVote t", m.term, ", last ", place(m.index, m.logTerm));
  }
  if (m.type == MsgVoteResp) {
    return text("MsgVoteResp t", m.term, m.reject ? " no" : " yes");
  }
  if (m.type == MsgAppResp && !m.reject) return text("MsgAppResp yes, up to ", m.index);
  if (m.type == MsgAppResp) {
    return text("MsgAppResp no, perhaps ", place(m.rejectHint, m.logTerm));
  }
  std::string out = text("MsgApp after ", place(m.index, m.logTerm));
  if (m.entries.empty()) return out;
  out += text(": ", place(m.entries.front().index, m.entries.front().term));
  if (m.entries.size() == 1) return out;
  return out + text(" … ", place(m.entries.back().index, m.entries.back().term));
}

}  // namespace scenes
