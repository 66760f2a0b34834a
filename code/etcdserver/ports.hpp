// Ports: the protocols and routes that raftetcd serves at each of its client addresses.
//
//   gRPC                               etcd's API
//   POST /v3/...                       etcd's API in JSON
//   GET /debug/vars                    see etcdserver/services/diagnostics.hpp
//   GET /health, /version, /metrics    as in etcd
//   GET /livez, /readyz                as in etcd; see etcdserver/monitoring/probes.hpp
//   /members, /status, /events         as in raftkv; see raftdaemon/admin_api.hpp
//
// The routes other than gRPC are the same over HTTP/1 and HTTP/2.
//
// etcd: server/embed/serve.go. Tested by etcdserver/v3_server_test.cpp and
// etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <memory>
#include <vector>

#include "etcdserver/gateway/access_control.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/monitoring/corruption_monitor.hpp"
#endif
#if STAGE >= AUTH
#include "etcdserver/gateway/http_access.hpp"
#endif
#include "etcdserver/monitoring/probes.hpp"
#include "etcdserver/v3_server.hpp"
#include "grpc/server.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// The client ports of a member, which serve requests from construction on.
class Ports {
 public:
  /// `others` receives the HTTP requests for the routes that raftetcd shares with raftkv.
  /// Exits the program if it cannot listen at an address.
  Ports(Service service, raftnet::HttpServer::Handle others);
  ~Ports();  ///< The member must have stopped before the destructor runs.
  Ports(const Ports&) = delete;

  /// Returns the port of the first client URL.
  int port() const { return servers_.front()->port(); }

  /// Stops accepting clients, transfers the leadership, ends the open streams, and waits
  /// for the other calls for at most raftnet::kRequestTimeout. Call it before the member
  /// stops.
  void drain();

 private:
  void dispatch(grpc::CallPtr call);
  void take(raftnet::HttpCall call);
  void route(raftnet::HttpCall call);
  grpc::Slot takeHttp1Slot();
  void takeHttp1Json(grpc::CallPtr call);
  void answer(raftnet::HttpCall call);
  std::string metrics() const;
  void announce() const;

  const Service service_;
  const raftnet::HttpServer::Handle others_;
  const std::shared_ptr<grpc::Totals> totals_;
  AccessControl access_{service_.flags};
  V3Server v3_;
#if STAGE >= JOIN_ETCD
  LocalCalls::Attachment peers_{service_.localCalls,
                                [this](auto call) { v3_.takeFromPeer(std::move(call)); }};
  CorruptionMonitor corruption_{service_, v3_.hashes()};  // before any client port opens
#endif
  Probes livezAndReadyz_{service_};
  raftnet::Batcher<raftnet::HttpCall> metrics_;
  raftnet::Batcher<raftnet::HttpCall> probes_;  // /health and /version
#if STAGE >= AUTH
  RouteGuard guard_{service_, [this](auto call) { route(std::move(call)); }};
#endif
  std::unique_ptr<raftnet::HttpServer> http_;
  std::vector<std::unique_ptr<grpc::Server>> servers_;
  std::vector<std::unique_ptr<raftnet::HttpServer>> metricsPorts_;
  csp::Thread announcer_;
};

}  // namespace etcdserver
