// From an Error to what a client is told: etcd's code, and etcd's words.
//
// The code says whether a write may have been done. Unavailable and DeadlineExceeded mean
// that nobody knows; every other one, that it was not.
//
// etcd: togRPCError in server/etcdserver/api/v3rpc/util.go. Tested by
// etcdserver/rpctypes_test.cpp.
#pragma once

#include "base/error.hpp"
#include "grpc/status.hpp"

namespace etcdserver {

/// What is said for this.
grpc::Status statusOf(base::Error why);

}  // namespace etcdserver
