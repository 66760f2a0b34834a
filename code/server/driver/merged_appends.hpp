// withMergedAppends: one MsgApp for each follower, instead of one for each event.
//
// Raft creates a MsgApp for each proposal and for each new commit index, so the Ready of
// a busy leader holds several for one follower. Sent separately, each of them would wake
// the follower's threads, and might cost the follower a Ready and an fsync of its own.
//
// etcd has no counterpart. Tested by server/driver/merged_appends_test.cpp.
#pragma once

#include <cstdint>

#include "raft/ready.hpp"

namespace server {

/// Appends are merged only while their payloads total at most this many bytes.
inline constexpr std::uint64_t kMaxMergedBytes = 64U << 10U;

/// Returns `rd`, or a copy in which each run of consecutive MsgApps to one follower has
/// become a single MsgApp.
raft::ReadyPtr withMergedAppends(raft::ReadyPtr rd);

}  // namespace server
