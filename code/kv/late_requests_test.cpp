// Requests that cannot complete before their deadline, and the responses to them.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "csp/eventually_test.hpp"
#include "fs/memory_disk.hpp"
#include "kv/api.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/responses.hpp"

namespace kv {
namespace {

using csp::eventually;
using std::chrono::milliseconds;
using std::chrono::system_clock;

constexpr raft::NodeId kOne = 0xabc;
constexpr const char* kAnHour = "3600000";

// A member whose only peer never starts, so there is no leader. Each request is backdated
// so that "?left=" milliseconds remain until its deadline.
class LateRequests : public testing::Test {
 protected:
  LateRequests() {
    const std::string here = "http://127.0.0.1:1";
    server::Options options{.peer = {.id = kOne, .urls = {here}},
                            .members = {{.id = 2, .peerUrls = {"http://127.0.0.1:2"}},
                                        {.id = kOne, .peerUrls = {here}}},
                            .hasElectionTimer = false};
    server_ = *server::Server::start(disk_, std::move(options), store_);
    before_ = now();
    api_ = newApi("one", *server_, store_);
    after_ = now();
    http_ =
        *raftnet::HttpServer::open("http://127.0.0.1:0", [this](raftnet::HttpCall call) {
          const milliseconds left(std::stoi(call.request().query.at("left")));
          call.request().came -= raftnet::kRequestTimeout - left;
          api_(std::move(call));
          ++queued_;
        });
  }
  ~LateRequests() override { server_->stop(); }

  int ask(const char* method, const std::string& left) const {
    httplib::Client client("127.0.0.1", http_->port());
    client.set_read_timeout(std::chrono::seconds(30));
    httplib::Request request;
    request.method = method;
    request.path = "/kv/color?left=" + left;
    const httplib::Result response = client.send(request);
    return response ? response->status : -1;
  }
  int put(const std::string& left) const { return ask("PUT", left); }
  std::string metrics() const {
    return httplib::Client("127.0.0.1", http_->port()).Get("/metrics?left=7000")->body;
  }
  // Simulates the peer as the leader of `term`, which appends and commits one entry.
  void lead(raft::Term term) {
    EXPECT_FALSE(
        server_->process({}, {.type = raftpb::MessageType::MsgApp,
                              .to = kOne,
                              .from = 2,
                              .term = term,
                              .logTerm = last_.term,
                              .index = last_.index,
                              .entries = {{.term = term, .index = last_.index + 1}},
                              .commit = last_.index + 1}));
    last_ = {.term = term, .index = last_.index + 1};
  }
  // Signals that the first write was applied, and returns whether a worker waited for it.
  // Its request ID contains the time at which the API was created, so every possible time
  // is tried.
  bool applyTheFirst() {
    for (milliseconds at = before_; at <= after_; ++at) {
      const std::uint64_t id = server::RequestIds(kOne, at).next();
      if (!store_.applied.has(id)) continue;
      store_.applied.trigger(id);
      return true;
    }
    return false;
  }
  void stop() { server_->stop(); }

  csp::Atomic<std::size_t> queued_ = 0;  // the requests that the API has taken

 private:
  static milliseconds now() {
    return std::chrono::duration_cast<milliseconds>(
        system_clock::now().time_since_epoch());
  }

  fs::MemoryDisk disk_;
  Store store_;
  std::unique_ptr<server::Server> server_;
  raftnet::HttpServer::Handle api_;
  raft::EntryId last_{.term = 1, .index = 2};  // both founders are in the log
  milliseconds before_{};
  milliseconds after_{};
  std::unique_ptr<raftnet::HttpServer> http_;
};

// The entry is applied while the worker is still proposing it, and the proposal then
// fails.
TEST_F(LateRequests, SucceedIfAppliedAtTheLastMoment) {
  csp::Thread client([&] { EXPECT_EQ(put(kAnHour), 204); });
  EXPECT_TRUE(eventually([&] { return applyTheFirst(); }));
  stop();
  client.join();
}

TEST_F(LateRequests, StopWaitingAfterTheirTimeout) {
  EXPECT_EQ(put("50"), 503);
  EXPECT_FALSE(applyTheFirst()) << "the request that timed out must no longer be waiting";
}

TEST_F(LateRequests, AreExplainedByTheMetrics) {
  EXPECT_NE(metrics().find("\netcd_server_has_leader 0\n"), std::string::npos);
  lead(2);  // processed asynchronously
  const auto hasLeader = [this] {
    return metrics().find("\netcd_server_has_leader 1\n") != std::string::npos;
  };
  EXPECT_TRUE(eventually(hasLeader));
}

// The proposal was lost with the old leader, which the next leader's first entry reveals.
TEST_F(LateRequests, FailPromptlyWhenTheLeaderChanges) {
  csp::Atomic<int> status = 0;
  lead(2);
  csp::Thread client([&] { status = put(kAnHour); });
  raft::Term term = 2;
  EXPECT_TRUE(eventually([&] {
    lead(++term);
    return status != 0;
  }));
  client.join();
  EXPECT_EQ(status, 503);
}

// All workers are busy. One of them then takes the two requests that arrived meanwhile,
// of which the first has the earlier deadline.
TEST_F(LateRequests, KeepTheirDeadlineWhenBatchedWithLaterOnes) {
  std::vector<csp::Thread> clients;
  for (const char* const method : {"PUT", "GET"}) {
    const auto add = [&](const char* left) {
      clients.emplace_back([=, this] { EXPECT_EQ(ask(method, left), 503); });
      EXPECT_TRUE(eventually([&] { return queued_ == clients.size(); }));
    };
    for (int worker = 0; worker < 4; ++worker) add("400");
    add("700");
    csp::Thread first = std::move(clients.back());
    add(kAnHour);
    first.join();
  }
  stop();
  for (csp::Thread& client : clients) {
    if (client.joinable()) client.join();
  }
}

}  // namespace
}  // namespace kv
