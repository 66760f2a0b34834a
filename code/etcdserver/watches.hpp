// The service Watch: one thread between all streams and the watchable store.
//
// It takes from an outbox when the client has room, and listens to a client only then. So
// whoever doesn't read costs an outbox and what is on its way, however much is written.
//
// etcd: server/etcdserver/api/v3rpc/watch.go. Tested by etcdserver/watches_test.cpp.
#pragma once

#include "etcdserver/streams.hpp"

namespace etcdserver {

/// Any thread may call it.
class Watches {
 public:
  explicit Watches(Service service)
      : service_(service), streams_(service), thread_([this] { run(); }) {}
  ~Watches() { thread_.join(); }  ///< the member has to have stopped

  void add(grpc::CallPtr call) { streams_.add(std::move(call)); }  ///< it does not wait

 private:
  void run();
  void serve(Streams::Id id);

  const Service service_;
  Streams streams_;
  csp::Thread thread_;
};

/// A range in pieces, all of one revision. It waits for its client.
void answerRangeStream(const Service& service, grpc::Call& call);

}  // namespace etcdserver
