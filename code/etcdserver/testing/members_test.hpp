// A raftetcd cluster in one process, with clients and with disks that a test can block.
// Member 1 leads at first, and the leader changes only when the test says so.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <map>
#include <memory>

#include "apply/requests_test.hpp"
#include "base/text.hpp"
#include "etcdserver/ports.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "fs/folder_test.hpp"
#include "fs/memory_disk.hpp"
#include "fs/posix.hpp"
#include "grpc/served_test.hpp"
#include "raftdaemon/admin_api.hpp"
#include "rafthttp/listener.hpp"
#include "server/testing/elections_test.hpp"

namespace etcdserver::test {

using namespace apply::test;
using namespace std::chrono_literals;
using csp::eventually;
using grpc::Code;
using grpc::Status;
using raft::NodeId;

struct Running {
  ~Running() { server->stop(); }

  raftdaemon::Flags flags;
  backend::Backend backend;
  std::unique_ptr<server::Server> server;
#if STAGE >= LEASE
  std::optional<Primary> primary;
#endif
  std::unique_ptr<rafthttp::Listener> peers;
  std::optional<Ports> ports;
};

class Etcds {
 public:
  // `files` selects real disks, because several threads read and write snapshot files.
  // `patience` is the election timeout, from which the members derive their deadlines.
  explicit Etcds(NodeId count, raftdaemon::Flags flags = {}, bool files = false,
                 std::chrono::milliseconds patience = 0ms,
                 std::chrono::milliseconds heartbeatInterval = 20ms)
      : flags_(std::move(flags)),
        patience_(patience > 0ms ? patience : (count == 1 ? 100ms : 500ms)),
        heartbeatInterval_(heartbeatInterval) {
    const int pid = getpid();
    const std::string host =
        base::text("http://127.2.", pid / 250 % 250, ".", pid % 250 + 1, ":");
    std::vector<std::unique_ptr<rafthttp::Listener>> held;
    for (NodeId id = 1; id <= count; ++id) {
      held.push_back(*rafthttp::Listener::open(host + "0", rafthttp::newServer({})));
      founders_.push_back(
          {.id = id, .peerUrls = {base::text(host, held.back()->port())}});
      // Members that publish at the same time would each wait for an election timeout.
      if (count > 1) founders_.back().clientUrls = clientUrlsOf(id);
      if (files) real_[id] = *fs::openDirectory(folders_[id].path());
    }
    held.clear();
    for (NodeId id = 1; id <= count; ++id) {
      disks_[id].afterEachChange([this, id] {
        while (isHeldUp == id) (void)csp::after(1ms).recv();
      });
      start(id);
    }
    if (count > 1) elect(1);
    EXPECT_TRUE(eventually([&] {
      return server(1).members().size() == count &&
             std::ranges::none_of(server(1).members(),
                                  [](auto& m) { return m.clientUrls.empty(); });
    }));
  }
  ~Etcds() { isHeldUp = raft::kNone; }

  void start(NodeId id) {
    Running& its = *(up_[id] = std::make_unique<Running>());
    its.flags = flags_;
    its.flags.listenClientUrl =
        flags_.clientTls.isOn() ? "https://127.0.0.1:0" : "http://127.0.0.1:0";
    server::Limits limits = flags_.limits;
    limits.segmentSize = 65'536;
    limits.streamsFiles = limits.readsAside = true;
    server::Options options{
        .peer = {.id = id, .clusterId = 7, .urls = founders_[id - 1].peerUrls},
        .members = founders_,
        .clientUrls = clientUrlsOf(id),
        .heartbeatInterval = heartbeatInterval_,
        .electionTimeout = patience_,
        .limits = limits};
    options.hasElectionTimer = needsElectionTimer();
    fs::Directory& disk = real_.contains(id) ? *real_[id] : disks_[id];
    options.peer.logger = logger;
    its.server = *server::Server::start(disk, options, its.backend);
    auto peers = rafthttp::newServer({});
    its.server->handle(*peers);
    Service service{its.flags, *its.server, its.backend};
#if STAGE >= LEASE
    its.flags.electionTimeout = static_cast<unsigned>(patience_.count());
    service.primary = &its.primary.emplace(service, *peers, [this] {
      const lease::Millis fake = fakeLeaseTime_;
      return fake != 0 ? fake : Primary::steadyMillis();
    });
#endif
    its.peers = *rafthttp::Listener::open(options.peer.urls.front(), std::move(peers));
    its.ports.emplace(service, raftdaemon::newMemberApi(its.flags, *its.server,
                                                        {.workers = service.workers}));
  }
#if STAGE >= LEASE
  // After the first call, time passes for leases only through this function.
  void advanceLeaseClock(std::chrono::milliseconds by) {
    if (fakeLeaseTime_ == 0) fakeLeaseTime_ = Primary::steadyMillis() + 60'000;
    fakeLeaseTime_ += by.count();
  }
  Primary& primary(NodeId id) { return *up_.at(id)->primary; }
#endif
  // Shuts the member down in the same steps as raftdaemon::Process.
  void stop(NodeId id) {
    up_.at(id)->ports->drain();
    server(id).flushForwardedProposals();
    kill(id);
  }
  void kill(NodeId id) { up_.erase(id); }
  backend::Backend& store(NodeId id) { return up_.at(id)->backend; }
  server::Server& server(NodeId id) { return *up_.at(id)->server; }
  int port(NodeId id) { return up_.at(id)->ports->port(); }
  std::unique_ptr<grpc::Client> client(NodeId id) {
    return *grpc::Client::open(base::text("http://127.0.0.1:", port(id)));
  }

  // These functions are described in server/testing/elections_test.hpp. They also wait
  // for Server::lead(), which the services use and which lags behind the node.
  NodeId elect(NodeId id = raft::kNone) {
    const NodeId lead = server::test::holdElection(up_, id);
    settle();
    return lead;
  }
  void depose() {
    server::test::deposeLeader(up_);
    for (const auto& each : up_) {
      EXPECT_TRUE(eventually([&] { return server(each.first).lead() == raft::kNone; }));
    }
  }
  void settle() { server::test::awaitApplied(up_); }
  NodeId leader() {
    const NodeId lead = server::test::awaitLeader(up_);
    EXPECT_TRUE(eventually([&] { return server(lead).lead() == lead; }));
    return lead;
  }

  template <class Request>
  Status status(NodeId id, const char* method, const Request& r) {
    return client(id)->call(method, pb::marshal(r)).status;
  }
  template <class Response, class Request>
  Response ask(NodeId id, const char* method, const Request& r) {
    const grpc::Reply reply = client(id)->call(method, pb::marshal(r));
    EXPECT_EQ(reply.status.message, "");
    return reply.messages.empty() ? Response()
                                  : *pb::unmarshal<Response>(reply.messages[0]);
  }
  void put(NodeId id, const char* key, const std::string& value) {
    const pb::PutRequest r{.key = key, .value = value};
    ASSERT_EQ(status(id, kPut, r), Status());
  }
  std::string get(NodeId id, bool serializable = false) {
    const pb::RangeRequest all{.key = "a", .rangeEnd = "z", .serializable = serializable};
    return wordsOf(ask<pb::RangeResponse>(id, kRange, all).kvs);
  }

  csp::Atomic<NodeId> isHeldUp = raft::kNone;  // this member's disk writes block
  raft::Logger logger;  // receives the lines of the members that start later

 private:
  bool needsElectionTimer() const {
#if STAGE >= LEASE
    return false;  // a sole voter campaigns at once
#else
    return founders_.size() == 1;  // a sole voter has no rival
#endif
  }

  static std::vector<std::string> clientUrlsOf(NodeId id) {
    return {base::text("http://client", id)};
  }

  const raftdaemon::Flags flags_;
  const std::chrono::milliseconds patience_;  // the election timeout
  const std::chrono::milliseconds heartbeatInterval_;
#if STAGE >= LEASE
  csp::Atomic<lease::Millis> fakeLeaseTime_ = 0;  // 0 selects the real clock
#endif
  std::vector<server::MemberInfo> founders_;
  std::map<NodeId, fs::MemoryDisk> disks_;
  std::map<NodeId, fs::TestFolder> folders_;
  std::map<NodeId, std::unique_ptr<fs::Directory>> real_;
  std::map<NodeId, std::unique_ptr<Running>> up_;
};

}  // namespace etcdserver::test
