// V3Server: dispatches the calls of etcd's API, whether they arrived as gRPC or as JSON.
//
#if STAGE >= AUTH
// A method that is not in the table is rejected, so a request that members could not
// apply is never proposed. Every call must pass its rule in etcdserver/access/access.hpp.
#else
// A method that is not in the table is rejected. A request that members could not apply,
// such as a change of users or permissions, is therefore never proposed.
#endif
//
// etcd: server/etcdserver/api/v3rpc/grpc.go. Tested by etcdserver/v3_server_test.cpp.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "csp/repeating_timer.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/mixed_cluster.hpp"
#endif
#if STAGE >= AUTH
#include "etcdserver/services/auth_service.hpp"
#endif
#if STAGE >= WATCH
#include "etcdserver/services/auto_compactor.hpp"
#include "etcdserver/services/concurrency.hpp"
#endif
#if STAGE >= LEASE
#include "etcdserver/services/grpc_health.hpp"
#endif
#include "etcdserver/rpc/methods.hpp"
#include "etcdserver/services/hashes.hpp"
#include "etcdserver/services/keys.hpp"
#if STAGE >= LEASE
#include "etcdserver/services/leases.hpp"
#endif
#if STAGE >= AUTH
#include "etcdserver/access/token_queue.hpp"
#endif
#if STAGE >= WATCH
#include "etcdserver/services/watches.hpp"
#endif

namespace etcdserver {

/// Dispatches each call to the service for its method. Any thread may call it.
class V3Server {
 public:
  explicit V3Server(Service service);

  void take(grpc::CallPtr call);  ///< Dispatches or rejects `call` without blocking.
#if STAGE >= AUTH

  /// Like take(), for a call whose token this member may not know yet: see TokenQueue.
  void takeFromClient(grpc::CallPtr call);
#endif
#if STAGE >= JOIN_ETCD

  /// Like takeFromClient(), for a call of Service::localCalls.
  void takeFromPeer(grpc::CallPtr call);

  const Hashes& hashes() const { return hashes_; }  ///< Returns the service for HashKV.
#endif

  /// Returns whether the member is still making calls to itself on behalf of a client.
#if STAGE >= WATCH
  bool hasInnerCalls() const { return concurrency_.isBusy(); }
#else
  bool hasInnerCalls() const { return false; }
#endif

 private:
  using Answer = void (*)(const Service&, grpc::Call&);
  grpc::Handle queueFor(Answer answer, const raftnet::BatchOptions& options);
  std::optional<grpc::Status> rejectionOf(const grpc::Request& request) const;

  const Service service_;
  Keys keys_;
  Hashes hashes_;
#if STAGE >= AUTH
  AuthService auth_{service_};
#endif
#if STAGE >= LEASE
  KeepAlives keepAlives_{service_};
  HealthWatches healthWatches_{service_};
#endif
#if STAGE >= WATCH
  Watches watches_{service_};
  AutoCompactor autoCompactor_{
      service_, [this](auto call) {
        keys_.write({std::move(call), decode<pb::CompactionRequest>});
      }};
#endif
  std::map<std::string, grpc::Handle> methods_;
  std::vector<std::shared_ptr<raftnet::Batcher<Job>>> queues_;  // those of queueFor()
  std::optional<csp::RepeatingTimer> sweep_;  // frees the calls of departed clients
#if STAGE >= WATCH
  // concurrency_ calls the other services, so it must be destroyed before them.
  Concurrency concurrency_{service_, [this](auto call) { take(std::move(call)); }};
  const grpc::Handle inLine_ = [this](auto call) { concurrency_.take(std::move(call)); };
#endif
#if STAGE >= AUTH
  TokenQueue tokenQueue_{service_};  // calls all of the above, so it is destroyed first
#endif
#if STAGE >= JOIN_ETCD
  EtcdMonitor etcdMonitor_{service_, [this](auto call) {
                             keys_.write({std::move(call), decode<pb::AlarmRequest>});
                           }};
#endif
};

}  // namespace etcdserver
