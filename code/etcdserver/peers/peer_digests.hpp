// Collects the observations for a comparison, by asking a peer for its digest.
//
// etcd: getPeerHashKVs in server/etcdserver/corrupt.go. Tested by
// etcdserver/monitoring/corruption_monitor_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "etcdserver/peers/corruption.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// etcd blocks its writes while it hashes its store, so CorruptionCheck::Default asks
/// for a new hash only up to this size.
inline constexpr std::uint64_t kMaxBytesForDefaultHash = 32U << 20U;

/// The checks, which differ in the digests that they ask for.
enum class CorruptionCheck {
  Default,      ///< The sum if the peer has one, and otherwise a hash that is cheap.
  Initial,      ///< The sum if the peer has one, and otherwise the hash.
  Periodic,     ///< The hash, for which both members read all their records.
  CompactHash,  ///< The hash that both members computed at a recent compaction.
};

/// Compares one moment of this member's state with its peers. Its functions block, but
/// hold no lock meanwhile, and they return soon after the member stops. Not thread-safe.
class PeerDigests {
 public:
  /// Takes a view of the state. `compactionHashes` must list the newest hash first.
  PeerDigests(const Service& service, CorruptionCheck check,
              std::vector<Digest> compactionHashes);

  /// Asks `peer`, and returns what the responses prove.
  Comparison compareWith(const server::MemberInfo& peer);

 private:
  struct Response {
    int status = 0;  // 0 if the peer is unreachable or belongs to another cluster
    std::string body = {};
  };

  bool catchUp() const;
  Response get(const std::string& url, const std::string& path,
               const std::string& body) const;
  Response askPeer(const server::MemberInfo& peer, const std::string& path,
                   const std::string& body = {}) const;
  Response askForHash(const server::MemberInfo& peer, std::int64_t revision) const;
  void observe(const server::MemberInfo& peer, Observations& seen);
  bool observeSum(const server::MemberInfo& peer, Observations& seen) const;
  void observeHash(const server::MemberInfo& peer, Observations& seen);
  void observeCompactionHash(const server::MemberInfo& peer, Observations& seen) const;
  void observeMetrics(const server::MemberInfo& peer, Observations& seen) const;

  const Service& service_;
  const CorruptionCheck check_;
  const std::vector<Digest> compactionHashes_;
  const bool isCurrent_;  // the view has every write that preceded the constructor
  Position position_;
  mvcc::Store view_;
  std::map<std::int64_t, std::optional<Digest>> hashes_;  // of view_, by revision
};

/// Returns the program and release that the member `id` has reported, if any.
std::optional<server::PeerVersion> reportedVersion(const server::Server& server,
                                                   raft::NodeId id);

}  // namespace etcdserver
