// Opens a listener for each client URL, with the protocols that the URL serves. Tested by
// etcdserver/listeners_test.cpp.
#include "etcdserver/client_listeners.hpp"

#include <unistd.h>

#include <string>
#include <utility>

#include "raftdaemon/listeners.hpp"
#include "raftnet/responses.hpp"

namespace etcdserver {

// A limit that the operator has chosen applies to all kinds of calls alike, as in etcd.
// A higher limit than the default would be useless, because of Limits::calls.
grpc::Limits withStreamLimit(grpc::Limits limits, const raftdaemon::Flags& flags) {
  if (flags.maxConcurrentStreams == 0 || flags.maxConcurrentStreams >= limits.streams) {
    return limits;
  }
  limits.streams = flags.maxConcurrentStreams;
  limits.reservesStreams = false;
  return limits;
}

std::vector<std::unique_ptr<grpc::Server>> openClientListeners(
    const raftdaemon::Flags& flags, const grpc::Handlers& handlers,
    const std::shared_ptr<grpc::Totals>& totals) {
  std::vector<std::unique_ptr<grpc::Server>> servers;
  const auto open = [&](const char* flag, const std::string& list, grpc::Handlers its) {
    for (const auto& address : raftdaemon::listenAddresses(flag, list)) {
      its.allowsPlainText = address.allowsBoth;
      auto server = grpc::Server::open(address.url, its, totals, flags.clientTls);
      if (!server) raftdaemon::failToListen(address, server.error());
      servers.push_back(*std::move(server));
    }
  };
  grpc::Handlers forClientUrls = handlers;
  if (!flags.listenClientHttpUrl.empty()) {
    forClientUrls.http = [](int socket) { ::close(socket); };
    forClientUrls.http2 = [](raftnet::HttpCall call) {
      call.answer(raftnet::textResponse(
          415, "this port serves only gRPC; use one of --listen-client-http-urls"));
    };
  }
  grpc::Handlers forHttpUrls = handlers;
  forHttpUrls.call = [](grpc::CallPtr call) {
    call->end({grpc::Code::Unimplemented,
               "this port serves only HTTP; use one of --listen-client-urls for gRPC"});
  };
  open("--listen-client-urls", flags.listenClientUrl, std::move(forClientUrls));
  open("--listen-client-http-urls", flags.listenClientHttpUrl, std::move(forHttpUrls));
  return servers;
}

}  // namespace etcdserver
