// Queues the HashKV calls, and computes their hashes. Tested by
// etcdserver/services/maintenance_test.cpp.
#include "etcdserver/services/hashes.hpp"

#include <optional>

#include "base/check.hpp"
#if STAGE >= JOIN_ETCD
#include "base/crc32c.hpp"
#endif
#include "csp/select.hpp"

namespace etcdserver {
namespace {

constexpr std::size_t kRemembered = 10;

Result<pb::HashKVResponse> hashOfView(const mvcc::Store& kv, std::int64_t revision) {
  const Result<std::uint32_t> hash = kv.hashByRev(revision);
  if (!hash) return hash.error();
  return pb::HashKVResponse{.header = {.revision = kv.currentRev()},
                            .hash = *hash,
                            .compactRevision = kv.compactRev(),
                            .hashRevision = revision > 0 ? revision : kv.currentRev()};
}

#if STAGE >= JOIN_ETCD
// etcd's compaction keeps the tombstones of its own revision. Unlike HashKV, it therefore
// omits the records from before the previous compaction even if no key is left.
std::uint32_t hashWithoutKeys(const mvcc::Store& kv, std::int64_t revision) {
  std::uint32_t hash = base::crc32c(0, "key");
  for (const auto& [at, record] : kv.bucket()) {
    if (at.revision.main <= kv.compactRev() || at.revision.main > revision) continue;
    hash = base::crc32c(base::crc32c(hash, at.encode()), record.encode());
  }
  return hash;
}

#endif
}  // namespace

Hashes::Hashes(Service service)
    : service_(service),
      calls_(csp::Channel<grpc::CallPtr>::make(kRoom, "hashes")),
      thread_([this] { run(); }) {}

Hashes::~Hashes() {
  calls_.close();
  thread_.join();
}

void Hashes::run() {
  const auto& compactions = service_.backend.compactions;
  const auto compacted = [this](std::shared_ptr<const apply::Compacted> before) {
    remember(*before);
    return true;
  };
  const auto asked = [&](std::optional<grpc::CallPtr> call) {
    if (!call || (*call)->isOver()) return call.has_value();
    csp::select(csp::recv(compactions, compacted), csp::otherwise([] { return true; }));
    const auto request = pb::unmarshal<pb::HashKVRequest>((*call)->request().message);
    const auto hash = request ? hashOf(request->revision) : request.error();
    if (hash) {
      service_.answer(**call, *hash);
    } else {
      (*call)->end(statusOf(hash.error()));
    }
    return true;
  };
  while (csp::select(csp::recv(compactions, compacted), csp::recv(calls_, asked))) {
  }
}

void Hashes::remember(const apply::Compacted& before) {
  if (before.revision <= 0) return;
  const Result<pb::HashKVResponse> hash = hashOfView(before.store, before.revision);
  RAFT_CHECK(hash, "a revision that could be compacted could also be read");
  known_[before.revision] = *hash;
  if (known_.size() > kRemembered) known_.erase(known_.begin());
#if STAGE >= JOIN_ETCD
  if (!hasStableHash(before.store, before.revision)) {
    known_[before.revision].hash = hashWithoutKeys(before.store, before.revision);
    return;
  }
  const csp::MutexLock lock(lock_);
  stable_.insert(stable_.begin(), {before.revision, hash->compactRevision, hash->hash});
  if (stable_.size() > kRemembered) stable_.pop_back();
#endif
}
#if STAGE >= JOIN_ETCD

std::vector<Digest> Hashes::compactionHashes() const {
  const csp::MutexLock lock(lock_);
  return stable_;
}
#endif

Result<pb::HashKVResponse> Hashes::hashOf(std::int64_t revision) {
  if (const auto found = known_.find(revision); found != known_.end()) {
    found->second.header.revision = service_.revision();
    return found->second;
  }
  return hashOfView(service_.backend.view(), revision);
}

}  // namespace etcdserver
