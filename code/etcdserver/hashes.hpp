// Hashes: HashKV, on a thread of its own.
//
// A hash reads every record, which takes a second for a million. So it reads a copy, and
// the member goes on meanwhile.
//
// Since 3.5, etcd works out a hash whenever it compacts, of the store as it was before.
// Whoever asks for that revision gets this one, as long as the member runs; and so it is
// here, or we would seem to differ.
//
// etcd: hashStorage in server/storage/mvcc/hash.go. Tested by
// etcdserver/maintenance_test.cpp.
#pragma once

#include <map>

#include "etcdserver/service.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver {

/// Any thread may call it.
class Hashes {
 public:
  explicit Hashes(Service service);
  ~Hashes();
  Hashes(const Hashes&) = delete;

  void ask(grpc::CallPtr call) { calls_.send(std::move(call)); }  ///< a HashKVRequest

 private:
  void run();
  void remember(const apply::Compacted& before);
  Result<pb::HashKVResponse> hashOf(std::int64_t revision);

  const Service service_;
  const csp::Channel<grpc::CallPtr> calls_;
  std::map<std::int64_t, pb::HashKVResponse> known_;  // by the compaction's revision
  csp::Thread thread_;
};

}  // namespace etcdserver
