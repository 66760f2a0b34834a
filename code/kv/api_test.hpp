// A cluster of one, and its clients.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "fs/memory_disk.hpp"
#include "kv/api.hpp"
#include "rafthttp/http.hpp"

namespace kv {

class Api : public testing::Test {
 protected:
  explicit Api(const raftdaemon::Flags& flags = {}) {
    server::Options options{
        .peer = {.id = 0xabc, .clusterId = 7, .urls = {"http://127.0.0.1:1"}},
        .members = {{.id = 0xabc, .name = "one", .peerUrls = {"http://127.0.0.1:1"}}},
        .heartbeatInterval = std::chrono::milliseconds(5),
        .electionTimeout = std::chrono::milliseconds(50),
        .limits = {.segmentSize = 65'536},
        .strictReconfigCheck = flags.strictReconfigCheck};
    server_ = *server::Server::start(disk_, std::move(options), store_);
    raftdaemon::Flags named = flags;
    named.name = "one";
    const auto handle = [this,
                         api = newApi(named, *server_, store_)](raftnet::HttpCall call) {
      if (isPatient_) call.request().came += std::chrono::hours(1);
      api(std::move(call));
      ++queued_;
    };
    http_ = *raftnet::HttpServer::open("http://127.0.0.1:0", handle);
    client_ = std::make_unique<httplib::Client>("127.0.0.1", http_->port());
  }
  ~Api() override { server_->stop(); }

  std::string get(const std::string& path) { return client_->Get(path)->body; }
  int put(const std::string& key, const std::string& value) {
    return client_->Put("/kv/" + key, value, "text/plain")->status;
  }
  int port() const { return http_->port(); }
  httplib::Client& client() { return *client_; }
  server::Server& server() { return *server_; }

  csp::Atomic<bool> isPatient_ =
      false;                     // whether requests get an hour until they time out
  csp::Atomic<int> queued_ = 0;  // the requests that the API has taken

 private:
  fs::MemoryDisk disk_;
  Store store_;
  std::unique_ptr<server::Server> server_;
  std::unique_ptr<raftnet::HttpServer> http_;
  std::unique_ptr<httplib::Client> client_;
};

}  // namespace kv
