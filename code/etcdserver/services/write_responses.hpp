// WriteResponses: backpressure for writes whose responses contain records.
//
// A committed write cannot wait for memory, because every member must apply it. Its
// response therefore only refers to the store's values at first, and waits for memory
// before it is encoded.
//
// Invariants:
// - The responses of other calls can delay a write's response, but never make it fail.
// - While a response is waiting, a transaction that can return many records is proposed
//   only if its own response is not expected to wait. The responses that are not yet
//   encoded therefore take bounded memory too.
//
// etcd has no such limit. Tested by etcdserver/rpc/responses_test.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Returns whether the request is a transaction whose ranges can return many records.
/// Deletions do not count, because all deletions together return each record only once.
bool mayReturnManyRecords(const pb::Request& request);

/// Applies backpressure to writes whose responses contain records. Any thread may call
/// it.
class WriteResponses {
 public:
  /// Proposes the jobs, and passes each outcome to finish().
  using Write = std::function<void(const csp::Context& ctx, std::vector<Job> jobs)>;
  /// Encodes an outcome and ends its call.
  using Respond = std::function<void(grpc::Call& call, apply::Outcome outcome)>;

  WriteResponses(const Service& service, Write write, Respond respond);

  /// Queues a request for which mayReturnManyRecords() is true.
  void writeWithBackpressure(Job job);

  /// Responds at once, or on a slow worker if the response is large or has no memory yet.
  void finish(grpc::CallPtr call, apply::Outcome outcome);

 private:
  struct Applied {
    std::size_t size() const { return 1; }

    grpc::CallPtr call;
    apply::Outcome outcome;
  };

  bool wouldFitNow(const Job& job) const;
  void writeOrHold(std::vector<Job> jobs);
  void writeWhenNoneIsWaiting(std::vector<Job> jobs);
  void respondWithMemory(Applied applied);

  const Service service_;
  const Write write_;
  const Respond respond_;
  csp::Atomic<std::size_t> unencoded_ = 0;  // responses in the next two queues
  // Workers add only to queues that are declared earlier, and so are drained later.
  raftnet::Batcher<Applied> appliedLarge_;
  raftnet::Batcher<Applied> appliedMedium_;
  raftnet::Batcher<Job> held_;
  raftnet::Batcher<Job> unproposed_;
};

}  // namespace etcdserver
