// Reads the credentials of an HTTP request, and enforces the access rule of its route.
// Tested by etcdserver/access/access_test.cpp.
#include "etcdserver/gateway/http_access.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "auth/error.hpp"

namespace etcdserver {

// Browsers cannot set headers on a WebSocket, so they send "Bearer, TOKEN" as the list of
// subprotocols.
grpc::Credentials credentialsOf(const raftnet::HttpCall& call) {
  for (const char* name :
       {"Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization"}) {
    const std::string_view value = call.header(name);
    if (!value.empty()) return {.token = grpc::tokenIn(value)};
  }
  constexpr std::string_view kBearer = "Bearer,";
  std::string_view protocols = call.header("Sec-WebSocket-Protocol");
  if (!protocols.starts_with(kBearer)) return {};
  protocols.remove_prefix(kBearer.size());
  if (protocols.starts_with(' ')) protocols.remove_prefix(1);
  return {.token = std::string(protocols)};
}

RouteGuard::RouteGuard(const Service& service, raftnet::HttpServer::Handle serve)
    : service_(service), serve_(std::move(serve)) {}

void RouteGuard::take(raftnet::HttpCall call) {
  const raftnet::HttpRequest& request = call.request();
  const RouteRule* route = findRouteRule(request.path);
  if (route == nullptr) return call.answer(raftnet::notFound());
  const AccessRule rule = request.method == "GET" ? route->toGet : route->toChange;
  if (rule == AccessRule::Open) return serve_(std::move(call));
  std::string token = credentialsOf(call).token;
  if (!tokenQueue_.mustWait(token)) return finish(std::move(call), rule, {});
  const auto held = std::make_shared<raftnet::HttpCall>(std::move(call));
  tokenQueue_.add(
      std::move(token), held->request().came,
      [this, held, rule](Error error) { finish(std::move(*held), rule, error); });
}

void RouteGuard::finish(raftnet::HttpCall call, AccessRule rule, Error error) const {
  if (error) return call.answer(raftnet::responseFor(error));
  error = checkAccess(service_, rule, credentialsOf(call));
  if (!error) return serve_(std::move(call));
  const bool isAnonymous =
      error == auth::Errc::UserEmpty || error == auth::Errc::InvalidAuthToken;
  if (isAnonymous) call.responseHeaders().emplace_back("WWW-Authenticate", "Bearer");
  const char* const user =
      rule == AccessRule::Root ? "a user with the role root" : "a user";
  call.answer(raftnet::textResponse(
      isAnonymous ? 401 : 403,
      error.message() + "; send the token of " + user + " in the Authorization header"));
}

}  // namespace etcdserver
