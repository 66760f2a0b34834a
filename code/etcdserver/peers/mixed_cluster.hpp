// What the services do differently while etcds are members of the cluster.
//
// Tested by etcdserver/peers/mixed_cluster_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// The versions that a member reports to clients.
struct ClientVersions {
  std::string server;   ///< The API that raftetcd serves, but at least `cluster`.
  std::string cluster;  ///< The cluster version.
};

/// Returns the versions for Status, `/version` and the metrics.
ClientVersions clientVersions(const server::Server& server);

/// Makes the leader clear all lease checkpoints, because the member that is about to be
/// added may be an etcd.
Error prepareForNewMember(const Service& service, const csp::Context& ctx);

/// Watches over a mixed cluster on its own thread. It warns about each etcd release that
/// lacks a fix, and it raises the NOSPACE alarm for writes that other members, etcds or
/// not, have admitted.
class EtcdMonitor {
 public:
  /// `write` receives the calls of the Alarm method.
  EtcdMonitor(Service service, grpc::Handle write);
  ~EtcdMonitor();  ///< The member must have stopped before the destructor runs.
  EtcdMonitor(const EtcdMonitor&) = delete;

 private:
  void run();
  void warn(const server::Versions& versions);
  void enforceQuota();

  const Service service_;
  const grpc::Handle write_;
  std::set<std::string> warnings_;  // those that have been logged
  std::int64_t checkedBytes_ = 0;
  std::uint64_t checkedAuthRevision_ = 0;
  csp::Thread thread_;
};

}  // namespace etcdserver
