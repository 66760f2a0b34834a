// Alone: a single-member cluster, which elects itself and commits what it has written.
//
// It exercises all of the storage code, and may be enough for a small service.
//
// Tested by server/storage/member_test.cpp.
#pragma once

#include <utility>

#include "server/storage/member.hpp"

namespace server {

/// A Member with its own RawNode and no peers.
class Alone {
 public:
  explicit Alone(Member member) : member_(std::move(member)), node_(member_.config()) {}

  /// Bootstraps or restarts the cluster and becomes its leader. On success, every entry
  /// that was applied before the restart has been applied again.
  Error start() {
    if (member_.isNew()) node_.bootstrap({{.id = node_.id()}});
    if (const Error error = work()) return error;
    if (const Error error = node_.campaign()) return error;
    return work();
  }

  /// Proposes `data`. On success, the entry has been written, committed and applied.
  Error add(base::Bytes data) {
    if (const Error error = node_.propose(std::move(data))) return error;
    return work();
  }

 private:
  Error work() {
    return carryOut(node_, member_, [](const raftpb::Message&) {});
  }

  Member member_;
  raft::RawNode node_;
};

}  // namespace server
