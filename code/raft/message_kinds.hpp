// Classifies message types for sending: which carry an explicit term, which carry no
// term, and which must wait for fsync.
//
// Tested by raft/message_kinds_test.cpp.
#pragma once

#include "raftpb/message.hpp"

namespace raft {

/// Returns whether `type` is a vote or pre-vote request or response. The sender sets the
/// term of these messages explicitly.
bool isAboutVotes(raftpb::MessageType type);

/// Returns whether messages of `type` carry no term, because they concern the current
/// leader in any term.
bool isForAnyTerm(raftpb::MessageType type);

/// Returns whether `type` is a promise: a response that may be sent only after the node's
/// pending writes are durable.
bool isPromise(raftpb::MessageType type);

}  // namespace raft
