// Checks the host and the origin of each HTTP request. Tested by
// etcdserver/gateway/access_control_test.cpp.
#include "etcdserver/gateway/access_control.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/gateway/json_routes.hpp"
#include "grpc/http_stream.hpp"
#include "raftnet/responses.hpp"

namespace etcdserver {
namespace {

bool isListed(const std::vector<std::string>& list, std::string_view name) {
  return list.empty() || std::ranges::any_of(list, [&](const std::string& each) {
           return each == "*" || each == name;
         });
}

// Removes the port from a Host header, and the brackets from an IPv6 address.
std::string_view hostNameOf(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && !host.ends_with(']')) {
    host = host.substr(0, colon);
  }
  const bool isIpv6 = host.starts_with('[') && host.ends_with(']');
  return isIpv6 ? host.substr(1, host.size() - 2) : host;
}

// Only an origin that equals one of the operator's is copied to the response.
void addCorsHeaders(const std::vector<std::string>& origins, raftnet::HttpCall& call) {
  raftnet::HttpHeaders& headers = call.responseHeaders();
  const bool allowsAll = isListed(origins, "*");
  const std::string_view origin = allowsAll ? "*" : call.header("Origin");
  if (!allowsAll) headers.emplace_back("Vary", "Origin");  // for caching proxies
  if (!isListed(origins, origin)) return;
  headers.emplace_back("Access-Control-Allow-Origin", origin);
  headers.emplace_back("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
  headers.emplace_back("Access-Control-Allow-Headers",
                       "accept, content-type, authorization");
}

// The gateway's clients expect every error in JSON, with a gRPC code.
raftnet::HttpResponse gatewayRejection(const raftnet::HttpResponse& rejection) {
  return jsonError({grpc::Code::ResourceExhausted,
                    rejection.status == 413
                        ? "grpc: received message larger than max; send a smaller "
                          "request or raise --max-request-bytes"
                        : "etcdserver: too many requests"});
}

}  // namespace

void AccessControl::describe(int socket, bool hasTls) {
  const csp::MutexLock locked(lock_);
  hasTls_[socket] = hasTls;
}

bool AccessControl::admit(raftnet::HttpCall& call) const {
  if (!isAllowedHost(call)) {
    call.answer(raftnet::textResponse(
        421,
        "the Host header names an unknown host; use TLS or add the host to "
        "--host-whitelist"));
    return false;
  }
  addCorsHeaders(flags_.cors, call);
  if (call.request().method == "OPTIONS") {
    call.answer({});
    return false;
  }
  const auto rejection = call.rejection();
  if (!rejection) return true;
  const bool isJson = flags_.enableGrpcGateway && isOfGateway(call.request().path);
  call.answer(isJson ? gatewayRejection(*rejection) : *rejection);
  return false;
}

bool AccessControl::isAllowedHost(const raftnet::HttpCall& call) const {
  if (isListed(flags_.hostWhitelist, hostNameOf(call.header("Host")))) return true;
  if (const auto* stream = grpc::HttpStream::of(call)) return stream->hasTls();
  const csp::MutexLock locked(lock_);
  const auto found = hasTls_.find(call.socket());
  return found != hasTls_.end() && found->second;
}

}  // namespace etcdserver
