// Validates messages from other nodes before the core processes them.
//
// Most claims in a message cannot be verified, such as who sent it or whether its entries
// match the leader's log. This file makes the cheap checks that need only the message,
// before the message can change the term or the log. docs/reference/what-the-core-trusts
// says which component is responsible for the rest.
//
// etcd rejects local message types at this point (rawnode.go) and a wrong `to` in its
// server (server.go, since etcd#17078). It accepts invalid terms and malformed contents.
//
// Tested by raft/door_test.cpp.
#pragma once

#include "base/error.hpp"
#include "raft/util.hpp"

namespace raft {

/// Checks a message that node `self` received from another node, and returns no error if
/// it is acceptable. Returns Errc::StepLocalMsg for a local message type,
/// Errc::StepMisdelivered if the message is addressed to another node, and
/// Errc::StepMalformed if no correct node sends it, as with non-consecutive entries.
base::Error mayEnter(const raftpb::Message& m, NodeId self);
#if STAGE >= ASYNC_STORAGE

/// Returns whether `m` has the form of a response from a storage thread of node `self`.
/// The core cannot verify its origin, so the transport must reject such messages.
bool isStorageAnswer(const raftpb::Message& m, NodeId self);
#endif

}  // namespace raft
