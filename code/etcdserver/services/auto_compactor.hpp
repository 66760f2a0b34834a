// AutoCompactor: the thread that proposes the compactions that backend::AutoCompaction
// schedules.
//
// etcd: server/etcdserver/api/v3compactor. Tested by
// etcdserver/services/auto_compactor_test.cpp.
#pragma once

#include <cstdint>

#include "backend/auto_compaction.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Compacts the history as --auto-compaction-retention asks, until the member stops. It
/// has no thread if that flag is 0.
class AutoCompactor {
 public:
  /// `handle` receives each compaction, as it receives the calls of clients.
  AutoCompactor(Service service, grpc::Handle handle);
  ~AutoCompactor();  ///< The member must have stopped before the destructor runs.
  AutoCompactor(const AutoCompactor&) = delete;

 private:
  void run(backend::Retention retention) const;
  bool compact(std::int64_t revision) const;

  const Service service_;
  const grpc::Handle handle_;
  csp::Thread thread_;
};

}  // namespace etcdserver
