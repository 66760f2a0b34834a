// The services Lock and Election: a line of clients, made of keys, leases and watchers.
//
//   lock/7   created at 12    has the lock
//   lock/3   created at 15    watches lock/7
//   lock/9   created at 16    watches lock/3
//
// Each puts a key with its lease, and waits until all older ones have gone. It watches
// only the one before it, so one deletion wakes one client. An election is the same line,
// whose first has something to say.
//
// etcd: client/v3/concurrency, which its server calls. Tested by
// etcdserver/concurrency_test.cpp.
#pragma once

#include <memory>

#include "etcdserver/service.hpp"

namespace etcdserver {

/// Any thread may call it. It does not wait.
class Concurrency {
 public:
  /// `handle` gets the calls of which ours are made, until this goes.
  Concurrency(Service service, grpc::Handle handle);
  ~Concurrency();

  void take(grpc::CallPtr call);  ///< of either service

  struct Member;  ///< what calls under way need of us: they may be there for longer

 private:
  const std::shared_ptr<Member> member_;
};

}  // namespace etcdserver
