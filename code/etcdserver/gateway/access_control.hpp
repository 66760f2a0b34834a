// AccessControl: the checks that every HTTP request at a client URL must pass.
//
// --host-whitelist prevents DNS rebinding, in which a web page points its own host name
// at the member. The attack fails against TLS, so only plain HTTP is checked. --cors
// tells browsers which web pages may read the member's responses.
//
// etcd: accessController in server/embed/serve.go. Tested by
// etcdserver/gateway/access_control_test.cpp.
#pragma once

#include <map>

#include "csp/thread_safety.hpp"
#include "raftdaemon/flags.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// Applies --host-whitelist and --cors. Any thread may call it.
class AccessControl {
 public:
  /// `flags` must outlive this object.
  explicit AccessControl(const raftdaemon::Flags& flags) : flags_(flags) {}

  /// Records whether the client of a new socket uses TLS.
  void describe(int socket, bool hasTls);

  /// Adds the CORS headers to the response of `call`, and returns true if the call should
  /// be served. Otherwise it has answered the call, which was a preflight request, named
  /// an unknown host, or had its body discarded by the server.
  bool admit(raftnet::HttpCall& call) const;

 private:
  bool isAllowedHost(const raftnet::HttpCall& call) const;

  const raftdaemon::Flags& flags_;
  mutable csp::AnnotatedMutex lock_;
  // The kernel reuses the numbers of closed sockets, so the map stays small.
  std::map<int, bool> hasTls_ RAFT_GUARDED_BY(lock_);
};

}  // namespace etcdserver
