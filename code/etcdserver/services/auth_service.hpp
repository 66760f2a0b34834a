// AuthService: the 17 calls of the Auth service.
//
//   Authenticate      linearizable read ──> bcrypt ──> entry ──> token
//   a new password    bcrypt ──> entry with the hash
//   AuthStatus        linearizable read
//   all other calls   entry, which the state machine checks and answers
//
// Logins and new passwords have separate queues, so a flood of logins cannot keep an
// operator from changing a password.
//
// etcd: server/etcdserver/v3_server.go. Tested by
// etcdserver/services/auth_service_test.cpp.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "auth/hooks.hpp"
#include "csp/repeating_timer.hpp"
#include "etcdserver/rpc/service.hpp"
#include "etcdserverpb/raft_internal.hpp"
#include "server/driver/request_ids.hpp"

namespace etcdserver {

/// Further calls are rejected while this many wait in one queue of the Auth service.
inline constexpr std::size_t kMaxWaitingAuthCalls = 1024;

/// Returns the hooks that a backend needs to apply any log, with bcrypt at `cost`.
auth::Hooks passwordHooks(unsigned cost);

/// Serves the Auth service. Any thread may call it.
class AuthService {
 public:
  /// From now on, the member remembers the simple token of each new login.
  explicit AuthService(const Service& service);

  /// Returns a handler for each method. The handlers do not block.
  std::map<std::string, grpc::Handle> methods();

 private:
  using Answer = void (AuthService::*)(grpc::Call&);
  struct Waiting {
    static std::size_t size() { return 1; }

    grpc::CallPtr call;
    Answer answer;
  };
  struct Queue {
    Queue(AuthService& owner, const raftnet::BatchOptions& options);

    csp::Atomic<std::size_t> length = 0;
    raftnet::Batcher<Waiting> calls;
  };

  static grpc::Handle handlerFor(Queue& queue, Answer answer);
  void freeDepartedCalls();
  void status(grpc::Call& call);
  void authenticate(grpc::Call& call);
  void addUser(grpc::Call& call);
  void changePassword(grpc::Call& call);
  template <class Request>
  void forward(grpc::Call& call);
  template <class Request>
  void hashAndSubmit(grpc::Call& call, Request request);

  Result<apply::Outcome> logIn(grpc::Call& call, const pb::AuthenticateRequest& request);
  void submit(grpc::Call& call, pb::AuthRequest request);
  Result<apply::Outcome> propose(grpc::Call& call, pb::RequestHeader header,
                                 pb::AuthRequest request);

  const Service service_;
  // The flipped bit keeps these IDs apart from those of Keys and Primary.
  server::RequestIds ids_{service_.server.peer().id ^ 0x2000U};
  Queue entries_{*this, {raftnet::WorkClass::Consensus, 4}};
  Queue statuses_{*this, {raftnet::WorkClass::Consensus, 1}};
  Queue logins_{*this, {raftnet::WorkClass::Slow, 4}};
  Queue newPasswords_{*this, {raftnet::WorkClass::Slow, 2}};
  csp::RepeatingTimer sweep_;
};

}  // namespace etcdserver
