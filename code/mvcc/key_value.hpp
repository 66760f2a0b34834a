// KeyValue: a key, its value, and the metadata that a client receives with them.
//
// etcd: mvccpb.KeyValue, api/mvccpb/kv.proto. Tested by mvcc/key_value_test.cpp.
#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.hpp"

namespace mvcc {

/// The state of a key after one change. In a tombstone, only `key` is set.
struct KeyValue {
  std::string key = {};
  std::int64_t createRevision = 0;  ///< The revision of the put that created the key.
  std::int64_t modRevision = 0;     ///< The revision of the key's latest put.
  std::int64_t version = 0;         ///< The number of puts since the key was created.
  base::Bytes value = {};
  std::int64_t lease = 0;  ///< The ID of the lease that the key is attached to, or 0.

  /// Returns the protobuf encoding that etcd's database stores.
  std::string encode() const;
  bool operator==(const KeyValue&) const = default;
};

}  // namespace mvcc
