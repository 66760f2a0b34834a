// The routes that read the whole store. Tested by kv/state_api_test.cpp.
#pragma once

#include "kv/store.hpp"
#include "raftnet/http_server.hpp"
#include "server/server.hpp"

namespace kv {

/// Handles GET /keys, which lists the percent-encoded keys in order, one on each line.
/// The parameters prefix, after and limit select a part of the list.
raftnet::HttpResponse answerKeys(const raftnet::HttpRequest& request,
                                 server::Server& server, const Store& store);

/// Handles GET /snapshot, which returns a backup in the format of
/// server/recovery/backup.hpp.
raftnet::HttpResponse answerSnapshot(const raftnet::HttpRequest& request,
                                     server::Server& server);

}  // namespace kv
