// The requests and responses of the KV service.
//
// etcd: the service KV in api/etcdserverpb/rpc.proto, which defines the field numbers and
// names. Tested by etcdserverpb/codec_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "etcdserverpb/fields.hpp"

namespace etcdserverpb {

/// The identity of the responding member, its store's revision and its Raft term.
struct ResponseHeader {
  std::uint64_t clusterId = 0;
  std::uint64_t memberId = 0;
  std::int64_t revision = 0;
  std::uint64_t raftTerm = 0;

  static void fields(auto& m, auto field) {
    field(1, "cluster_id", m.clusterId);
    field(2, "member_id", m.memberId);
    field(3, "revision", m.revision);
    field(4, "raft_term", m.raftTerm);
  }
};

/// The direction in which a range is sorted.
enum class SortOrder : std::int32_t { None, Ascend, Descend };

/// The field by which a range is sorted.
enum class SortTarget : std::int32_t { Key, Version, Create, Mod, Value };

/// A request to read a key or a range. A limit or revision filter of 0 is ignored, and
/// revision 0 means the current revision.
struct RangeRequest {
  std::string key = {};
  std::string rangeEnd = {};  ///< The end of the range; see mvcc::KeyRange.
  std::int64_t limit = 0;
  std::int64_t revision = 0;
  SortOrder sortOrder = {};
  SortTarget sortTarget = {};
  bool serializable = false;  ///< Reads the member's local state, which may be stale.
  bool keysOnly = false;
  bool countOnly = false;
  std::int64_t minModRevision = 0;
  std::int64_t maxModRevision = 0;
  std::int64_t minCreateRevision = 0;
  std::int64_t maxCreateRevision = 0;

  static void fields(auto& m, auto field) {
    field(1, "key", m.key);
    field(2, "range_end", m.rangeEnd);
    field(3, "limit", m.limit);
    field(4, "revision", m.revision);
    field(5, "sort_order", m.sortOrder);
    field(6, "sort_target", m.sortTarget);
    field(7, "serializable", m.serializable);
    field(8, "keys_only", m.keysOnly);
    field(9, "count_only", m.countOnly);
    field(10, "min_mod_revision", m.minModRevision);
    field(11, "max_mod_revision", m.maxModRevision);
    field(12, "min_create_revision", m.minCreateRevision);
    field(13, "max_create_revision", m.maxCreateRevision);
  }
};

/// The key-value pairs that a RangeRequest found.
struct RangeResponse {
  ResponseHeader header = {};
  std::vector<KeyValue> kvs = {};
  bool more = false;       ///< Whether the limit excluded some keys.
  std::int64_t count = 0;  ///< The keys in the range, ignoring limit and filters.

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "kvs", m.kvs);
    field(3, "more", m.more);
    field(4, "count", m.count);
  }
};

/// A request to write one key.
struct PutRequest {
  std::string key = {};
  base::Bytes value = {};
  std::int64_t lease = 0;
  bool prevKv = false;       ///< Returns the previous key-value pair.
  bool ignoreValue = false;  ///< Keeps the key's current value.
  bool ignoreLease = false;  ///< Keeps the key's current lease.

  static void fields(auto& m, auto field) {
    field(1, "key", m.key);
    field(2, "value", m.value);
    field(3, "lease", m.lease);
    field(4, "prev_kv", m.prevKv);
    field(5, "ignore_value", m.ignoreValue);
    field(6, "ignore_lease", m.ignoreLease);
  }
};

/// The response to a PutRequest, with the previous key-value pair if it was requested.
struct PutResponse {
  ResponseHeader header = {};
  std::optional<KeyValue> prevKv = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "prev_kv", m.prevKv);
  }
};

/// A request to delete a key or a range of keys.
struct DeleteRangeRequest {
  std::string key = {};
  std::string rangeEnd = {};
  bool prevKv = false;

  static void fields(auto& m, auto field) {
    field(1, "key", m.key);
    field(2, "range_end", m.rangeEnd);
    field(3, "prev_kv", m.prevKv);
  }
};

/// The number of deleted keys, and their last key-value pairs if they were requested.
struct DeleteRangeResponse {
  ResponseHeader header = {};
  std::int64_t deleted = 0;
  std::vector<KeyValue> prevKvs = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "deleted", m.deleted);
    field(3, "prev_kvs", m.prevKvs);
  }
};

/// A request to discard the history before a revision.
struct CompactionRequest {
  std::int64_t revision = 0;
  bool physical = false;  ///< Respond only after the records have been removed.

  static void fields(auto& m, auto field) {
    field(1, "revision", m.revision);
    field(2, "physical", m.physical);
  }
};

/// The response to a successful CompactionRequest.
struct CompactionResponse {
  ResponseHeader header = {};

  static void fields(auto& m, auto field) { field(1, "header", m.header); }
};

}  // namespace etcdserverpb
