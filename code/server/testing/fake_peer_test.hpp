// A peer port whose responses a test sets at run time, and which records its requests.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "rafthttp/listener.hpp"
#include "raftpb/codec.hpp"
#include "server/membership/identity.hpp"

namespace server::test {

class FakePeer {
 public:
  static constexpr int kBrokenConnection = 0;  // a status for which no response arrives

  using AddRoutes = std::function<void(httplib::Server&)>;

  struct Reply {
    int status = 200;
    std::string body = {};
    httplib::Headers headers = {};
  };

  // A peer that accepts Raft messages. Its other responses are 404 until they are set.
  FakePeer() {
    listen([this](httplib::Server& routes) {
      routes.Post("/raft", [this](const httplib::Request& in, httplib::Response& out) {
        raftpb::Message m;
        out.status = raftpb::unmarshal(in.body, m) ? 400 : 204;
        const std::lock_guard lock(lock_);
        messages_.push_back(std::move(m));
      });
    });
  }

  // A peer that reports `version` and accepts no Raft messages. The routes that
  // `addRoutes` adds take precedence over the responses that are set.
  explicit FakePeer(const std::string& version, const AddRoutes& addRoutes = {}) {
    reportVersion(version);
    listen(addRoutes);
  }

  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }

  // Sets the response to the paths that start with `prefix`. Other paths get 404.
  void set(const std::string& prefix, Reply reply) {
    const std::lock_guard lock(lock_);
    replies_[prefix] = std::move(reply);
  }

  void reportVersion(const std::string& version) {
    set("/version", {.body = R"({"etcdserver":")" + version + "\"}"});
    set("/members", {.body = "[]"});
  }

  // An empty `term` imitates etcd, which does not send that header.
  void listMembers(const std::vector<MemberInfo>& members, const std::string& term = "2",
                   const std::string& clusterId = "7") {
    Reply reply{.body = toJson(members), .headers = {{"X-Etcd-Cluster-ID", clusterId}}};
    if (!term.empty()) reply.headers.emplace(kTermHeader, term);
    set("/members", std::move(reply));
  }

  // Returns the number of GET requests for paths that start with `prefix`.
  int requests(const std::string& prefix = "/") const {
    const std::lock_guard lock(lock_);
    int count = 0;
    for (const std::string& path : paths_) count += path.starts_with(prefix);
    return count;
  }

  // Returns the Raft messages that have arrived since the last call.
  std::vector<raftpb::Message> takeMessages() {
    const std::lock_guard lock(lock_);
    return std::exchange(messages_, {});
  }

 private:
  void listen(const AddRoutes& addRoutes) {
    auto routes = rafthttp::newServer({});
    if (addRoutes) addRoutes(*routes);
    routes->Get(".*", [this](const httplib::Request& in, httplib::Response& out) {
      respond(in.path, out);
    });
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(routes));
  }

  void respond(const std::string& path, httplib::Response& out) {
    const std::lock_guard lock(lock_);
    paths_.push_back(path);
    Reply reply{.status = 404};
    for (const auto& [prefix, each] : replies_) {
      if (path.starts_with(prefix)) reply = each;
    }
    if (reply.status == kBrokenConnection) {
      const auto fail = [](std::size_t, std::size_t, httplib::DataSink&) {
        return false;
      };
      return out.set_content_provider(1, "text/plain", fail);
    }
    out.status = reply.status;
    out.headers = reply.headers;
    out.set_content(reply.body, "application/json");
  }

  mutable csp::Mutex lock_;
  std::map<std::string, Reply> replies_;
  std::vector<std::string> paths_;
  std::vector<raftpb::Message> messages_;
  std::unique_ptr<rafthttp::Listener> listener_;
};

}  // namespace server::test
