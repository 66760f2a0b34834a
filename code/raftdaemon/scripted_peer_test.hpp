// The surroundings of a starting member: peers with fixed responses, and stored data.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "csp/timer.hpp"
#include "rafthttp/listener.hpp"
#include "server/recovery/backup.hpp"
#include "server/storage/state.hpp"

namespace raftdaemon::test {

using MemberList = std::vector<server::MemberInfo>;

// What a peer reports about itself and its cluster.
struct PeerScript {
  std::string url;
  std::uint64_t clusterId = 0;
  MemberList members = {};
  std::string version = "3.6.0+raftkv";

  // Runs for each request for the members. If it returns false, the response is 503.
  std::function<bool()> isReady = {};
  std::chrono::milliseconds delay = {};  // of each response
  std::string term = "2";
};

// Serves /version and /members until the result is destroyed.
inline std::unique_ptr<rafthttp::Listener> startPeer(const PeerScript& script) {
  auto http = rafthttp::newServer({});
  const auto respond = [script](const httplib::Request& request, httplib::Response& out) {
    if (script.delay.count() > 0) std::ignore = csp::after(script.delay).recv();
    out.status = 200;
    if (request.path == "/version") {
      out.body = R"({"etcdserver":")" + script.version + "\"}";
    } else if (request.path == "/members" && (!script.isReady || script.isReady())) {
      out.set_header("X-Etcd-Cluster-ID", raft::hex(script.clusterId));
      out.set_header(server::kTermHeader, script.term);
      out.body = server::toJson(script.members);
    } else {
      out.status = 503;
    }
    return httplib::Server::HandlerResponse::Handled;
  };
  http->set_pre_routing_handler(respond);
  return *rafthttp::Listener::open(script.url, std::move(http));
}

// Returns a member whose peer URL is the socket file with its name.
inline server::MemberInfo memberAt(raft::NodeId id, const std::string& name) {
  return {.id = id, .name = name, .peerUrls = {"unix:" + name}};
}

// Returns `member` as it is listed after it has run.
inline server::MemberInfo published(server::MemberInfo member) {
  member.clientUrls = {"unix:client"};
  return member;
}

class EmptyApplication final : public server::Application {
 public:
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return {}; }
  void restore(std::string_view /*state*/) override {}
};

// Writes an identity, a log, and a snapshot at entry 5 of term 2 that lists `members`.
inline void storeMember(fs::Directory& directory, const server::Identity& identity,
                        const MemberList& members) {
  EmptyApplication application;
  server::Cluster cluster;
  const raftpb::Snapshot state{.data = server::State(cluster, application).save(),
                               .metadata = {.index = 5, .term = 2}};
  const base::Error error =
      server::beginWith(state, members, identity, directory, application, 4096);
  RAFT_CHECK(!error, "the directory is empty and writable");
}

}  // namespace raftdaemon::test
