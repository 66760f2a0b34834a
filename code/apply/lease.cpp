// Tested by apply/apply_test.cpp.
#include "apply/lease.hpp"

#include "etcdserverpb/error.hpp"

namespace apply {

Result<pb::LeaseGrantResponse> grant(State& state, const pb::LeaseGrantRequest& r) {
  constexpr std::int64_t kMaxLeaseTtl = 9'000'000'000;
  if (r.id == 0) return Error(pb::Errc::LeaseNotFound);
  if (r.ttl > kMaxLeaseTtl) return Error(pb::Errc::LeaseTtlTooLarge);
  if (state.leases.contains(r.id)) return Error(pb::Errc::LeaseExists);
  state.leases[r.id].ttl = r.ttl;
  return pb::LeaseGrantResponse{
      .header = {.revision = state.kv.currentRev()}, .id = r.id, .ttl = r.ttl};
}

Result<pb::LeaseRevokeResponse> revoke(State& state, const pb::LeaseRevokeRequest& r) {
  const auto lease = state.leases.extract(r.id);
  if (!lease) return Error(pb::Errc::LeaseNotFound);
  state.kv.together([&] {
    for (const std::string& key : lease.mapped().keys) state.kv.deleteRange({.key = key});
  });
  return pb::LeaseRevokeResponse{.header = {.revision = state.kv.currentRev()}};
}

void checkpoint(State& state, const pb::LeaseCheckpointRequest& r) {
  for (const auto& [id, remainingTtl] : r.checkpoints) {
    const auto lease = state.leases.find(id);
    if (lease != state.leases.end()) lease->second.remainingTtl = remainingTtl;
  }
}

}  // namespace apply
