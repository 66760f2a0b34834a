// The HTTP endpoints that a member serves at its peer URL.
//
//   POST /raft                      receives one message
//   POST /raft/snapshot             receives a MsgSnap, followed by the state
//   GET  /raft/stream/message/<id>  an endless response with messages for that member
//   GET  /raft/stream/msgapp/<id>   the same for MsgApp
//   GET  /raft/probing, /version    report that the member is up, and its version
//
// etcd: http.go in server/etcdserver/api/rafthttp. Tested by rafthttp/handler_test.cpp.
#pragma once

#include "rafthttp/http.hpp"
#include "rafthttp/transport.hpp"

namespace rafthttp {

/// Adds the peer endpoints to `server`. The transport must outlive the server. Stop the
/// transport before the server, because the streams end only when the transport stops.
void handle(httplib::Server& server, Transport& transport);

}  // namespace rafthttp
