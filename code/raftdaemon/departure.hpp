// Decides whether the HTTP client of a write has left. Tested by kv/withdrawal_test.cpp.
#pragma once

#include "raftnet/http_server.hpp"
#include "server/server.hpp"

namespace raftdaemon {

/// Returns whether the client of a write has left. A hang-up counts once the request has
/// the age raftnet::kMinAbandonedAge, and at once after a change of leader, because the
/// write could otherwise replace a newer one.
inline bool hasLeft(const raftnet::HttpRequest& request, const server::Server& server) {
  return server.hasLackedLeaderSince(request.came) ? request.hasHungUp()
                                                   : request.isAbandoned();
}

}  // namespace raftdaemon
