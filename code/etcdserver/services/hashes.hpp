// Hashes: answers HashKV, on a thread of its own.
//
// A hash visits every record, so it runs on a view of the store and holds no lock.
//
// Since 3.5, etcd hashes the store as it was just before each compaction, and returns
// that hash for the compaction's revision until the member restarts. The thread does the
// same, because a hash of the compacted store would differ from etcd's.
//
// etcd: hashStorage in server/storage/mvcc/hash.go. Tested by
// etcdserver/services/maintenance_test.cpp.
#pragma once

#include <map>
#include <vector>

#if STAGE >= JOIN_ETCD
#include "csp/thread_safety.hpp"
#include "etcdserver/peers/digests.hpp"
#endif
#include "etcdserver/rpc/service.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver {

/// Serves HashKV calls on its own thread. Any thread may call it.
class Hashes {
 public:
  explicit Hashes(Service service);
  ~Hashes();
  Hashes(const Hashes&) = delete;

  /// Queues a call whose message is a HashKVRequest.
  void ask(grpc::CallPtr call) { calls_.send(std::move(call)); }
#if STAGE >= JOIN_ETCD

  /// Returns the remembered hashes that every etcd computes alike, the newest first.
  std::vector<Digest> compactionHashes() const;
#endif

 private:
  void run();
  void remember(const apply::Compacted& before);
  Result<pb::HashKVResponse> hashOf(std::int64_t revision);

  const Service service_;
  const csp::Channel<grpc::CallPtr> calls_;
  std::map<std::int64_t, pb::HashKVResponse> known_;  // by the compaction's revision
#if STAGE >= JOIN_ETCD
  mutable csp::AnnotatedMutex lock_;
  std::vector<Digest> stable_ RAFT_GUARDED_BY(lock_);
#endif
  csp::Thread thread_;
};

}  // namespace etcdserver
