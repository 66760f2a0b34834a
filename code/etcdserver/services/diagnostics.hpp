// Two of etcd's tools for debugging a member: the Hash call and /debug/vars.
//
// etcd: Hash in server/storage/backend/backend.go, and
// server/etcdserver/api/etcdhttp/debug.go. Tested by etcdserver/gateway/gateway_test.cpp.
#pragma once

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Answers Hash with the CRC-32C of the whole database, including leases and alarms.
/// Members that have applied the same requests return the same hash. It may block.
void answerHash(const Service& service, grpc::Call& call);

/// Returns the response to GET /debug/vars: the command line, the limit on open files and
/// the Raft status. It may block.
raftnet::HttpResponse debugVars(const Service& service);

}  // namespace etcdserver
