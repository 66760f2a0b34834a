// Converts configuration changes to log entries and back.
//
// There are two formats. The older ConfChange changes one member. ConfChangeV2 can
// express every ConfChange, so both formats are decoded as ConfChangeV2.
//
// etcd: raftpb/confchange.go. Tested by raft/confchange/entry_test.cpp.
#pragma once

#include <optional>
#include <string>

#include "raftpb/conf_change.hpp"
#include "raftpb/message.hpp"

namespace raft::confchange {

/// Returns the log entry that proposes a ConfChange.
raftpb::Entry entryOf(const raftpb::ConfChange& change);
/// Returns the log entry that proposes a ConfChangeV2.
raftpb::Entry entryOf(const raftpb::ConfChangeV2& change);

/// Converts a ConfChange to the equivalent ConfChangeV2.
raftpb::ConfChangeV2 asV2(const raftpb::ConfChange& change);

/// Returns the configuration change in `entry`, or nullopt for other entry types. Aborts
/// if the data cannot be decoded, because continuing could make the nodes diverge.
std::optional<raftpb::ConfChangeV2> changeIn(const raftpb::Entry& entry);

/// Returns whether changeIn can process `entry` without aborting.
bool isReadable(const raftpb::Entry& entry);

/// Formats a change for log lines, for example "transition:ConfChangeTransitionAuto
/// changes:{type:ConfChangeAddNode node_id:4}".
std::string describe(const raftpb::ConfChangeV2& change);

}  // namespace raft::confchange
