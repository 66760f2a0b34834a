// Authentication over HTTP: where a request carries its token, and the check for the
// routes outside the JSON gateway.
//
// As in etcd, only a token identifies the user of an HTTP request. A browser presents its
// certificate for any page that sends a request, but it never adds a token by itself.
//
// Tested by etcdserver/access/access_test.cpp.
#pragma once

#include "etcdserver/access/access.hpp"
#include "etcdserver/access/token_queue.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// Returns the credentials in the headers of `call`.
grpc::Credentials credentialsOf(const raftnet::HttpCall& call);

/// Returns `request` with the credentials of the HTTP call that carried it.
inline grpc::Request withCredentials(grpc::Request request,
                                     const raftnet::HttpCall& call) {
  request.credentials = credentialsOf(call);
  return request;
}

/// Applies the access rules to the routes outside the JSON gateway. Any thread may call
/// it.
class RouteGuard {
 public:
  /// `serve` receives the requests that are allowed, and must not block.
  RouteGuard(const Service& service, raftnet::HttpServer::Handle serve);

  /// Passes `call` on or rejects it, without blocking. A path without a rule gets 404.
  void take(raftnet::HttpCall call);

 private:
  void finish(raftnet::HttpCall call, AccessRule rule, Error error) const;

  const Service service_;
  const raftnet::HttpServer::Handle serve_;
  TokenQueue tokenQueue_{service_};
};

}  // namespace etcdserver
