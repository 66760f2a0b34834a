// Helpers that build requests and describe results in tests.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "apply/apply.hpp"
#include "etcdserverpb/codec.hpp"

namespace apply::test {

inline pb::PutRequest putOf(std::string key, const char* value, std::int64_t lease = 0) {
  return {.key = std::move(key), .value = value, .lease = lease};
}

inline pb::TxnRequest txnOf(std::vector<pb::Compare> compare,
                            std::vector<pb::RequestOp> success,
                            std::vector<pb::RequestOp> failure = {}) {
  return {std::move(compare), std::move(success), std::move(failure)};
}

inline pb::Compare valueIs(std::string key, const char* value) {
  return {.target = pb::CompareTarget::Value, .key = std::move(key), .value = value};
}

inline raftpb::Entry entryOf(raftpb::Index index, pb::Request request) {
  const pb::InternalRaftRequest whole{.header = {.id = 100 + index},
                                      .request = std::move(request)};
  return {.term = 1, .index = index, .data = pb::marshal(whole)};
}

// Formats keys and values as "a=1 b=2 ".
inline std::string wordsOf(const std::vector<mvcc::KeyValue>& kvs) {
  std::string words;
  for (const auto& kv : kvs) words += kv.key + "=" + std::string(kv.value) + " ";
  return words;
}

inline std::string keysOf(const State& state) {
  return wordsOf(*state.kv.range({.key = "", .end = std::string(1, '\0')}));
}

}  // namespace apply::test
