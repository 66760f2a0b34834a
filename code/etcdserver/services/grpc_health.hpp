// gRPC's standard Health service, which load balancers and Kubernetes' probes call.
//
// As in etcd, the only service name is the empty one, which stands for the whole server,
// and a member reports SERVING for as long as its client port is open.
//
// etcd: server/etcdserver/api/v3rpc/health.go. Tested by
// etcdserver/services/grpc_health_test.cpp.
#pragma once

#include <mutex>

#include "etcdserver/rpc/streams.hpp"

namespace etcdserver {

/// Answers Check with SERVING, or with the error NotFound for an unknown service.
void answerHealthCheck(const Service& service, grpc::Call& call);

/// Answers List with the status of every service.
void answerHealthList(const Service& service, grpc::Call& call);

/// Serves the streams of the method Watch. Any thread may call it.
class HealthWatches {
 public:
  explicit HealthWatches(Service service) : streams_(service) {}
  ~HealthWatches();  ///< The member must have stopped before the destructor runs.

  /// Sends the status of the requested service, which never changes, and keeps the stream
  /// open until the client cancels it or the member stops. It does not block.
  void add(grpc::CallPtr call);

 private:
  Streams streams_;
  std::once_flag isStarted_;  // most members never need the thread
  csp::Thread thread_;
};

}  // namespace etcdserver
