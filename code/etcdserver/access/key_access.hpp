// The permissions that watches and leases need on their keys. None of these requests
// goes through the log, so the member that receives them checks them.
//
// etcd: isWatchPermitted in server/etcdserver/api/v3rpc/watch.go, and checkLeaseRenew in
// server/etcdserver/v3_server.go. Tested by etcdserver/access/access_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "etcdserver/rpc/service.hpp"
#include "etcdserverpb/watch.hpp"

namespace etcdserver {

/// Returns, for each request of a watch stream, the cancel reason that rejects it or an
/// empty text. A watcher is checked only when it is created.
std::vector<std::string> watchRejections(const Service& service,
                                         const grpc::Credentials& credentials,
                                         const std::vector<pb::WatchRequest>& requests);

/// Returns an error unless the user may write every key of the lease.
Error checkKeepAlive(const Service& service, const grpc::Credentials& credentials,
                     std::int64_t leaseId);

/// Returns an error unless the user may read each of `keys`.
Error checkKeys(const Service& service, const grpc::Credentials& credentials,
                const std::vector<std::string>& keys);

/// Returns an error unless the user may read the keys of all leases.
Error checkAllLeases(const Service& service, const grpc::Credentials& credentials);

}  // namespace etcdserver
