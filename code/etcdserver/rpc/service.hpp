// The parts that all services share: their member, and the functions that send responses.
//
// Tested by etcdserver/v3_server_test.cpp.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "backend/backend.hpp"
#include "csp/context.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/rpc/local_calls.hpp"
#endif
#include "etcdserver/rpc/rpctypes.hpp"
#if STAGE >= AUTH
#include "etcdserver/tokens/tokens.hpp"
#endif
#include "etcdserverpb/codec.hpp"
#include "grpc/account.hpp"
#include "grpc/call.hpp"
#include "raftdaemon/flags.hpp"
#include "raftnet/batcher.hpp"
#include "raftnet/responses.hpp"
#include "server/server.hpp"

namespace etcdserver {

namespace pb = etcdserverpb;
using base::Error;
using base::Result;

/// A queue of this capacity can hold every call, so adding a call never blocks.
inline constexpr std::size_t kRoom = 2 * grpc::Limits().calls + raftnet::kMaxConnections;

/// The bytes that one lease counts against the quota. etcd uses the same estimate.
inline constexpr std::size_t kLeaseBytes = 64;

/// A call in a queue. Its request stays encoded, because the decoded form can be many
/// times larger.
struct Job {
  grpc::CallPtr call;
  /// Decodes the request. It is null for calls that Keys does not serve.
  Result<pb::Request> (*decode)(std::string_view bytes) = nullptr;
#if STAGE >= AUTH
  std::uint64_t authRevision = 0;  ///< The result of checkRead(), for a read.
#endif

  /// Returns the bytes that the job counts for in a batch.
  std::size_t size() const { return call->request().message.size() + 1; }
};

/// Returns whether the client of a write has left: see server::Server::hasLeft.
inline bool hasLeft(const grpc::Call& call, const server::Server& server) {
  return server.hasLeft(call, call.request().came);
}

/// A context that ends when the server's timeout for the call expires.
struct Deadline : raftnet::Deadline {
  explicit Deadline(const grpc::Call& first) : raftnet::Deadline(first.request().came) {}
};

#if STAGE >= LEASE
class Primary;

#endif
/// The parts of a member that its services use. The referenced objects outlive it.
struct Service {
  const raftdaemon::Flags& flags;
  server::Server& server;
  backend::Backend& backend;
#if STAGE >= LEASE
  Primary* primary = nullptr;  ///< Serves the requests that only the leader can answer.
#endif
  /// The threads for all calls. Copies of a Service share the pool; give it to a
  /// raftnet::Batcher to have a kind of call served.
  std::shared_ptr<raftnet::WorkerPool> workers = std::make_shared<raftnet::WorkerPool>();

  /// Becomes true when the member is about to stop, which ends the open streams.
  std::shared_ptr<csp::Atomic<bool>> isDraining = std::make_shared<csp::Atomic<bool>>();
#if STAGE >= AUTH

  /// Issues and verifies tokens. Copies of a Service share the object.
  std::shared_ptr<Tokens> tokens = newTokens(flags.auth);
#endif
#if STAGE >= JOIN_ETCD

  /// Connects the peer port to the services. Copies of a Service share the object.
  std::shared_ptr<LocalCalls> localCalls = std::make_shared<LocalCalls>();
#endif

  /// While this function returns true, clients' writes are rejected: see
  /// raftdaemon/deleted_data.hpp. Set it before the Service is copied.
  std::function<bool()> isDataDeleted = [] { return false; };

  /// Returns the limit on size() in bytes; 0 means no limit.
  std::int64_t quota() const {
    return flags.quotaBytes == 0 ? std::int64_t{2} << 30U
                                 : std::max<std::int64_t>(flags.quotaBytes, 0);
  }

  /// Returns the bytes that count against the quota: all revisions and all leases.
  std::int64_t size() const {
    const auto bytes =
        backend.readKeys([](const mvcc::Store& kv) { return kv.bucket().bytes(); });
    return static_cast<std::int64_t>(bytes + kLeaseBytes * backend.summary().leaseCount);
  }

  /// Returns the current revision of the store.
  std::int64_t revision() const {
    return backend.readKeys([](const mvcc::Store& kv) { return kv.currentRev(); });
  }

  /// Sets the cluster ID, member ID and term in the header, and ends `call` with
  /// `response`.
  template <class Response>
  void answer(grpc::Call& call, Response response) const {
    response.header.clusterId = server.peer().clusterId;
    response.header.memberId = server.peer().id;
    response.header.raftTerm = server.term();
    call.answer(pb::marshal(response));
  }
#if STAGE >= LEASE

  /// Returns a complete header for a streamed message at `atRevision`.
  pb::ResponseHeader header(std::int64_t atRevision) const {
    return {server.peer().clusterId, server.peer().id, atRevision, server.term()};
  }

  /// Returns the member's election timeout.
  std::chrono::milliseconds electionTimeout() const {
    return std::chrono::milliseconds(flags.electionTimeout);
  }
#endif
};

}  // namespace etcdserver
