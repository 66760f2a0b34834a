// Notifies the statistics, the lessor and the watchers of a change before the next entry
// is applied. None affects the replicated state. Tested by
// etcdserver/services/leases_test.cpp.
#include <variant>
#include <vector>

#include "backend/backend.hpp"
#if STAGE >= WATCH
#include "csp/select.hpp"
#endif

namespace backend {
namespace {

apply::Lease withoutKeys(const apply::Lease& lease) {
  return {.ttl = lease.ttl, .remainingTtl = lease.remainingTtl};
}

}  // namespace

void Backend::announce(const apply::Applied& done) {
  statistics.countEntry(contents_.state.kv, done.outcome.response);
  if (!done.outcome.refusal) notifyLessor(done.request);
#if STAGE >= WATCH
  notifyWatchers();
#endif
}

// Only these three requests change the set of leases or their TTLs.
void Backend::notifyLessor(const apply::pb::Request& request) {
  namespace pb = apply::pb;
  std::vector<lease::Id> ids;
  if (const auto* r = std::get_if<pb::LeaseGrantRequest>(&request)) ids = {r->id};
  if (const auto* r = std::get_if<pb::LeaseRevokeRequest>(&request)) ids = {r->id};
  if (const auto* r = std::get_if<pb::LeaseCheckpointRequest>(&request)) {
    for (const pb::LeaseCheckpoint& each : r->checkpoints) ids.push_back(each.id);
  }
  if (ids.empty()) return;
  const csp::MutexLock lock(lessorLock_);
  lessor_.note(request);
  for (const lease::Id id : ids) {
    const auto found = contents_.state.leases.find(id);
    if (found == contents_.state.leases.end()) {
      leaseTtls_.erase(id);
    } else {
      leaseTtls_[id] = withoutKeys(found->second);
    }
  }
}

void Backend::announceRestore() {
  statistics.countRestoredKeys(contents_.state.kv);
  lease::Leases ttls;
  for (const auto& [id, its] : contents_.state.leases) ttls[id] = withoutKeys(its);
  {
    const csp::MutexLock lock(lessorLock_);
    leaseTtls_.swap(ttls);
  }
#if STAGE >= WATCH
  notifyWatchers();
#endif
}

#if STAGE >= WATCH
void Backend::notifyWatchers() {
  if (!watchable_.notify(contents_.state.kv)) return;
  csp::select(csp::send(watched, csp::Unit(), [] {}), csp::otherwise([] {}));
}

#endif
}  // namespace backend
