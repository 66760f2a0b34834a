// A scripted run in which a follower receives a short MsgApp after a longer one.
//
// The follower's log then extends beyond the late message, and the follower must
// acknowledge only the message's last entry. Tested by sim/ack_spec_test.cpp.
#pragma once

#include <string>
#include <vector>

#include "sim/state_trace.hpp"

namespace sim {

/// Runs the script on two nodes, and returns the lines of its trace.
inline std::vector<std::string> traceLateAppend() {
  std::vector<std::string> lines;
  Cluster cluster({.nodes = 2, .voters = 2, .async = true});
  StateTrace trace(cluster, [&](const std::string& line) { lines.push_back(line); });
  const auto ready = [&](NodeId id) {
    trace.carryOut({What::Ready, id});
    while (trace.carryOut({What::AppendWork, id})) continue;
  };
  const auto deliverAll = [&](NodeId id) {
    while (trace.carryOut({What::Deliver, id})) continue;
  };
  // Delivers all messages to node 2 except the oldest, which stays in the network.
  const auto overtake = [&] {
    while (trace.carryOut({What::Deliver, 2, 1})) continue;
  };

  trace.carryOut({What::Campaign, 1});
  ready(1);
  deliverAll(2);
  ready(2);
  deliverAll(2);                    // node 2 receives the reports of its own storage
  deliverAll(1);                    // node 1 wins, and sends entry 11
  trace.carryOut({What::Tick, 1});  // node 1 sends a heartbeat
  trace.carryOut({What::Propose, 1});
  ready(1);
  overtake();  // the heartbeat arrives
  ready(2);
  deliverAll(1);  // node 1 sends entries 11 and 12
  ready(1);
  overtake();
  deliverAll(2);  // the MsgApp with only entry 11 arrives
  ready(2);
  deliverAll(1);
  return lines;
}

}  // namespace sim
