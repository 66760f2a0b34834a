// A test fixture with three local members that communicate over HTTP. Member 1 leads
// at first, and the leader changes only when the test says so.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "csp/eventually_test.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "fs/memory_disk.hpp"
#include "rafthttp/listener.hpp"
#include "server/membership/identity.hpp"
#include "server/server.hpp"
#include "server/testing/elections_test.hpp"

namespace server::test {

using raft::NodeId;
using raftpb::ConfChangeType;

inline constexpr std::chrono::seconds kLong{60};

// A thread-safe application that concatenates its entries.
class Lines final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    const std::lock_guard lock(lock_);
    lines_ += entry.data.view();
    lines_ += ' ';
  }
  std::string text() const {
    const std::lock_guard lock(lock_);
    return lines_;
  }
  void restore(std::string_view state) override {
    const std::lock_guard lock(lock_);
    lines_ = state;
  }
  std::string save() const override { return usesFile ? "" : text(); }
  snap::WriteState saveFile() const override {
    if (!usesFile) return nullptr;
    return [copy = text()](fs::File& file) { return file.write(0, copy); };
  }
  Error restoreFile(const fs::File& file) override {
    restore(*file.read(0, *file.size()));
    return {};
  }
  std::string_view fileIn(std::string_view state) const override {
    return usesFile ? state : "";
  }
  unsigned newestFormat() const override { return newest; }

  // Blocks every call of the application until the result is unlocked.
  std::unique_lock<csp::Mutex> block() { return std::unique_lock(lock_); }

  unsigned newest = 0;  // 0 means that it has no formats
  bool usesFile = false;

 private:
  mutable csp::Mutex lock_;
  std::string lines_;
};

using csp::eventually;

// Local members with in-memory disks. Member i listens at urls_[i].
class Servers : public testing::Test {
 protected:
  struct Running {
    ~Running() {
      if (server) server->stop();
    }
    Lines lines;
    std::unique_ptr<Server> server;
    std::unique_ptr<rafthttp::Listener> peers;
  };

  explicit Servers(raft::Index snapshotCount = 20) : snapshotCount_(snapshotCount) {
    for (const NodeId id : {1U, 2U, 3U}) listen(id);
    for (const NodeId id : {1U, 2U, 3U}) {
      founders_.push_back({.id = id, .peerUrls = {urls_[id]}});
    }
    for (const NodeId id : {1U, 2U, 3U}) start(id, founders_);
    elect(1);
    EXPECT_TRUE(eventually([&] {  // all have published, and no change is pending
      return std::ranges::none_of(server(1).members(), [](const MemberInfo& member) {
        return member.clientUrls.empty();
      });
    }));
    settle();
  }
  // Picks a free port, which stays available while the member is down: outgoing
  // connections use 127.0.0.1, and other test processes use other loopback addresses.
  void listen(NodeId id) {
    const int pid = getpid();
    const std::string host = "http://127.1." + std::to_string(pid / 250 % 250) + '.' +
                             std::to_string(pid % 250 + 1) + ':';
    ports_[id] = *rafthttp::Listener::open(host + '0', rafthttp::newServer({}));
    urls_[id] = host + std::to_string(ports_[id]->port());
  }
  void start(NodeId id, std::vector<MemberInfo> members = {}) {
    auto running = std::make_unique<Running>();
    running->lines.newest = newestFormat_;
    Options options{
        .peer = {.id = id, .clusterId = 7, .urls = {urls_[id]}, .version = version_},
        .members = std::move(members),
        .clientUrls = {clientUrl_},
        .heartbeatInterval = std::chrono::milliseconds(10),
        .electionTimeout = electionTimeout_,
        .readIndexRetry = readIndexRetry_,
        .limits = {
            .snapshotCount = snapshotCount_, .catchUpEntries = 5, .segmentSize = 8192}};
    options.hasElectionTimer = hasElectionTimer_;
    options.limits.maxApplyQueueBytes = maxApplyQueueBytes_;
    options.limits.maxUncommittedBytes = maxUncommittedBytes_;
    if (asksForOthers_) options.others = askForOthers(founders_, options.peer);
    fs::Directory& disk = prepare_ ? prepare_(options, running->lines) : disks_[id];
    auto server = Server::start(disk, std::move(options), running->lines);
    ASSERT_TRUE(server) << server.error().message();
    running->server = *std::move(server);
    auto peers = rafthttp::newServer({});
    running->server->handle(*peers);
    ports_.erase(id);  // released late, so that no other socket takes the port
    auto listener = rafthttp::Listener::open(urls_[id], std::move(peers));
    ASSERT_TRUE(listener) << listener.error().message();
    running->peers = *std::move(listener);
    up_[id] = std::move(running);
  }
  void kill(NodeId id) { up_.erase(id); }
  void restartWithADiskThatMayFail(NodeId id, const std::atomic<bool>& fails) {
    kill(id);
    disks_[id].afterEachChange([this, id, &fails] {
      if (fails) disks_[id].failNextSync();
    });
    start(id);
    settle();
  }
  // Leaves only the leader and `ill` running, fails the disk of `ill`, and expects that
  // nothing is committed.
  void expectNoPromiseOf(NodeId ill, std::atomic<bool>& isIll) {
    const NodeId lead = leader();
    kill(1 + 2 + 3 - lead - ill);
    isIll = true;
    EXPECT_FALSE(server(lead).propose({}, "beer"));
    EXPECT_EQ(server(ill).ended().recv(),
              Error(std::make_error_code(std::errc::io_error)));
    (void)csp::after(std::chrono::milliseconds(50)).recv();  // time for a wrong commit
    EXPECT_EQ(lines(lead).find("beer"), std::string::npos)
        << "the entry committed although the follower's fsync had failed";
    kill(ill);
  }
  // Adds `id` as a learner without starting it.
  void invite(NodeId id) {
    listen(id);
    ASSERT_FALSE(change(ConfChangeType::ConfChangeAddLearnerNode,
                        {.id = id, .peerUrls = {urls_[id]}, .isLearner = true}));
  }
  // Adds and starts the learner `id`, and waits until it has caught up.
  void join(NodeId id) {
    invite(id);
    start(id);
    ASSERT_TRUE(eventually([&] {
      const auto known = infoOf(leader(), id);
      return !known.clientUrls.empty() && lines(id) == lines(leader());
    }));
  }
  Error change(ConfChangeType type, const MemberInfo& member) {
    const auto [ctx, cancel] = csp::withTimeout({}, kLong);
    const Error error = server(leader()).changeMembers(ctx, type, member);
    cancel();
    return error;
  }
  Server& server(NodeId id) { return *up_.at(id)->server; }
  std::string lines(NodeId id) { return up_.at(id)->lines.text(); }
  // Returns the attributes of member `id` as member `by` knows them.
  MemberInfo infoOf(NodeId by, NodeId id) {
    const auto all = server(by).members();
    const auto found = std::ranges::find(all, id, &MemberInfo::id);
    return found == all.end() ? MemberInfo() : *found;
  }

  // These functions are described in server/testing/elections_test.hpp.
  NodeId elect(NodeId id = raft::kNone) { return holdElection(up_, id); }
  void depose() { deposeLeader(up_); }
  void settle() { awaitApplied(up_); }
  NodeId leader() { return awaitLeader(up_); }

  // Lets the leader choose a successor as it does at a shutdown, and returns the
  // successor.
  NodeId transferLeadership() {
    const NodeId old = leader();
    server(old).tryTransferLeadershipOnShutdown();
    EXPECT_TRUE(eventually([&] { return leader() != old; }));
    return leader();
  }
  // Restarts the three founders with the current settings, and elects member 1.
  void restartAll() {
    settle();
    up_.clear();
    for (const NodeId id : {1U, 2U, 3U}) start(id);
    elect(1);
    settle();
  }
  NodeId follower() {
    const NodeId lead = leader();
    for (const auto& [id, running] : up_) {
      if (id != lead) return id;
    }
    return raft::kNone;
  }
  // Proposes `line` as soon as the apply queue has space, and waits until it is applied.
  void add(NodeId by, const std::string& line) {
    const auto [ctx, cancel] = csp::withTimeout({}, kLong);
    while (server(by).propose(ctx, line)) {
      ASSERT_FALSE(ctx.err());
    }
    cancel();
    ASSERT_TRUE(eventually([&] { return lines(by).find(line) != std::string::npos; }));
  }

  raft::Index snapshotCount_;
  std::map<NodeId, fs::MemoryDisk> disks_;
  // If it is set, it adjusts a member before each start and returns the member's disk.
  std::function<fs::Directory&(Options&, Lines&)> prepare_;
  std::map<NodeId, std::string> urls_;
  std::map<NodeId, std::unique_ptr<rafthttp::Listener>> ports_;  // reserved ports
  std::vector<MemberInfo> founders_;
  std::string clientUrl_ = "http://clients";
  std::string version_ = std::string(rafthttp::kVersion);
  unsigned newestFormat_ = 0;
  std::uint64_t maxApplyQueueBytes_ = Limits().maxApplyQueueBytes;
  std::uint64_t maxUncommittedBytes_ = Limits().maxUncommittedBytes;
  bool asksForOthers_ = false;
  std::chrono::milliseconds readIndexRetry_{500};
  std::chrono::milliseconds electionTimeout_{100};  // the period of the server's retries
  bool hasElectionTimer_ = false;
  std::map<NodeId, std::unique_ptr<Running>> up_;
};

}  // namespace server::test
