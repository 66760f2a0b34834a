// Tested by backend/etcd_buckets_test.cpp.
#include "backend/etcd_buckets.hpp"

#include <cstdint>
#include <utility>

#include "backend/backend.hpp"
#include "etcdserverpb/codec.hpp"

namespace backend {
namespace {

// A row of the bucket `lease` without its third field, the remaining TTL.
struct GrantedLease {
  std::int64_t id = 0;
  std::int64_t ttl = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "TTL", m.ttl);
  }
};

}  // namespace

// Indexes are big-endian, so they compare as strings.
void addBuckets(Database& database, const server::Buckets& rows) {
  Rows before = database.buckets["meta"];
  for (const auto& [name, bucket] : rows) {
    for (const auto& [key, value] : bucket) database.buckets[name][key] = value;
  }
  Rows& meta = database.buckets["meta"];
  if (before["consistent_index"] <= meta["consistent_index"]) return;
  for (const char* key : {"consistent_index", "term"}) meta[key] = before[key];
}

void clearCheckpoints(Database& database) {
  for (auto& [id, row] : database.buckets["lease"]) {
    const auto lease = etcdserverpb::unmarshal<GrantedLease>(row);
    if (lease) row = etcdserverpb::marshal(*lease);
  }
}

snap::WriteState Backend::saveFileWith(const server::Buckets& rows) const {
  Database now = database();
  addBuckets(now, rows);
  return [now = std::move(now)](fs::File& file) { return backend::save(now, file); };
}

}  // namespace backend
