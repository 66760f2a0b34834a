// What is wrong with a request, whatever the store holds. Such a one is never proposed.
//
// etcd: server/etcdserver/api/v3rpc/key.go. Tested by etcdserver/checks_test.cpp.
#pragma once

#include <cstddef>

#include "etcdserverpb/error.hpp"
#include "etcdserverpb/raft_internal.hpp"

namespace etcdserver {

/// A transaction may have `maxTxnOps` steps; what it takes of them, its inner ones lack.
base::Error check(const etcdserverpb::Request& request, std::size_t maxTxnOps);

/// How a request has to be answered.
enum class Way {
  Serializable,  ///< from what this member has
  Linearizable,  ///< the same, when that is up to date
  ByTheLog,      ///< it may change something
};

Way wayOf(const etcdserverpb::Request& request);  ///< of this one

}  // namespace etcdserver
