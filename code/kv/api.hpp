// The HTTP routes of raftkv.
//
//   PUT /kv/KEY      sets the key to the request body
//   GET /kv/KEY      a linearizable read; with ?serializable, a local read
//   DELETE /kv/KEY   deletes the key
//   GET /keys        lists keys; optional: ?prefix=P&after=KEY&limit=N
//   GET /snapshot    returns a backup: see server/recovery/backup.hpp
//
// All other paths go to raftdaemon/admin_api.hpp. Status 503 means that the request did
// not complete in time, so a write may or may not have been applied.
//
// Tested by kv/api_test.cpp.
#pragma once

#include <functional>
#include <string>

#include "kv/store.hpp"
#include "raftdaemon/flags.hpp"
#include "raftnet/http_server.hpp"
#include "server/server.hpp"

namespace kv {

/// Returns the handler for all routes of raftkv. `server` and `store` must outlive it. It
/// rejects all writes of keys while `isDataDeleted`, if given, returns true.
raftnet::HttpServer::Handle newApi(const raftdaemon::Flags& flags, server::Server& server,
                                   Store& store,
                                   std::function<bool()> isDataDeleted = {});
raftnet::HttpServer::Handle newApi(const std::string& name, server::Server& server,
                                   Store& store);

}  // namespace kv
