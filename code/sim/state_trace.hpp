// StateTrace: writes a cluster's events in the format that etcd's specification reads.
//
// etcd can log each step of a node, so that a TLA+ specification can validate the trace.
// etcd's core writes those lines itself. Our core has no tracing code: an Op is one step
// of one node, so the events can be derived by comparing the node's messages, term and
// log before and after the Op. The lines of one step follow the order in which the core
// acts:
//
//   received message, new role, new configuration, new entries, commit, sent messages
//
// etcd: state_trace.go, and tla/Traceetcdraft.tla, which reads it. Tested by
// sim/state_trace_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "sim/cluster.hpp"

namespace sim {

/// The kinds of trace event, in etcd's order. Snapshots are traced as
/// AppendEntriesRequests, so etcd never writes SendSnapshot or ReceiveSnapshot.
enum class Event : std::uint8_t {
  InitState,
  BecomeCandidate,
  BecomeFollower,
  BecomeLeader,
  Commit,
  Replicate,
  ChangeConf,
  ApplyConfChange,
  Ready,
  SendAppendEntriesRequest,
  ReceiveAppendEntriesRequest,
  SendAppendEntriesResponse,
  ReceiveAppendEntriesResponse,
  SendRequestVoteRequest,
  ReceiveRequestVoteRequest,
  SendRequestVoteResponse,
  ReceiveRequestVoteResponse,
  SendSnapshot,
  ReceiveSnapshot,
  Count,
};

/// The name of each Event, as it appears in a trace.
constexpr std::array<std::string_view, static_cast<std::size_t>(Event::Count)> kEvents = {
    "InitState",
    "BecomeCandidate",
    "BecomeFollower",
    "BecomeLeader",
    "Commit",
    "Replicate",
    "ChangeConf",
    "ApplyConfChange",
    "Ready",
    "SendAppendEntriesRequest",
    "ReceiveAppendEntriesRequest",
    "SendAppendEntriesResponse",
    "ReceiveAppendEntriesResponse",
    "SendRequestVoteRequest",
    "ReceiveRequestVoteRequest",
    "SendRequestVoteResponse",
    "ReceiveRequestVoteResponse",
    "SendSnapshot",
    "ReceiveSnapshot",
};

/// Executes Ops, and writes a trace line for each event.
class StateTrace {
 public:
  using Paper = std::function<void(const std::string& line)>;
  StateTrace(Cluster& cluster, Paper paper);  ///< Writes the initial state of each node.

  /// Like Cluster::carryOut. The cluster must use asynchronous storage writes, so that
  /// each response that a node sends to itself arrives in a separate step.
  bool carryOut(const Op& op);

 private:
  struct View;
  static View viewOf(const raft::RawNode& raw);
  void tell(const View& was, const raftpb::Message* arrived, const View& is);
  void tellArrived(const View& was, const raftpb::Message& m);
  View tellRole(const View& was, const View& is);
  void tellEntries(const View& was, const View& is);
  void tellSent(const View& is, const raftpb::Message& m);
  void write(Event event, const View& view, const std::string& message = {},
             const std::string& properties = {});

  Cluster& cluster_;
  Paper paper_;
  std::uint64_t lines_ = 0;
};

}  // namespace sim
