// KeyReads: the queues of the KV service for ranges and read-only transactions.
//
//   serializable ── local_ ──────────────────────────────┬─> small reads
//   linearizable ── readers_ ── one ReadIndex request ───┘      └─> large_
//
// A read that visits many keys leaves its batch for large_, so that it does not delay the
// other reads. A read whose response gets no memory moves on to waitingMedium_ or
// waitingLarge_. All queues share the member's worker pool.
//
// etcd: Range in server/etcdserver/v3_server.go. Tested by etcdserver/v3_server_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Serves the requests of the KV service that need no log entry. Any thread may call it.
class KeyReads {
 public:
  /// Decodes and validates the request of a job.
  using Parse = std::function<Result<pb::Request>(const Job& job)>;
  /// Encodes an outcome and ends its call.
  using Respond = std::function<void(server::RequestType type, grpc::Call& call,
                                     apply::Outcome outcome)>;

  KeyReads(const Service& service, Parse parse, Respond respond);

  /// Returns the queue for reads that this member serves from its current state.
  raftnet::Batcher<Job>& serializable() { return local_; }

  /// Returns the queue for reads that must first wait for a read index.
  raftnet::Batcher<Job>& linearizable() { return readers_; }

 private:
  Result<pb::Request> requestOf(const Job& job) const { return parse_(job); }
  void respond(server::RequestType type, grpc::Call& call, apply::Outcome outcome) const {
    respond_(type, call, std::move(outcome));
  }
  void finishRead(grpc::Call& call, apply::Outcome outcome);
  void readAll(std::vector<Job>& jobs);
  void finishOrWaitForMemory(Job& job, apply::Outcome outcome,
                             const std::shared_ptr<backend::Reservation>& budget);
  void readLarge(Job& job);
  void readWhenMediumMemoryIsFree(Job& job);
  void readWhenMemoryIsFree(Job& job);
  void confirmAndRead(const csp::Context& ctx, std::vector<Job> jobs);

  const Service service_;
  const Parse parse_;
  const Respond respond_;
  // Workers add only to queues that are declared earlier, and so are drained later.
  raftnet::Batcher<Job> waitingLarge_;
  raftnet::Batcher<Job> waitingMedium_;
  raftnet::Batcher<Job> large_;
  raftnet::Batcher<Job> local_;
  raftnet::Batcher<Job> readers_;
};

}  // namespace etcdserver
