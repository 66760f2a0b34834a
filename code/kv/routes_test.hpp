// A fixture for tests of the complete responses of raftkv's routes.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "kv/api.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/metrics.hpp"
#include "rafthttp/http.hpp"
#include "raftnet/responses.hpp"

namespace kv {

// Member 1 behind its HTTP routes. Its peers never start.
class Routes : public testing::Test {
 protected:
  Routes() { flags_.dataDir = "d"; }
  ~Routes() override {
    if (server_) server_->stop();
  }

  virtual raftnet::HttpServer::Handle makeApi() {
    return newApi(flags_, *server_, store_);
  }

  // Only a cluster of one elects a leader. With no member, the cluster already exists.
  void start(raft::NodeId members) {
    server::Options options{.peer = {.id = 1, .urls = {"unix:1"}},
                            .limits = {.segmentSize = 65'536}};
    for (raft::NodeId id = 1; id <= members; ++id) {
      options.members.push_back({.id = id, .peerUrls = {base::text("unix:", id)}});
    }
    options.heartbeatInterval = std::chrono::milliseconds(members == 1 ? 2 : 60'000);
    options.electionTimeout = 5 * options.heartbeatInterval;
    options.readIndexRetry = options.electionTimeout;
    server_ = *server::Server::start(disk_, std::move(options), store_);
    while (server_->status().applied < members) csp::yield();
    const auto handle = [api = makeApi()](raftnet::HttpCall call) {
      raftnet::HttpRequest& request = call.request();
      if (request.query.contains("late")) request.came -= raftnet::kRequestTimeout;
      api(std::move(call));
    };
    http_ = *raftnet::HttpServer::open("unix:api", handle);
  }

  // Returns the status and the body. With ?late, the request's deadline has passed.
  static std::string send(const char* method, const std::string& path,
                          const std::string& body = "") {
    httplib::Request request;
    request.method = method;
    request.path = path;
    request.body = body;
    const auto client = rafthttp::newClient("unix:api", {});
    client->set_read_timeout(std::chrono::seconds(60));
    const auto response = client->send(request);
    return response ? base::text(response->status, " ", response->body) : "no response";
  }

  void receive(raftpb::Message m) {
    m.to = 1;
    m.from = 2;
    m.term = 2;
    EXPECT_FALSE(server_->process({}, std::move(m)));
  }

  // Returns the value of a metric, or -1 if it is missing.
  double metric(const std::string& name) {
    const std::string all = raftdaemon::metricsOf(flags_, *server_);
    const std::size_t at = all.find("\n" + name + " ");
    return at == std::string::npos ? -1 : std::stod(all.substr(at + name.size() + 2));
  }

  const raftdaemon::test::WorkingFolder folder_;
  raftdaemon::Flags flags_;
  fs::MemoryDisk disk_;
  Store store_;
  std::unique_ptr<server::Server> server_;
  std::unique_ptr<raftnet::HttpServer> http_;
};

}  // namespace kv
