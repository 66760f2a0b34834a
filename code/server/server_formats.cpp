// A server whose entries have formats: see server/storage/formats.hpp. Tested by
// server/storage/formats_test.cpp.
#include "base/text.hpp"
#include "rafthttp/format.hpp"
#include "server/server.hpp"

namespace server {

// The leader activates a new format when all members read it.
void Server::monitorFormats() {
  if (!driver_->wantsNewFormat()) return;
  const auto entry = driver_->newFormatEntry(askVersions(members(), options_.peer));
  if (entry) proposeOwnEntry(*entry);
}

// Drops all connections, because older programs may be connected. Compatible peers
// reconnect.
void Server::reconnect() {
  options_.peer.logger(
      raft::Level::Info,
      base::text("format ", format(), " is active: older programs are rejected"));
  for (const MemberInfo& each : cluster_.members()) transport_.removePeer(each.id);
  connect();
}

// The version that this member reports changes when a new format is activated.
rafthttp::Config Server::peerConfig() const {
  rafthttp::Config config = options_.peer;
#if STAGE >= JOIN_ETCD
  if (options_.limits.isEtcdMember) {
    config.versionNow = [this] { return versions().serverVersionForPeers(); };
  }
#endif
  if (state_.newestFormat() == 0) return config;
  config.versionNow = [this] {
    return rafthttp::withFormats(options_.peer.version, format());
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
