// A peer port that responds to `/version` and `/members` as a test prescribes.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "rafthttp/listener.hpp"
#include "server/membership/identity.hpp"

namespace server::test {

class FakePeer {
 public:
  // `addRoutes` may add further routes, or override these two.
  explicit FakePeer(const std::string& version,
                    const std::function<void(httplib::Server&)>& addRoutes = {}) {
    auto server = rafthttp::newServer({});
    if (addRoutes) addRoutes(*server);
    server->Get("/version", [version](const auto&, httplib::Response& response) {
      response.set_content(R"({"etcdserver":")" + version + "\"}", "application/json");
    });
    server->Get("/members", [](const auto&, httplib::Response& response) {
      response.set_content("[]", "application/json");
    });
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(server));
  }

  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }

 private:
  std::unique_ptr<rafthttp::Listener> listener_;
};

}  // namespace server::test
