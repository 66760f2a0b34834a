// One real Server with the ID 1. The test plays its peers, and no timer starts an
// election, so the test decides every change of role.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "server/testing/fake_peer_test.hpp"
#include "server/testing/servers_test.hpp"
#include "server/version/etcd_snapshot.hpp"

namespace server::test {

class ScriptedServer : public testing::Test {
 protected:
  using MessageType = raftpb::MessageType;
  static constexpr raft::Index kSnapshotIndex = 19;

  ~ScriptedServer() override { stop(); }

  FakePeer& peer(NodeId id) { return ports_.at(id - 1); }

  // Returns a member that has published its attributes.
  MemberInfo member(NodeId id) {
    return {id, base::text("m", id), {peer(id).url()}, {"http://clients"}};
  }

  // Writes a snapshot of term 1 with these members, after applying `records` to them.
  void prepare(const std::vector<NodeId>& voters,
               const std::vector<NodeId>& learners = {},
               const std::vector<ClusterEntry>& records = {}) {
    stop();
    Cluster cluster;
    const auto add = [&](ConfChangeType type, NodeId id) {
      cluster.apply({.changes = {{type, id}}, .context = toJson(member(id))});
    };
    for (const NodeId id : voters) add(ConfChangeType::ConfChangeAddNode, id);
    for (const NodeId id : learners) add(ConfChangeType::ConfChangeAddLearnerNode, id);
    for (const ClusterEntry& record : records) cluster.applyEntry(record);
    Lines empty;
    const raftpb::Snapshot snapshot{State(cluster, empty).saveWith(storeV2Of(cluster)),
                                    {{voters, learners}, kSnapshotIndex, 1}};
    disk_ = fs::MemoryDisk();
    auto storage = *snap::DiskStorage::create(disk_, "member 1", 4096);
    ASSERT_FALSE(storage.save({.term = 1, .commit = kSnapshotIndex}, {}, snapshot));
  }

  void start() { start(lines_); }

  void start(Application& application) {
    options_.peer.urls = {peer(1).url()};
    options_.peer.logger = [this](raft::Level, const std::string& line) {
      const std::lock_guard lock(lock_);
      logged_ += line + "\n";
    };
    server_ = *Server::start(disk_, options_, application);
  }

  void stop() {
    if (server_) server_->stop();
    listener_.reset();
    server_.reset();
  }

  // For a sole voter or a learner, whose first read precedes its first leader. The short
  // election timeout bounds the wait if a busy machine makes the server drop that read.
  void retryReadsQuickly() {
    options_.electionTimeout = std::chrono::seconds(1);
    options_.readIndexRetry = std::chrono::milliseconds(10);
  }

  void receive(raftpb::Message m) {
    m.to = 1;
    EXPECT_FALSE(server_->process({}, std::move(m)));
  }

  void follow(NodeId leader, raft::Term term) {
    receive({.type = MessageType::MsgHeartbeat, .from = leader, .term = term});
    ASSERT_TRUE(
        eventually([&] { return server_->lead() == leader && server_->term() == term; }));
  }

  // Returns when the server leads term 2 and has written its empty entry 20.
  void awaitLeadership() {
    ASSERT_TRUE(eventually([&] {
      const raft::Status status = server_->status();
      return status.progress.contains(1) &&
             status.progress.at(1).match() > kSnapshotIndex;
    }));
  }

  void electWithTheVoteOf(NodeId voter) {
    receive({.type = MessageType::MsgTimeoutNow, .from = voter, .term = 1});
    receive({.type = MessageType::MsgVoteResp, .from = voter, .term = 2});
    awaitLeadership();
  }

  void acknowledge(NodeId from, raft::Index index) {
    receive({.type = MessageType::MsgAppResp, .from = from, .term = 2, .index = index});
    ASSERT_TRUE(
        eventually([&] { return server_->status().progress.at(from).match() == index; }));
  }

  // Confirms the server's reads as `leader` would, each after `delay`. Returns the
  // proposals that the server has forwarded, once there is one.
  raftpb::Entries awaitProposals(NodeId leader, csp::Duration delay = {}) {
    raftpb::Entries proposals;
    EXPECT_TRUE(eventually([&] {
      for (const raftpb::Message& m : peer(leader).takeMessages()) {
        if (m.type == MessageType::MsgProp) {
          proposals.insert(proposals.end(), m.entries.begin(), m.entries.end());
        }
        if (m.type != MessageType::MsgReadIndex) continue;
        (void)csp::after(delay).recv();
        receive({.type = MessageType::MsgReadIndexResp,
                 .from = leader,
                 .term = server_->term(),
                 .index = kSnapshotIndex,
                 .entries = m.entries});
      }
      return !proposals.empty();
    }));
    return proposals;
  }

  httplib::Response get(const std::string& path) {
    if (!listener_) {
      auto routes = rafthttp::newServer({});
      server_->handle(*routes);
      listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(routes));
    }
    const std::string url = base::text("http://127.0.0.1:", listener_->port());
    const httplib::Result result = rafthttp::newClient(url, {})->Get(path);
    return result ? *result : httplib::Response();
  }

  bool hasLogged(const std::string& text) {
    const std::lock_guard lock(lock_);
    return logged_.find(text) != std::string::npos;
  }

  bool hasEvent(const std::string& text) {
    return server_->events().since(0).find(text) != std::string::npos;
  }

  Options options_{.peer = {.id = 1, .clusterId = 7},
                   .clientUrls = {"http://clients"},
                   .heartbeatInterval = std::chrono::milliseconds(10),
                   .electionTimeout = std::chrono::hours(1),
                   .readIndexRetry = std::chrono::hours(1),
                   .limits = {.segmentSize = 4096}};
  Lines lines_;
  fs::MemoryDisk disk_;
  std::unique_ptr<Server> server_;

 private:
  std::array<FakePeer, 4> ports_;
  std::unique_ptr<rafthttp::Listener> listener_;
  csp::Mutex lock_;
  std::string logged_;
};

}  // namespace server::test
