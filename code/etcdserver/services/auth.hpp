// The calls of the Auth service that work without users: authentication is always off.
//
// etcd: server/etcdserver/api/v3rpc/auth.go. Tested by
// etcdserver/gateway/gateway_test.cpp.
#pragma once

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Rejects Authenticate with the error after which etcd's client continues without a
/// token. Like etcd, it first waits for a ReadIndex round.
void answerAuthenticate(const Service& service, grpc::Call& call);

/// Answers AuthStatus, after a ReadIndex round.
void answerAuthStatus(const Service& service, grpc::Call& call);

}  // namespace etcdserver
