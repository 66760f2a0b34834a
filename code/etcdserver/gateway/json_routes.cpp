// Decodes one JSON request, and formats the HTTP response for a result or an error.
// Tested by etcdserver/gateway/gateway_test.cpp.
#include "etcdserver/gateway/json_routes.hpp"

#include <utility>

namespace etcdserver {
namespace {

int httpStatusOf(grpc::Code code) {
  using enum grpc::Code;
  switch (code) {
    case InvalidArgument:
    case FailedPrecondition:
    case OutOfRange:
      return 400;
#if STAGE >= AUTH
    case Unauthenticated:
      return 401;
    case PermissionDenied:
      return 403;
#endif
    case NotFound:
      return 404;
    case ResourceExhausted:
      return 429;
    case Canceled:
      return 499;
    case Unimplemented:
      return 501;
    case Unavailable:
      return 503;
    case DeadlineExceeded:
      return 504;
    default:
      return 500;
  }
}

}  // namespace

std::variant<std::string, grpc::Status> takeRequest(const JsonRoute& route,
                                                    std::string_view& body) {
  std::string message;
  std::string wrong;
  if (route.request(parseRequest(takeJsonObject(body)), message, wrong)) return message;
  return grpc::Status{grpc::Code::InvalidArgument,
                      wrong.empty() ? "the body is not a valid JSON request"
                                    : "invalid value for " + wrong};
}

// Unlike raftnet::jsonResponse, this does not copy the text, which may be very large.
raftnet::HttpResponse jsonSuccess(std::string json, std::shared_ptr<void> held) {
  json += '\n';
  return {.body = std::move(json), .type = "application/json", .held = std::move(held)};
}

// Clients of etcd 3.4 and 3.5 read "error"; later clients read "message".
raftnet::HttpResponse jsonError(const grpc::Status& status) {
  const Json json = {
      {"error", status.message}, {"code", status.code}, {"message", status.message}};
  auto response = jsonSuccess(json.dump(-1, ' ', false, Json::error_handler_t::replace));
  response.status = httpStatusOf(status.code);
  return response;
}

// The code is not one that invites a retry, because the request has been executed.
grpc::Status statusOfUndecodable() {
  return {
      grpc::Code::Internal,
      "the request was executed, but its response cannot be converted to JSON; use gRPC"};
}

}  // namespace etcdserver
