// Keys: the KV service, and alarms, which go through the log as writes do.
//
//   call ──┬─ reads_ (see key_reads.hpp)
//          └─ writers_ ── one proposal with all entries ──> wait for the last entry
//
// Each write has an entry of its own, as in etcd, so that etcd can read our log. The
// writes that have queued up are proposed as one batch. A write that must wait for a
// compaction moves on to overQuota_. All queues share the member's worker pool.
#if STAGE >= PERFORMANCE
//
// Small writes normally take pipeline_ instead of writers_, and need no worker.
#endif
//
// etcd: server/etcdserver/v3_server.go. Tested by etcdserver/v3_server_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "csp/repeating_timer.hpp"
#include "etcdserver/rpc/service.hpp"
#include "etcdserver/services/compactor.hpp"
#include "etcdserver/services/key_reads.hpp"
#if STAGE >= PERFORMANCE
#include "etcdserver/services/write_pipeline.hpp"
#endif
#include "etcdserver/services/write_responses.hpp"
#include "server/driver/request_ids.hpp"

namespace etcdserver {

/// Decodes a client's request for a Job. The request must be one level shallower than
/// the codec allows, because its log entry wraps it in one more message.
template <class Kind>
Result<pb::Request> decode(std::string_view bytes) {
  constexpr pb::Rules kRules{.mostMessages = 65'536, .maxDepth = pb::kDeepest - 1};
  auto request = pb::unmarshal<Kind>(bytes, kRules);
  if (request.error() == base::Errc::NestedTooDeep) return Error(pb::Errc::TooManyOps);
  if (!request) return request.error();
  return pb::Request(*std::move(request));
}

/// Serves the KV service and alarms. Any thread may call it.
class Keys {
 public:
  explicit Keys(Service service);

  void ask(Job job);    ///< Accepts a request that may be a read.
  void write(Job job);  ///< Accepts a request that needs a log entry.

 private:
  struct Proposed;

  // Says what a write does if it exceeds the quota while a compaction is freeing space.
  enum class AtQuota { LeaveBatch, Wait };

  Result<pb::Request> requestOf(const Job& job) const;
  void finish(grpc::Call& call, apply::Outcome outcome);
  void respond(server::RequestType type, grpc::Call& call, apply::Outcome outcome);
  bool isCompacting() const;
  Error checkQuota(AtQuota atQuota, const csp::Context& ctx, std::int64_t& stored,
                   std::int64_t added);
  std::vector<Proposed> admit(AtQuota atQuota, const csp::Context& ctx,
                              std::vector<Job> jobs, raftpb::Entries& entries);
  void raiseNoSpace(const csp::Context& ctx);
  void finishWrite(Proposed& write, apply::Outcome outcome);
  void finishAll(std::vector<Proposed>& all, Error error);
  bool isWanted(const std::vector<Proposed>& all) const;
  void dropDeparted(std::vector<Proposed>& all, raftpb::Entries& entries);
  Error offerAndWait(const csp::Context& ctx, std::vector<Proposed>& all,
                     raftpb::Entries entries);
  void writeAll(AtQuota atQuota, const csp::Context& ctx, std::vector<Job> jobs);
#if STAGE >= PERFORMANCE
  bool admissionMayWait() const;
  WritePipeline::Batch prepare(const csp::Context& ctx, std::vector<Job> jobs);
#endif

  const Service service_;
  server::RequestIds ids_;
  Compactor compactor_;
  WriteResponses writeResponses_;    // overQuota_ and writers_ add to it
  raftnet::Batcher<Job> overQuota_;  // writers_ adds to it
  KeyReads reads_;
  raftnet::Batcher<Job> writers_;
  csp::RepeatingTimer sweep_;  // frees the queued calls whose clients have left
#if STAGE >= PERFORMANCE
  WritePipeline pipeline_{service_.server, std::bind_front(&Keys::prepare, this)};
#endif
};

}  // namespace etcdserver
