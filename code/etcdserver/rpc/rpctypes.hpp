// Maps an Error to the gRPC status code and text that etcd returns for it.
//
// The code says whether a write may have been applied. With Unavailable and
// DeadlineExceeded the outcome is unknown. Every other code that statusOf() returns means
// that the write was not applied.
//
// etcd: togRPCError in server/etcdserver/api/v3rpc/util.go. Tested by
// etcdserver/rpc/rpctypes_test.cpp.
#pragma once

#include "base/error.hpp"
#include "grpc/status.hpp"

namespace etcdserver {

/// Returns the gRPC status that a client receives for the error `why`.
grpc::Status statusOf(base::Error why);

}  // namespace etcdserver
