// The state machine: a map from keys to values. Each request becomes a log entry,
// "ID METHOD PATH VALUE", and gets its response when this member applies the entry.
// Reads go through the log too, so they never return an outdated value.
#pragma once

#include <map>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>

#include "core.hpp"
#include "http.hpp"

namespace driver {

class Store {
 public:
  /// Unless `noCommit` is empty, it is the response to every request.
  explicit Store(std::string noCommit) : noCommit_(std::move(noCommit)) {}

  void serve(const Request& request) {
    const bool hasKey = request.path.starts_with("/kv/") && request.path != "/kv/";
    if (!hasKey || (request.method != "PUT" && request.method != "GET")) {
      return request.respond(400, "Use PUT /kv/KEY, GET /kv/KEY or GET /status.\n");
    }
    // The process ID distinguishes the requests of other members and of earlier starts.
    waiting_.emplace(base::text(getpid(), "-", ++requests_), Waiting{request});
  }

  /// Proposes the waiting requests once a leader is known, and ends those that time out.
  void proposeWaiting(Core& node) {
    for (auto& [id, waiting] : std::exchange(waiting_, {})) {
      auto& [request, proposedIn] = waiting;
      // A change of leader can lose a proposal. Only a read is safe to repeat.
      const bool isDue =
          proposedIn == 0 || (request.method == "GET" && proposedIn != node.term());
      if (isDue && node.lead() != raft::kNone) {
        proposedIn = node.term();
        std::ignore = node.propose(
            base::text(id, " ", request.method, " ", request.path, " ", request.body));
      }
      if (!noCommit_.empty()) {
        request.respond(501, noCommit_ + "\n");
      } else if (Clock::now() > request.deadline) {
        request.respond(504, base::text("This member did not apply the request within ",
                                        kRequestTimeout.count(),
                                        " seconds. Puts and reads need a majority, and "
                                        "a put may still take effect later.\n"));
      } else {
        waiting_.emplace(id, waiting);
      }
    }
  }

  void apply(const raftpb::Entry& entry) {
    applied_ = entry.index;
    const std::string data(entry.data.view());
    std::string id, method, path;
    std::istringstream(data) >> id >> method >> path;
    if (method == "PUT") values_[path] = data.substr(data.find(path) + path.size() + 1);
    if (!waiting_.contains(id)) return;
    const Request request = waiting_.extract(id).mapped().request;
    if (method == "PUT") return request.respond(204, "");
    if (!values_.contains(path)) return request.respond(404, "There is no such key.\n");
    request.respond(200, values_[path]);
  }

  raftpb::Index applied() const { return applied_; }

 private:
  struct Waiting {
    Request request;
    raftpb::Term proposedIn = 0;  // 0 until the request is proposed
  };

  std::string noCommit_;
  std::map<std::string, std::string> values_;  // by path
  std::map<std::string, Waiting> waiting_;     // by request ID
  int requests_ = 0;
  raftpb::Index applied_ = 0;
};

}  // namespace driver
