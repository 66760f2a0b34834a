// Encodes the requests of a round as log entries. Tested by lease/terms_test.cpp.
#include <limits>
#include <variant>

#if STAGE >= AUTH
#include "auth/store.hpp"
#endif
#include "etcdserverpb/codec.hpp"
#include "lease/lessor.hpp"

namespace lease {

raftpb::Entries entriesOf(const std::vector<pb::Request>& requests, std::uint64_t id) {
  raftpb::Entries entries;
  for (const pb::Request& request : requests) {
    const bool isLast = &request == &requests.back();
    pb::InternalRaftRequest whole{.header = {.id = isLast ? id : 0}, .request = request};
#if STAGE >= AUTH
    if (std::holds_alternative<pb::LeaseRevokeRequest>(request)) {
      // A lease must expire even if authentication is enabled or a role changes before
      // this entry is applied. No store regards the largest revision as old.
      whole.header.username = auth::kRoot;
      whole.header.authRevision = std::numeric_limits<std::uint64_t>::max();
    }
#endif
    entries.push_back({.data = pb::marshal(whole)});
  }
  return entries;
}

}  // namespace lease
