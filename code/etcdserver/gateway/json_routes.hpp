// The parts of the gateway that its single responses and its streams share.
//
// Tested by etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "etcdserver/encoding/json.hpp"
#include "grpc/status.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// A path of the gateway, its gRPC method, and the conversions of its messages.
struct JsonRoute {
  std::string_view path;  ///< The part after /v3.
  const char* method;
  /// Encodes a request as protobuf. Returns false if it is invalid: see fromJson().
  bool (*request)(const RequestJson& json, std::string& bytes, std::string& wrong);
  /// Returns a response as JSON, or nullopt if the bytes cannot be decoded.
  std::optional<std::string> (*response)(std::string_view bytes);
};

#if STAGE >= AUTH
/// Returns all routes of the gateway.
std::span<const JsonRoute> jsonRoutes();

#endif
/// Removes the first request from `body` and returns it as protobuf, or returns the
/// status that rejects it.
std::variant<std::string, grpc::Status> takeRequest(const JsonRoute& route,
                                                    std::string_view& body);

/// Returns the response with the body `json`, which keeps `held` until it has been sent.
raftnet::HttpResponse jsonSuccess(std::string json, std::shared_ptr<void> held = {});

/// Returns the HTTP response that reports the error `status`.
raftnet::HttpResponse jsonError(const grpc::Status& status);

/// Returns the error for a response that JsonRoute::response cannot convert.
grpc::Status statusOfUndecodable();

}  // namespace etcdserver
