// The lessor's rules for a cluster in which an etcd may lead: see Lessor::Policy. Tested
// by lease/beside_etcd_test.cpp.
#include <algorithm>

#include "lease/lessor.hpp"

namespace lease {

std::int64_t Lessor::ttlOf(const apply::Lease& lease) const {
  return std::max(lease.ttl, policy_.minTtl);
}

// The scan repeats in every round until it finds nothing, because a proposal can be lost.
void Lessor::clearCheckpoints(const Leases& leases, Checkpoints& checkpoints) {
  if (!mayHaveCheckpoints_) return;
  mayHaveCheckpoints_ = false;
  for (const auto& [id, lease] : leases) {
    if (lease.remainingTtl == 0) continue;
    checkpoints.push_back({id, 0});
    mayHaveCheckpoints_ = true;
  }
}

}  // namespace lease
