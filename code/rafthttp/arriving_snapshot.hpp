// ArrivingSnapshot: parses the body of a snapshot request, which is a MsgSnap followed by
// the application's state. The body may arrive in pieces of any size.
//
// A member that stores states in files holds only one piece in memory at a time. For any
// other member, the message and the state are merged into one snapshot: see merge.hpp.
//
// etcd: snapshotHandler in server/etcdserver/api/rafthttp/http.go. Tested by
// rafthttp/big_states_test.cpp.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "rafthttp/codec.hpp"
#include "rafthttp/raft.hpp"

namespace rafthttp {

/// Receives the body of one snapshot request.
class ArrivingSnapshot {
 public:
  /// `limit` is the maximum size, in bytes, of a state that is kept in memory.
  ArrivingSnapshot(Raft& raft, std::size_t limit) : raft_(raft), limit_(limit) {}

  /// Consumes the next bytes. Returns false once the snapshot has been rejected.
  bool add(std::string_view bytes);

  /// Returns the message for Raft, or an error if the body is incomplete or was rejected.
  /// `isWhole` says whether the whole request body was received.
  base::Result<Message> finish(bool isWhole);

 private:
  Error begin();
  Error keep(std::string_view piece);

  Raft& raft_;
  const std::size_t limit_;
  Incoming in_;
  std::optional<Message> message_;
  std::unique_ptr<ArrivingState> file_;
  std::string state_;  // used if there is no file
  Error error_;
};

}  // namespace rafthttp
