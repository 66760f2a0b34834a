// Reads: pending linearizable reads, which must see every acknowledged write.
//
// The local state may be stale, and a leader may have been replaced without knowing it. A
// read therefore gets a read index from Raft (ReadIndex) and waits until that index is
// applied. One request serves all reads that were waiting when it was sent. A later read
// waits for the next request, because the earlier read index could be too old for it.
//
// This class only does the bookkeeping, on one thread. etcd: linearizableReadLoop in
// server/etcdserver/read/read.go. Tested by server/driver/reads_test.cpp.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/bytes.hpp"
#include "raft/read_state.hpp"
#include "raft/util.hpp"
#include "server/driver/request_ids.hpp"

namespace server {

/// Tracks the reads that wait for a read index, or for that index to be applied.
class Reads {
 public:
  explicit Reads(raft::NodeId member) : names_(member) {}
  Reads(raft::NodeId member, std::chrono::milliseconds now) : names_(member, now) {}

  using Reader = std::function<void()>;  ///< Called when the read may proceed.

  /// Queues a read for the next ReadIndex request.
  void add(Reader reader) { next_.push_back(std::move(reader)); }

  /// Returns the context of a new ReadIndex request for the queued reads. Returns nothing
  /// if no read is queued or a request is in flight.
  std::optional<base::Bytes> ask();

  /// Returns a new context with which to retry the request in flight (etcd#20418), or
  /// else the result of ask(). Reads are dropped after kMostQuestions attempts.
  std::optional<base::Bytes> askAgain();

  /// The maximum number of attempts for one read: seven seconds, as in etcd.
  static constexpr std::size_t kMostQuestions = 14;

  /// Handles Raft's response to a ReadIndex request. Stale responses are ignored.
  void confirm(const raft::ReadState& answer);

  /// Calls and removes the readers whose read index is at most `applied`.
  void apply(raft::Index applied);

 private:
  RequestIds names_;
  std::vector<base::Bytes> asked_;  // the contexts of the last request's attempts
  std::vector<Reader> next_;        // added after that request was sent
  std::vector<Reader> waiting_;     // for its response; empty if none is in flight
  std::multimap<raft::Index, Reader> confirmed_;
};

}  // namespace server
