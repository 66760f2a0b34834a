// The Lease service. Grants and revocations are writes: see etcdserver/services/keys.hpp.
//
// The keep-alives of all streams go to the leader in batches, so that one round of
// heartbeats confirms a whole batch.
//
// etcd: server/etcdserver/api/v3rpc/lease.go. Tested by
// etcdserver/services/leases_test.cpp.
#pragma once

#include <set>
#include <vector>

#include "etcdserver/peers/primary.hpp"
#include "etcdserver/rpc/streams.hpp"

namespace etcdserver {

/// Completes a grant before it is proposed: assigns an ID if the client chose none, and
/// raises the TTL so that the lease outlasts an election. Ignores other requests.
void complete(pb::Request& request, std::uint64_t id, const raftdaemon::Flags& flags);

/// Answers LeaseTimeToLive with the leader's result.
void answerTimeToLive(const Service& service, grpc::Call& call);

/// Answers LeaseLeases from this member's state.
void answerLeases(const Service& service, grpc::Call& call);

/// Serves all LeaseKeepAlive streams of a member. Any thread may call it.
///
/// One thread serves the streams, and a second thread waits for the leader's response to
/// one batch at a time. The first thread can therefore end streams while the leader is
/// unreachable. Neither belongs to a pool, where other requests could delay renewals.
class KeepAlives {
 public:
  explicit KeepAlives(Service service);
  ~KeepAlives();  ///< The member must have stopped before the destructor runs.

  /// Takes over a stream. It does not block.
  void add(grpc::CallPtr call) { streams_.add(std::move(call)); }

 private:
  void run();
  void startBatch(const std::set<Streams::Id>& ready);
  void receive(Streams::Id id, Questions& batch);
  void respond(const Result<Answers>& answers);
  void forwardBatches();

  const Service service_;
  Streams streams_;
  // The stream of each keep-alive in the batch in flight. Only thread_ uses it.
  std::vector<Streams::Id> senders_;
  const csp::Channel<Questions> batches_ = csp::Channel<Questions>::make(1, "batches");
  const csp::Channel<Result<Answers>> results_ =
      csp::Channel<Result<Answers>>::make(1, "results");
  const csp::Channel<csp::Unit> hasResult_ = csp::Channel<csp::Unit>::make(1, "result");
  csp::Thread thread_;
  csp::Thread forwarder_;
};

}  // namespace etcdserver
