// A fuzzer for the data that describes a cluster: an entry, the members in a snapshot,
// and a response to `/version`. No input may crash a decoder, and a cluster that has
// applied any entry must survive a snapshot. To run the fuzzer, see
// raftpb/codec_fuzz.cpp.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "base/check.hpp"
#include "server/membership/cluster.hpp"
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_snapshot.hpp"
#endif
#include "server/membership/peer_version.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  std::ignore = server::peerVersionIn(bytes);
  server::Cluster cluster;
  cluster.apply({.changes = {{raftpb::ConfChangeType::ConfChangeAddNode, 1}}});
  cluster.restoreRecords(bytes);
  cluster.applyEntry(server::clusterEntryIn(bytes));
#if STAGE >= JOIN_ETCD
  std::ignore = server::checkStoreV2(bytes);
  const std::string snapshot = server::storeV2Of(cluster);
#else
  const std::string snapshot = cluster.save();
#endif
  server::Cluster restored;
  restored.restore(snapshot);
  restored.restoreRecords(snapshot);
  RAFT_CHECK(restored.save() == cluster.save(), "a snapshot keeps the whole cluster");
  return 0;
}
