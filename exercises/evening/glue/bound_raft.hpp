// The interface between a reader's raft.cpp and the programs that run it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "node.hpp"

namespace evening {

// What the checks know about a node after each step.
struct Report {
  Role role = Role::Follower;
  Term term = 0;
  std::vector<Entry> log;  // From index 1.
  Index commit = 0;
  bool hasPlaceholder = true;
  const std::map<NodeId, Index>* matchIndex = nullptr;  // Null if the reader replaced it.
};

// A `Raft` of any step. Events that its step does not handle yet are ignored.
class BoundRaft {
 public:
  virtual ~BoundRaft() = default;

  virtual void start() = 0;
  virtual void timeout() = 0;
  virtual void request(const Request& request) = 0;
  virtual void receive(NodeId from, const Message& message) = 0;
  // Returns nothing in step 1, where a node has neither a role nor a term.
  virtual std::optional<Report> report() const = 0;
};

// Creates the reader's node, which keeps the reference to `host`. Defined in bind.cpp.
std::unique_ptr<BoundRaft> newRaft(Host& host);

}  // namespace evening
