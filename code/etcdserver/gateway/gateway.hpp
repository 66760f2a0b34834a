// The gateway: etcd's API as JSON over HTTP, for clients without gRPC, such as curl.
//
//   POST /v3/kv/put   {"key": "Y29sb3Vy", "value": "Ymx1ZQ=="}
//
// The gateway converts a JSON request to a grpc::Call, and the response back to JSON. The
// services handle such a call like any gRPC call.
//
// etcd: api/etcdserverpb/gw. Tested by etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <variant>

#include "grpc/call.hpp"
#include "grpc/slots.hpp"
#include "raftnet/http_server.hpp"

namespace etcdserver {

/// Returns whether the gateway serves `path`.
bool isOfGateway(std::string_view path);

/// Returns the gRPC method for a path of the gateway, or an empty string if it has none.
std::string_view methodOfRoute(std::string_view path);

/// Converts the first JSON object in the body of `request` to a gRPC request, or returns
/// the status that rejects it.
std::variant<grpc::Request, grpc::Status> translate(const raftnet::HttpRequest& request);

/// Converts `call` and passes it to `handle`, or responds with an error. It does not
/// block.
void passOn(raftnet::HttpCall call, const grpc::Handle& handle);

/// Returns a slot for a call that may occupy its connection for a long time, or null if
/// such calls have reached their limit. Any thread may call it.
using TakeSlot = std::function<grpc::Slot()>;

/// Like passOn() above, but a call that must wait for memory needs a slot, and is
/// rejected if it gets none.
void passOn(raftnet::HttpCall call, const grpc::Handle& handle, TakeSlot takeSlot);

}  // namespace etcdserver
