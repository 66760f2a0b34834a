// LocalCalls: lets a route on the peer port call the member's own services.
//
// The peer port opens before the services exist and closes after them, so the services
// attach themselves while they run.
//
// Tested by etcdserver/peers/peer_routes_test.cpp.
#pragma once

#include <memory>
#include <string>

#include "csp/thread_safety.hpp"
#include "grpc/call.hpp"

namespace etcdserver {

/// Makes blocking calls to the services of this member. Any thread may call it.
class LocalCalls {
 public:
  /// The result of a call.
  struct Reply {
    grpc::Status status = {};
    std::string message = {};  ///< The response, if the status is OK.
  };

  /// While an Attachment exists, its handler receives the calls. It must not block.
  class Attachment {
   public:
    Attachment(std::shared_ptr<LocalCalls> calls, grpc::Handle handle);
    ~Attachment();
    Attachment(const Attachment&) = delete;

   private:
    const std::shared_ptr<LocalCalls> calls_;
  };

  /// Makes a call and waits until it ends. Its status is Unavailable if no handler is
  /// attached, or if too many of these calls are waiting.
  Reply call(const char* method, std::string message, grpc::Credentials credentials);

 private:
  csp::AnnotatedMutex lock_;
  grpc::Handle handle_ RAFT_GUARDED_BY(lock_);
  int waiting_ RAFT_GUARDED_BY(lock_) = 0;
};

}  // namespace etcdserver
