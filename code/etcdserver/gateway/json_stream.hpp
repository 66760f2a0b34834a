// The gateway's calls that may last long, or have many requests or responses.
//
// Requests are JSON objects that follow each other in the body, or WebSocket messages.
// Each response is one line of the body, or one WebSocket message.
//
// etcd: server/embed/serve.go, which uses grpc-gateway and grpc-websocket-proxy. Tested
// by etcdserver/gateway/json_stream_test.cpp.
#pragma once

#include "etcdserver/gateway/gateway.hpp"
#include "etcdserver/gateway/json_routes.hpp"

namespace etcdserver {

/// Returns whether a call of `method` needs passOnStream(). Calls of all other methods
/// have one response, and end within seconds.
bool staysOpen(std::string_view method);

/// Passes `call` to `handle` as a stream whose first message is in `request`. It rejects
/// a call that needs a slot and gets none, or whose WebSocket handshake is invalid.
void passOnStream(const JsonRoute& route, raftnet::HttpCall call, grpc::Request request,
                  const grpc::Handle& handle, const TakeSlot& takeSlot);

}  // namespace etcdserver
