// Responds to the Hash call and to /debug/vars. Tested by
// etcdserver/gateway/gateway_test.cpp.
#include "etcdserver/services/diagnostics.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

#include "base/crc32c.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserverpb/maintenance.hpp"

namespace etcdserver {

// The bucket `meta` is left out, because it has the index and term of the last entry,
// which change without any request.
void answerHash(const Service& service, grpc::Call& call) {
  pb::HashKVResponse response{.header = {.revision = service.revision()}};
  const backend::Database database = service.backend.database();
  const auto add = [&response](std::string_view key, std::string_view value) {
    response.hash = base::crc32c(base::crc32c(response.hash, key), value);
  };
  add("key", {});  // as for the other buckets, the name precedes the rows
  for (const auto& [at, kv] : database.keys) {
    add(at.encode(), kv.encode());
    response.header.revision = std::max(response.header.revision, at.revision.main);
  }
  for (const auto& [name, rows] : database.buckets) {
    if (name == "meta" || rows.empty()) continue;
    add(name, {});
    for (const auto& [key, value] : rows) add(key, value);
  }
  service.answer(call, response);  // HashResponse has the first two fields of this type
}

raftnet::HttpResponse debugVars(const Service& service) {
  Json arguments = Json::array();
  std::ifstream commandLine("/proc/self/cmdline");
  for (std::string each; std::getline(commandLine, each, '\0');) {
    arguments.push_back(each);
  }
  const Json variables = {
      {"cmdline", arguments},
      {"file_descriptor_limit", ::sysconf(_SC_OPEN_MAX)},
      {"raft.status", Json::parse(raft::marshalJSON(service.server.status()))}};
  return raftnet::jsonResponse(
      200, variables.dump(-1, ' ', false, Json::error_handler_t::replace));
}

}  // namespace etcdserver
