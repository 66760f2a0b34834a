// Recognizes the calls with which a client changes the store. Tested by
// etcdserver/v3_server_test.cpp.
#pragma once

#include "etcdserverpb/txn.hpp"
#include "grpc/call.hpp"

namespace etcdserver {

/// Returns whether `r` has a put or a deletion, in any branch and at any depth.
bool hasWrite(const etcdserverpb::TxnRequest& r);

/// Returns whether `request` comes from a client and may change the store. Logins, lease
/// renewals and membership changes do not count, and neither does a call that writes only
/// through inner calls.
bool isClientWrite(const grpc::Request& request);

}  // namespace etcdserver
