// Tested by lease/lessor_test.cpp.
#include "lease/lessor.hpp"

#include <algorithm>
#include <variant>

#include "base/check.hpp"

namespace lease {
namespace {

constexpr Millis kSecond = 1000;
constexpr std::size_t kInOneEntry = 1000;  // maximum checkpoints per log entry

// Clamps the TTL, because a database file from another program may contain any value.
Millis millisOf(std::int64_t seconds) {
  return kSecond * std::clamp<std::int64_t>(seconds, 0, 9'000'000'000);
}

}  // namespace

void Lessor::forgetAll() {
#if STAGE >= JOIN_ETCD
  const Policy policy = policy_;
  demote();
  policy_ = policy;
#else
  demote();
#endif
}

void Lessor::promote(const Leases& leases, raftpb::Term term, Millis from) {
  forgetAll();
  term_ = term;
  checkpointed_ = from;
  for (const auto& [id, lease] : leases) {
#if STAGE >= JOIN_ETCD
    endAt(id,
          from + millisOf(lease.remainingTtl > 0 ? lease.remainingTtl : ttlOf(lease)));
#else
    endAt(id, from + millisOf(lease.remainingTtl > 0 ? lease.remainingTtl : lease.ttl));
#endif
  }
}

void Lessor::note(const pb::Request& request) {
  if (term_ == 0) return;
  if (const auto* r = std::get_if<pb::LeaseGrantRequest>(&request)) noted_.insert(r->id);
  if (const auto* r = std::get_if<pb::LeaseRevokeRequest>(&request)) forget(r->id);
}

// An expired lease stays in the queue until its revocation is applied. If the proposal is
// lost, the next round therefore revokes the lease again.
std::vector<pb::Request> Lessor::decide(const Leases& leases, const Round& round) {
  RAFT_CHECK(term_ != 0, "only the leader counts");
  follow(leases, round.now);
  Checkpoints checkpoints;
  for (const Id id : round.keepAlives) renew(leases, id, round.now, checkpoints);
  checkpoint(leases, round.now, checkpoints);

  std::vector<pb::Request> requests;
  for (const auto& [expiry, id] : queue_) {
    if (expiry >= round.began || requests.size() == kMostRevoked) break;
    requests.emplace_back(pb::LeaseRevokeRequest{id});
  }
  for (std::size_t i = 0; i < checkpoints.size(); ++i) {
    if (i % kInOneEntry == 0) requests.emplace_back(pb::LeaseCheckpointRequest());
    auto& entry = *std::get_if<pb::LeaseCheckpointRequest>(&requests.back());
    entry.checkpoints.push_back(checkpoints[i]);
  }
  return requests;
}

void Lessor::follow(const Leases& leases, Millis now) {
  for (const Id id : std::exchange(noted_, {})) {
    const auto lease = leases.find(id);
#if STAGE >= JOIN_ETCD
    if (lease != leases.end()) endAt(id, now + millisOf(ttlOf(lease->second)));
#else
    if (lease != leases.end()) endAt(id, now + millisOf(lease->second.ttl));
#endif
  }
}

// A renewal clears the lease's checkpoint, or the next leader would use the shorter TTL.
void Lessor::renew(const Leases& leases, Id id, Millis now, Checkpoints& checkpoints) {
  const auto lease = leases.find(id);
  if (lease == leases.end()) return;
#if STAGE >= JOIN_ETCD
  endAt(id, now + millisOf(ttlOf(lease->second)));
#else
  endAt(id, now + millisOf(lease->second.ttl));
#endif
  if (lease->second.remainingTtl > 0) checkpoints.push_back({id, 0});
}

// Skips leases that were renewed within the last interval, because their next keep-alive
// would clear the checkpoint. Seconds are rounded up: a lease may expire late, not early.
void Lessor::checkpoint(const Leases& leases, Millis now, Checkpoints& checkpoints) {
#if STAGE >= JOIN_ETCD
  if (!policy_.writesCheckpoints) return clearCheckpoints(leases, checkpoints);
  mayHaveCheckpoints_ = true;
#endif
  if (now < checkpointed_ + kCheckpointInterval) return;
  checkpointed_ = now;
  for (const auto& [id, expiry] : expiries_) {
    const auto lease = leases.find(id);
    const Millis left = expiry - now;
    if (lease == leases.end() || left <= 0) continue;
    if (left > millisOf(lease->second.ttl) - kCheckpointInterval) continue;
    checkpoints.push_back({id, (left + kSecond - 1) / kSecond});
  }
}

pb::LeaseTimeToLiveResponse Lessor::timeToLive(const Leases& leases,
                                               const pb::LeaseTimeToLiveRequest& r,
                                               Millis now) const {
  const auto found = leases.find(r.id);
  if (found == leases.end()) return {.id = r.id, .ttl = -1};
  const apply::Lease& lease = found->second;
  const auto expiry = expiries_.find(r.id);
  const Millis left =
      expiry == expiries_.end() ? millisOf(lease.ttl) : expiry->second - now;
  pb::LeaseTimeToLiveResponse response{.id = r.id,
                                       .ttl = std::max<Millis>(left - 1, 0) / kSecond,
                                       .grantedTtl = lease.ttl};
#if STAGE >= JOIN_ETCD
  response.grantedTtl = ttlOf(lease);
#endif
  if (r.keys) response.keys.assign(lease.keys.begin(), lease.keys.end());
  return response;
}

void Lessor::endAt(Id id, Millis expiry) {
  forget(id);
  expiries_[id] = expiry;
  queue_.emplace(expiry, id);
}

void Lessor::forget(Id id) {
  if (const auto known = expiries_.extract(id)) queue_.erase({known.mapped(), id});
}

}  // namespace lease
