// The client port of a member in the page. It has the services of
// code/etcdserver/ports.hpp, but takes its calls from JavaScript.
#pragma once

#include "etcdserver/monitoring/corruption_monitor.hpp"
#include "etcdserver/v3_server.hpp"

namespace etcdserver {

class Ports {
 public:
  Ports(Service service, raftnet::HttpServer::Handle others);
  ~Ports();

  /// Opens the call `id` at a path of the JSON gateway. `request` has its credentials.
  void open(int id, std::string_view path, std::string_view json, grpc::Request request);
  void send(int id, std::string_view json);  ///< Adds a request to the stream `id`.
  void cancel(int id);  ///< Tells the services that the client has left the call `id`.

  /// Rejects new calls, transfers the leadership, and waits for the open calls.
  void drain();

  const Service service;

 private:
  class PageCall;

  std::map<int, PageCall*> calls_;
  V3Server v3_{service};
  LocalCalls::Attachment peers_{service.localCalls,
                                [this](auto call) { v3_.takeFromPeer(std::move(call)); }};
  CorruptionMonitor corruption_{service, v3_.hashes()};
};

}  // namespace etcdserver
