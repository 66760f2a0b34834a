// AckSpec: a small specification of acknowledgements and commits, and a trace validator.
//
// The class has the structure of a TLA+ specification: variables, and actions that are
// either enabled or not. It models no logs and no elections; `./book traces` validates
// traces against etcd's complete specification.
//
// etcd: tla/etcdraft.tla and tla/Traceetcdraft.tla. Tested by sim/ack_spec_test.cpp.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/trace_line.hpp"

namespace sim {

/// Decides for each line of a trace whether the rules of replication allow it.
class AckSpec {
 public:
  /// Takes the action that `line` describes. Returns false if the action is not enabled.
  bool step(const TraceLine& line) {
    const TracedMessage& m = line.message;
    const bool isReceived = line.event.starts_with("Receive");
    const bool isAck = m.type == "MsgAppResp" && !m.reject;
    if (isReceived && m.type == "MsgApp") acknowledge(line);
    if (!isReceived && isAck && m.from == m.to) acknowledgeToSelf(line);
    if (isReceived && isAck && !countAck(m)) return false;
    if (line.event == "Commit" && !advanceCommit(line)) return false;
    commit_[line.node] = line.commit;
    return true;
  }

 private:
  struct Ack {
    raft::NodeId from = 0;
    raft::Term term = 0;
    raft::Index index = 0;
    auto operator<=>(const Ack&) const = default;
  };

  void acknowledge(const TraceLine& line) {
    const TracedMessage& m = line.message;
    const raft::Index index = m.index < line.commit ? line.commit : m.index + m.entries;
    acks_.insert({.from = line.node, .term = m.term, .index = index});
  }

  void acknowledgeToSelf(const TraceLine& line) {
    acks_.insert({.from = line.node, .term = line.term, .index = line.lastIndex});
  }

  bool countAck(const TracedMessage& m) {
    const auto sent = acks_.find({.from = m.from, .term = m.term, .index = m.index});
    if (sent == acks_.end()) return false;
    acks_.erase(sent);
    raft::Index& match = match_[{m.term, m.from}];
    match = std::max(match, m.index);
    return true;
  }

  bool advanceCommit(const TraceLine& line) {
    if (line.commit <= commit_[line.node]) return line.commit == commit_[line.node];
    std::size_t copies = 0;
    for (const raft::NodeId voter : line.voters) {
      if (match_[{line.term, voter}] >= line.commit) ++copies;
    }
    return 2 * copies > line.voters.size();
  }

  std::multiset<Ack> acks_;  // acknowledgements that may be in the network
  std::map<std::pair<raft::Term, raft::NodeId>, raft::Index> match_;
  std::map<raft::NodeId, raft::Index> commit_;  // from each node's previous line
};

/// Returns the number, from 1, of the first line that AckSpec rejects; 0 if there is
/// none.
inline std::size_t firstRejectedLine(const std::vector<TraceLine>& trace) {
  AckSpec spec;
  for (std::size_t n = 0; n < trace.size(); ++n) {
    if (!spec.step(trace[n])) return n + 1;
  }
  return 0;
}

}  // namespace sim
