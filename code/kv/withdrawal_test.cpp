// Tests that raftkv does not propose a write whose client has left.
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "csp/eventually_test.hpp"
#include "fs/memory_disk.hpp"
#include "kv/api.hpp"
#include "raftnet/batcher.hpp"
#include "raftnet/sockets.hpp"

namespace kv {
namespace {

// A sole voter without ticks, which has no leader until the test calls elect().
class DepartedClients : public testing::Test {
 protected:
  DepartedClients() {
    const std::string here = "http://127.0.0.1:1";
    server::Options options{.peer = {.id = 1, .urls = {here}},
                            .members = {{.id = 1, .peerUrls = {here}}},
                            .heartbeatInterval = std::chrono::hours(1),
                            .electionTimeout = std::chrono::hours(10)};
    server_ = *server::Server::start(disk_, std::move(options), store);
    EXPECT_TRUE(csp::eventually([&] { return server_->members().size() == 1; }));
    api_ = newApi(raftdaemon::Flags(), *server_, store);
    http_ = *raftnet::HttpServer::open("http://127.0.0.1:0", [this](auto call) {
      call.request().came += std::chrono::minutes(1);  // it never times out or is old
      if (call.request().path == "/kv/old" || call.request().query.contains("old"))
        call.request().timeToRead = std::chrono::hours(1);
      api_(std::move(call));
      ++queued_;
    });
  }
  ~DepartedClients() override {
    server_->stop();
    for (const int each : sockets_) ::close(each);
  }

  // Returns the client's socket, after the server has queued the request. With MSG_MORE,
  // the request is sent only by leave(), in one packet with the FIN.
  int send(const std::string& line, const std::string& body = "1", int flags = 0) {
    const std::string url = base::text("http://127.0.0.1:", http_->port());
    const int socket = sockets_.emplace_back(*raftnet::connectTo(url));
    const std::string request = base::text(
        line, " HTTP/1.1\r\nHost: h\r\nContent-Length: ", body.size(), "\r\n\r\n", body);
    EXPECT_EQ(::send(socket, request.data(), request.size(), flags), std::ssize(request));
    if (flags == MSG_MORE) return socket;
    EXPECT_TRUE(csp::eventually([&] { return queued_ == sockets_.size(); }));
    return socket;
  }
  static std::string statusAt(int socket) {
    std::string start(12, ' ');
    ::recv(socket, start.data(), start.size(), MSG_WAITALL);
    return start.substr(9);
  }
  // Closes only the sending side, so that the test can see the response.
  static std::string leave(int socket) {
    ::shutdown(socket, SHUT_WR);
    return statusAt(socket);
  }
  void elect() {
    EXPECT_TRUE(csp::eventually([&] {
      if (server_->status().softState.raftState == raft::StateType::StateFollower) {
        EXPECT_FALSE(server_->campaign({}));
      }
      return server_->lead() == 1;
    }));
  }
  std::size_t memberCount() const { return server_->members().size(); }

  Store store;

 private:
  fs::MemoryDisk disk_;
  std::unique_ptr<server::Server> server_;
  raftnet::HttpServer::Handle api_;
  csp::Atomic<std::size_t> queued_ = 0;
  std::unique_ptr<raftnet::HttpServer> http_;
  std::vector<int> sockets_;
};

TEST_F(DepartedClients, LoseTheirWritesButTheRestOfTheBatchIsApplied) {
  std::array<int, 4> blockers{};  // one for each worker, so the others form a batch
  for (int& each : blockers) each = send("PUT /kv/blocker");
  const int before = send("PUT /kv/before", "b");
  const int departing = send("PUT /kv/departing");
  const int after = send("PUT /kv/after", "a");
  const int deleting = send("DELETE /kv/before", "");
  for (const int each : {blockers[0], blockers[1], blockers[2], blockers[3]}) {
    ::shutdown(each, SHUT_WR);
  }
  EXPECT_EQ(leave(departing), "503");
  EXPECT_EQ(leave(deleting), "503");
  for (const int each : blockers) EXPECT_EQ(statusAt(each), "503");
  elect();
  EXPECT_EQ(statusAt(before), "204");
  EXPECT_EQ(statusAt(after), "204");
  EXPECT_EQ(store.get("before"), "b");
  EXPECT_EQ(store.get("after"), "a");
  EXPECT_FALSE(store.get("departing") || store.get("blocker"));
}

TEST_F(DepartedClients, AreFreedWhileAllWorkersWaitForOtherClients) {
  const std::string batch(raftnet::kMaxBatchBytes, 'w');
  std::array<int, 8> writers{};
  for (int& each : writers) each = send("PUT /kv/waiting", batch);
  for (int i = 0; i < 8; ++i) send("GET /kv/waiting", batch);
  EXPECT_EQ(leave(send("PUT /kv/departing")), "503");
  EXPECT_EQ(leave(send("GET /kv/old", "")), "503");
  for (const std::string line : {"GET /keys", "GET /snapshot"}) {
    for (int i = 0; i < 2; ++i) send(line, "");
    EXPECT_EQ(leave(send(line + "?old", "")), "503");
  }
  elect();
  for (const int each : writers) EXPECT_EQ(statusAt(each), "204");
  EXPECT_FALSE(store.get("departing"));
}

TEST_F(DepartedClients, LoseAWriteThatWaitedInTheSocketButNotAYoungOne) {
  elect();
  EXPECT_EQ(statusAt(send("PUT /kv/old", "patient")), "204");
  EXPECT_EQ(leave(send("PUT /kv/old", "departed", MSG_MORE)), "503");
  EXPECT_EQ(leave(send("PUT /kv/young", "departed", MSG_MORE)), "204");
  EXPECT_EQ(store.get("old"), "patient");
}

TEST_F(DepartedClients, AreFreedBehindOtherMembershipChanges) {
  for (int i = 0; i < 5; ++i) {  // there are four workers
    send("POST /members", R"({"peerURLs": ["http://127.0.0.1:2"], "isLearner": true})");
  }
  EXPECT_EQ(leave(send("DELETE /members/9?old", "")), "503");
}

TEST_F(DepartedClients, LoseTheirMembershipChange) {
  const int operatorSocket =
      send("POST /members", R"({"peerURLs": ["http://127.0.0.1:2"], "isLearner": true})");
  EXPECT_EQ(leave(operatorSocket), "503");
  elect();
  EXPECT_EQ(statusAt(send("PUT /kv/later")), "204");
  EXPECT_EQ(memberCount(), 1U);
}

}  // namespace
}  // namespace kv
