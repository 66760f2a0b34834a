// The values that members exchange to compare their data, and their encodings.
//
// There are two kinds of digest. The *hash* is etcd's HashKV, which reads every record.
// The *sum* adds up the records' checksums. The store updates it with each change, so it
// costs almost nothing, but only raftetcd has it.
//
// etcd: server/storage/mvcc/hash.go. Tested by etcdserver/peers/digests_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "apply/state.hpp"
#include "raft/logger.hpp"

namespace etcdserver {

/// How far a member has come. A peer's position lacks what the peer has not revealed.
struct Position {
  /// The member had applied at least this entry when the other fields were read.
  std::optional<std::int64_t> applied = {};
  std::optional<std::int64_t> revision = {};
  std::optional<std::int64_t> compactRevision = {};  ///< It is 0 before any compaction.
  std::optional<std::int64_t> authRevision = {};

  bool operator==(const Position&) const = default;
};

/// A digest of the records up to `revision` that a compaction has left.
struct Digest {
  std::int64_t revision = 0;
  std::int64_t compactRevision = -1;
  std::uint64_t value = 0;

  /// Returns whether both digests cover the same records, unless a member has diverged.
  bool isComparableWith(const Digest& other) const {
    return revision == other.revision && compactRevision == other.compactRevision;
  }
  bool operator==(const Digest&) const = default;
};

/// The contents of a peer's response.
struct PeerReport {
  Position position = {};
  std::optional<Digest> digest = {};

  bool operator==(const PeerReport&) const = default;
};

/// Returns the position of `state`, with all fields set.
Position positionOf(const apply::State& state);

/// Returns the sum at `revision`. Returns nothing if the store lacks that revision, is
/// removing compacted records, or has too many newer records to subtract cheaply.
std::optional<Digest> sumAt(const mvcc::Store& kv, std::int64_t revision);

/// Returns whether every etcd computes the same hash at `revision`, which must be
/// readable. If a compacted store has no keys, etcd's hash depends on its release and on
/// the progress of the compaction.
bool hasStableHash(const mvcc::Store& kv, std::int64_t revision);

/// Returns the hash at `revision`, or nothing if the store has no stable hash there.
std::optional<Digest> hashAt(const mvcc::Store& kv, std::int64_t revision);

/// Encodes a response of the route kSumPath.
std::string encodeSumResponse(const PeerReport& report);

/// Decodes a response of the route kSumPath. Returns nothing if it is malformed.
std::optional<PeerReport> decodeSumResponse(std::string_view body);

/// Decodes etcd's response to a request for the hash at `revision`, where 0 means the
/// peer's current revision. Returns nothing if the response is malformed.
std::optional<PeerReport> decodeHashResponse(std::string_view body,
                                             std::int64_t revision);

/// Reads a position from two successive responses of etcd's `/metrics`, because etcd
/// collects the values of one response in no particular order. Returns nothing unless
/// both responses come from the member `id`.
std::optional<Position> positionInMetrics(std::string_view first, std::string_view second,
                                          raft::NodeId id);

}  // namespace etcdserver
