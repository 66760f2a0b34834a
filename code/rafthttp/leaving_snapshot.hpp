// LeavingSnapshot: produces the body of a snapshot request, which is a MsgSnap followed
// by the application's state. The state comes from memory or from a file.
//
// etcd: createSnapBody in server/etcdserver/api/rafthttp/snapshot_sender.go. Tested by
// rafthttp/big_states_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "rafthttp/codec.hpp"
#include "rafthttp/states.hpp"

namespace rafthttp {

/// The body of one snapshot request.
class LeavingSnapshot {
 public:
  /// `states` is null if the message contains the whole state.
  LeavingSnapshot(Message m, States* states);

  /// Returns the size of the body, in bytes.
  std::uint64_t size() const { return head_.size() + state_.size() + fileSize_; }

  /// Returns a piece of the body that starts at `offset` and is valid until the next
  /// call. The piece is empty if the state cannot be read.
  std::string_view from(std::uint64_t offset);

 private:
  Error open(States& states, const raftpb::SnapshotMetadata& snapshot);

  std::string head_;
  base::Bytes data_;        // owns the bytes of state_
  std::string_view state_;  // used if there is no file
  fs::FilePtr file_;
  std::uint64_t fileSize_ = 0;
  std::string piece_;
  Error error_;  // set if the file is in use, for example; Raft then retries
};

}  // namespace rafthttp
