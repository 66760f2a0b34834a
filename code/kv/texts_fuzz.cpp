// A fuzzer for the parsers of text from peers, clients and operators: member lists, URLs,
// IDs, versions and etcd's snapshots. Each input must be parsed or rejected. To run the
// fuzzer, see raftpb/codec_fuzz.cpp.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.hpp"
#include "kv/store.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/ids.hpp"
#include "rafthttp/merge.hpp"
#include "rafthttp/urls.hpp"
#include "server/membership/identity.hpp"
#include "server/membership/store_v2.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  (void)rafthttp::idFromString(text);
  (void)rafthttp::versionOf(text);
  (void)rafthttp::addressOf(text);
  if (const auto path = rafthttp::socketPathOf(text))
    (void)rafthttp::unixAddressOf(*path);
  (void)server::membersInStore(text);
  (void)raftdaemon::integerIn(text);
  (void)raftdaemon::withPlainScheme(text);
#if STAGE >= WATCH
  RAFT_CHECK(raftdaemon::millisIn(text).value_or(0) >= 0, "no time runs backwards");
#endif
  if (const auto members = server::initialCluster(text, "token")) {
    RAFT_CHECK(server::membersIn(server::toJson(*members)), "what we say, we read");
  }
  if (const auto members = server::membersIn(text)) {
    const auto again = server::membersIn(server::toJson(*members));
    RAFT_CHECK(again && *again == *members, "what we say, we read");
  }
  if (const auto request = kv::Request::decode(text)) {
    RAFT_CHECK(kv::Request::decode(request->encode()) == request, "what we say, we read");
  }
  const auto [members, state] = rafthttp::split(text);
  RAFT_CHECK(members.size() + state.size() <= text.size(), "no more than there is");
  return 0;
}
