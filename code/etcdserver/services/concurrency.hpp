// The Lock and Election services: a queue of clients, made of keys, leases and watchers.
//
//   lock/7   created at 12    holds the lock
//   lock/3   created at 15    watches lock/7
//   lock/9   created at 16    watches lock/3
//
// Each client puts a key with its lease and waits until all older keys are deleted. It
// watches only its predecessor, so one deletion wakes one client. An election uses the
// same queue, and the value of the first key is the leader's proclamation.
//
// etcd: client/v3/concurrency, which its server calls. Tested by
// etcdserver/services/concurrency_test.cpp.
#pragma once

#include <memory>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Serves the Lock and Election services without a thread of its own. Any thread may call
/// it, and no call blocks.
class Concurrency {
 public:
  /// `handle` receives the KV, Lease and Watch calls that implement both services. It is
  /// not called after the destructor has returned.
  Concurrency(Service service, grpc::Handle handle);
  ~Concurrency();

  /// Starts to serve a call of either service.
  void take(grpc::CallPtr call);

  /// Returns whether a call is in progress, or the key of a waiter is being deleted.
  bool isBusy() const { return member_.use_count() > 1; }

  /// The state that calls in flight share. They may outlive the Concurrency object.
  struct Member;

 private:
  const std::shared_ptr<Member> member_;
};

}  // namespace etcdserver
