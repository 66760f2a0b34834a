// Faults that can be added to any situation, so that a situation also finds mistakes for
// which it was not written. Tested by detection_test.cpp.
#pragma once

#include <cstdint>

#include "raftcheck/core/script.hpp"

namespace raftcheck::core {

/// Delivers `count` earlier messages to a node, either late or again. Every type of
/// message is equally likely, so that heartbeats do not crowd out a snapshot.
void deliverOldMessages(Script& script, int node, int count);

/// Sends a node another copy of an earlier write or compare-and-swap. It prefers the last
/// request of a client, because a later request would repair a lost session.
void retryOldRequest(Script& script, int node);

/// Reads a key at a node that may have missed the key's last write. The node also gets
/// copies of earlier reads, and the last messages from `senders` before `endMessage`.
void readAtStaleNode(Script& script, int node, std::int64_t key, NodeSet senders,
                     int endMessage);

/// Chooses some kinds of noise, and adds them after the script's moves from now on.
void addNoise(Script& script);

}  // namespace raftcheck::core
