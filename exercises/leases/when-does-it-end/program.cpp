// Prints the same in every run.
#include <cstdio>
#include <map>

#include "apply/apply.hpp"
#include "lease/lessor.hpp"

int main() {
  using namespace etcdserverpb;
  apply::State state;
  for (const auto& [id, ttl] : std::map<int, int>{{1, 10}, {2, 10}, {3, 30}, {4, 600}}) {
    apply::applyRequest(state, LeaseGrantRequest{.ttl = ttl, .id = id});
  }
  lease::Lessor lessor;
  for (int second = 0; !state.leases.empty(); ++second) {
    const lease::Millis now = 1000 * lease::Millis{second};
    const bool hasNewLeader = second == 0 || second == 25 || second == 400;
    if (hasNewLeader) lessor.promote(state.leases, lessor.term() + 1, now);

    lease::Round round{.began = now};
    if (second == 8) round.keepAlives = {2};
    if (second == 12) round.keepAlives = {1};
    for (const Request& request : lessor.decide(state.leases, round)) {
      apply::applyRequest(state, request);
      lessor.note(request);
      if (const auto* r = std::get_if<LeaseRevokeRequest>(&request)) {
        std::printf("lease %d ends at %d\n", static_cast<int>(r->id), second);
      }
    }
  }
}
