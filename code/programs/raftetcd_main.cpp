// raftetcd: a member of a replicated key-value store that serves etcd's v3 API.
//
//   raftetcd                                a cluster of one
//   etcdctl put colour blue
//
//   raftetcd snapshot restore BACKUP ...    a new cluster from the keys of an old one
//
// --help lists the flags, and etcdserver/ports.hpp describes the client ports.
#include <chrono>
#include <memory>
#include <ranges>

#include "base/text.hpp"
#include "etcdserver/monitoring/store_log.hpp"
#include "etcdserver/offline_commands.hpp"
#include "etcdserver/ports.hpp"
#if STAGE >= AUTH
#include "etcdserver/services/auth_service.hpp"
#endif
#include "raftdaemon/admin_api.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/process.hpp"

// jemalloc's settings, if the program is linked with it. A thread of its own returns
// unused pages to the system, so that Raft's threads never have to.
extern "C" {
const char* malloc_conf = "background_thread:true,dirty_decay_ms:1000";
}

namespace {

// A restarted member may not yet know that its last entries are committed, and a new
// member has no data. A serializable read could therefore return older values than
// before, so the client ports stay closed until the member has caught up, or until it
// seems to have no leader.
void catchUp(server::Server& server, const raftdaemon::Flags& flags) {
  const bool hasSeenLeader = server.status().hardState.term > 1;
  if (!hasSeenLeader && flags.initialClusterState == "new") return;
  server.peer().logger(raft::Level::Info,
                       "catching up with the leader before the client ports open");
  const auto timesOut = [&](std::chrono::milliseconds patience) {
    const auto [soon, cancel] = csp::withTimeout({}, patience);
    const base::Error error = server.linearizableReadNotify(soon);
    cancel();
    return static_cast<bool>(error);
  };
  if (!timesOut(std::chrono::milliseconds(3 * flags.electionTimeout))) return;
  if (hasSeenLeader && server.lead() == raft::kNone) return;
  timesOut(std::chrono::seconds(10));
}

raftdaemon::Flags defaultFlags() {
  raftdaemon::Flags flags{.limits = {.streamsFiles = true, .readsAside = true},
                          .data = versionSuffixOf(raftdaemon::Program::Etcd)};
#if STAGE >= AUTH
  flags.limits.isEtcdMember = true;
#endif
  return flags;
}

void failToApply(raft::Index entry, base::Error why) {
  raftdaemon::fail(
      base::text("entry ", entry, " can't be applied: ", why.message()),
      raftdaemon::remedyFor(
          why, "start the newest raftetcd that any member has, with the same flags"));
}

etcdserver::Service startMember(raftdaemon::Process& process, backend::Backend& backend) {
#if STAGE >= AUTH
  const auto tokens = etcdserver::newTokens(process.flags.auth);  // reads the key files
  backend.setAuthHooks(etcdserver::passwordHooks(process.flags.auth.bcryptCost));
  etcdserver::Service service{process.flags, process.start(backend), backend};
  service.tokens = tokens;
  return service;
#else
  return {process.flags, process.start(backend), backend};
#endif
}

}  // namespace

int main(int argc, char** argv) {
  const raftdaemon::Flags defaults = defaultFlags();
  if (const auto status = etcdserver::runOfflineCommand(argc, argv, defaults)) {
    return *status;
  }
  backend::Backend backend(failToApply);
  raftdaemon::Process process(argc, argv, defaults);
  etcdserver::Service service = startMember(process, backend);
  service.isDataDeleted = process.deletionCheck();
  server::Server& server = service.server;
#if STAGE >= LEASE
  etcdserver::Primary primary(service, process.peers());
  for (const auto& peers : process.peerServers() | std::views::drop(1)) {
    primary.handle(*peers);
  }
  service.primary = &primary;
#endif
  process.listen = [&](const raftnet::HttpServer::Handle& others) {
    catchUp(server, process.flags);
    auto ports = std::make_shared<etcdserver::Ports>(service, others);
    process.drain = [&open = *ports] { open.drain(); };
    return ports;
  };
  etcdserver::StoreLog storeLog(backend, server.peer().logger);
  csp::Thread logging([&] { storeLog.run(server.done()); });
  process.run(
      raftdaemon::newMemberApi(process.flags, server, {.workers = service.workers}));
  logging.join();
}
