// Probes: /livez and /readyz, which tell a supervisor such as Kubernetes whether to
// restart a member and whether to send requests to it.
//
//   GET /readyz?verbose&exclude=non_learner     [+]data_corruption ok
//                                               [+]serializable_read ok
//                                               [+]linearizable_read ok
//                                               ok
//   GET /readyz/non_learner                     runs one check
//
// Invariant: a probe that needs no quorum never waits behind a probe that does.
//
// etcd: server/etcdserver/api/etcdhttp/health.go. Tested by
// etcdserver/monitoring/probes_test.cpp.
#pragma once

#include <string_view>
#include <vector>

#include "etcdserver/rpc/service.hpp"
#include "raftdaemon/admin_api.hpp"

namespace etcdserver {

/// Returns whether `path` is /livez or /readyz, or lies below one of them.
bool isProbePath(std::string_view path);

/// Returns whether the request has the parameter exclude=`name`, among any others.
bool isExcluded(const raftnet::HttpRequest& request, std::string_view name);

/// Serves /livez and /readyz from queues of their own. Any thread may call it.
class Probes {
 public:
  explicit Probes(const Service& service);

  /// Accepts a request for which isProbePath() is true, without blocking.
  void take(raftnet::HttpCall call);

 private:
  void respond(raftnet::HttpCall& call, Error readError) const;
  void readAndRespond(std::vector<raftnet::HttpCall> calls) const;

  const Service service_;
  raftnet::Batcher<raftnet::HttpCall> local_;
  const raftdaemon::HttpQueue linearizable_;  // one read serves a whole batch
};

}  // namespace etcdserver
