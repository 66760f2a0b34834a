// A test fixture: a leader's lessor and state machine, without Raft.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "apply/apply.hpp"
#include "base/text.hpp"
#include "lease/lessor.hpp"

namespace lease::test {

struct Leader {
  Leader() { elect(0); }

  void elect(Millis now) { lessor.promote(state.leases, lessor.term() + 1, now); }
  void commit(const pb::Request& request) {
    if (!apply::applyRequest(state, request).refusal) lessor.note(request);
  }
  void grant(Id id, std::int64_t seconds, Millis now) {
    commit(pb::LeaseGrantRequest{.ttl = seconds, .id = id});
    round({.began = now});
  }

  // Runs a round and describes its decisions, such as "revoke 7 " or "7 has 300 ". The
  // decisions are applied unless `isLost` is true.
  std::string round(const Round& gathered, bool isLost = false) {
    std::string words;
    for (const pb::Request& request : lessor.decide(state.leases, gathered)) {
      if (const auto* r = std::get_if<pb::LeaseRevokeRequest>(&request)) {
        words += base::text("revoke ", r->id, " ");
      } else {
        for (const auto& [id, left] :
             std::get<pb::LeaseCheckpointRequest>(request).checkpoints)
          words += base::text(id, " has ", left, " ");
      }
      if (!isLost) commit(request);
    }
    return words;
  }
  std::string at(Millis now) { return round({.began = now}); }
  std::string keepAlive(Id id, Millis now) { return round({{id}, now}); }

  apply::State state;
  Lessor lessor;
};

}  // namespace lease::test
