// A server whose entries have formats: see server/formats.hpp. Tested by
// server/formats_test.cpp.
#include <tuple>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "rafthttp/format.hpp"
#include "server/server.hpp"

namespace server {

// The leader sees to it that a new format begins when everybody reads it.
void Server::monitorFormats() {
  const auto isTime = [] { return true; };
  const auto stop = [] { return false; };
  while (formats_.mayRise() &&
         csp::select(csp::recv(csp::after(options_.electionTimeout), isTime),
                     csp::recv(until_.context.done(), stop))) {
    const raft::Status status = node_->status();
    const bool isLeader = status.softState.lead == status.id;
    if (!isLeader || !allRead(formats_.newest(), members(), options_.peer)) continue;
    const auto [soon, cancel] =
        csp::withTimeout(until_.context, options_.electionTimeout);
    std::ignore = propose(soon, rafthttp::markOf(formats_.newest()));
    cancel();
  }
}

// Older programs may be connected. Whoever may come in calls again.
void Server::reconnect() {
  options_.peer.logger(
      raft::Level::Info,
      base::text("format ", formats_.now(), " is active: older programs are rejected"));
  for (const MemberInfo& each : cluster_.members()) transport_.removePeer(each.id);
  connect();
}

// What we say of our version changes when a new format comes.
rafthttp::Config Server::peerConfig() const {
  rafthttp::Config config = options_.peer;
  if (formats_.newest() == 0) return config;
  config.versionNow = [this] {
    return rafthttp::withFormats(options_.peer.version, formats_.now());
  };
  return config;
}

unsigned Member::format() const {
  return rafthttp::formatOf(disk_.metadata());
}

Error Member::saveFormat(unsigned format) {
  return disk_.saveMetadata(base::text(rafthttp::markOf(format), "member ", id_));
}

}  // namespace server
