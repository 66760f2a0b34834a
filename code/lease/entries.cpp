// Encodes the requests of a round as log entries. Tested by lease/terms_test.cpp.
#include "etcdserverpb/codec.hpp"
#include "lease/lessor.hpp"

namespace lease {

raftpb::Entries entriesOf(const std::vector<pb::Request>& requests, std::uint64_t id) {
  raftpb::Entries entries;
  for (const pb::Request& request : requests) {
    const bool isLast = &request == &requests.back();
    const pb::InternalRaftRequest whole{.header = {.id = isLast ? id : 0},
                                        .request = request};
    entries.push_back({.data = pb::marshal(whole)});
  }
  return entries;
}

}  // namespace lease
