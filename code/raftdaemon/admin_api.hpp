// The administrative HTTP routes, which all three programs serve.
//
//   GET /members              lists the members
//   POST /members             adds {"name": "four", "peerURLs": [...], "isLearner": true}
//   PUT /members/ID           changes a member's URLs to {"peerURLs": [...]}
//   POST /members/ID/promote  makes a learner a voter
//   DELETE /members/ID        removes a member
//   GET /status               the Raft state, and a hash of the state machine
//   GET /health               the health check, in etcd's format
//   GET /events?since=N       recent Raft messages and role changes
//   GET /metrics              Prometheus metrics, under etcd's names
//
// Tested by kv/api_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "raftdaemon/flags.hpp"
#if STAGE >= API
#include "raftnet/batcher.hpp"
#endif
#include "raftnet/http_server.hpp"
#include "raftnet/worker_pool.hpp"
#include "server/server.hpp"

namespace raftdaemon {

/// The error text for a write that is rejected because the member's data is deleted.
inline constexpr const char* kDataDeleted =
    "this member rejects writes, because its data on the disk has been deleted or "
    "replaced; do not stop the member, and follow the error in its log";

/// What a program adds to the responses of the administrative routes.
struct ApplicationInfo {
  /// Lines that describe the program's own routes. GET / prints them first.
  std::string paths = {};

  /// Returns the program's own metrics, which GET /metrics appends.
  std::function<std::string()> metrics = [] { return std::string(); };

  /// The pool that serves the routes. A program with routes of its own passes its pool.
  std::shared_ptr<raftnet::WorkerPool> workers = std::make_shared<raftnet::WorkerPool>();
};

/// Returns the handler for the routes above, which responds with 404 to any other path.
/// `server` must outlive the handler.
raftnet::HttpServer::Handle newMemberApi(const Flags& flags, server::Server& server,
                                         const ApplicationInfo& application = {});

#if STAGE >= API
/// A queue of HTTP calls.
using HttpQueue = std::shared_ptr<raftnet::Batcher<raftnet::HttpCall>>;

/// Returns `queue` with a timer that ends the waiting calls whose clients have left.
/// During an outage, all workers wait for Raft, and those calls would keep their memory
/// and their connections. `hasLeft` must not block.
HttpQueue withoutDeparted(const HttpQueue& queue,
                          const std::function<bool(const raftnet::HttpRequest&)>&
                              hasLeft = &raftnet::HttpRequest::isOver);

#endif
}  // namespace raftdaemon
