// Saves a Database in bbolt's format, and loads it. Tested by backend/database_test.cpp.
#include "backend/database.hpp"

#include <utility>

#include "bolt/reader.hpp"
#include "bolt/writer.hpp"
#include "etcdserverpb/codec.hpp"

namespace backend {
namespace {

constexpr const char* kKey = "key";

}  // namespace

Error save(const Database& database, fs::File& file) {
  bolt::Writer writer(file);
  for (const auto& [at, kv] : database.keys) {
    writer.add(at.encode(), kv.encode());
    if (writer.error()) return writer.error();
  }
  writer.endBucket(kKey);
  for (const auto& [name, rows] : database.buckets) {
    for (const auto& [key, value] : rows) writer.add(key, value);
    writer.endBucket(name);
  }
  return writer.finish();
}

Result<Database> load(const fs::File& file) {
  Database database;
  mvcc::Revision last;
  const auto take = [&](std::string_view bucket, std::string_view key,
                        std::string_view value) -> Error {
    if (bucket != kKey) {
      database.buckets[std::string(bucket)].emplace(key, value);
      return {};
    }
    const auto at = mvcc::BucketKey::decode(key);
    auto kv = etcdserverpb::unmarshal<mvcc::KeyValue>(value, {.isStrict = true});
    if (!at || !kv || at->revision <= last) return bolt::Errc::Damaged;
    last = at->revision;
    database.keys.emplace(*at, *std::move(kv));
    return {};
  };
  if (const Error error = bolt::readAll(file, take)) return error;
  return database;
}

}  // namespace backend
