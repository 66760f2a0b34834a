// Caller: sends HTTP requests to one peer, one at a time.
//
// A peer may have several URLs. The Caller uses one URL until a request fails, and then
// moves on to the next URL.
//
// etcd: urlpick.go. Tested by rafthttp/peer_test.cpp.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"
#include "rafthttp/config.hpp"
#include "rafthttp/error.hpp"
#include "rafthttp/http.hpp"

namespace rafthttp {

/// Sends requests to one peer. One thread makes the calls; any thread may call stop().
class Caller {
 public:
  Caller(const Config& config, raft::NodeId peer, std::vector<std::string> urls);

  using Request = std::function<httplib::Result(httplib::Client& client,
                                                const httplib::Headers& headers)>;

  /// Runs `request` on a connection from the Config's pool. Returns an error if the peer
  /// could not be reached or rejected the request.
  Error call(const Request& request);

  /// Cancels the call in flight, and makes all later calls fail.
  void stop();
  bool isStopped();  ///< Returns whether stop() has been called.

 private:
  const Config& config_;
  const raft::NodeId peer_;
  const std::vector<std::string> urls_;
  std::size_t picked_ = 0;

  csp::AnnotatedMutex lock_;
  httplib::Client* client_ RAFT_GUARDED_BY(lock_) = nullptr;  // of the call in flight
  bool isStopped_ RAFT_GUARDED_BY(lock_) = false;
};

}  // namespace rafthttp
