// Validates requests without reading the store. An invalid request is never proposed.
//
// etcd: server/etcdserver/api/v3rpc/key.go. Tested by etcdserver/rpc/checks_test.cpp.
#pragma once

#include <cstddef>

#include "etcdserverpb/error.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace etcdserver {

/// Returns the error for an invalid request. A transaction may have `maxTxnOps`
/// operations; the number that it uses is subtracted from the limit of its nested
/// transactions.
base::Error check(const etcdserverpb::Request& request, std::size_t maxTxnOps);

/// The path on which a request is served.
enum class Way {
  Serializable,  ///< Reads this member's state at once.
  Linearizable,  ///< Reads this member's state once that state is up to date.
  ByTheLog,      ///< Goes through the log, because the request may write.
};

/// Returns the path on which `request` must be served.
Way wayOf(const etcdserverpb::Request& request);

}  // namespace etcdserver
