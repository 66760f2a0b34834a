// Chunks that are shared, and never changed. Tested by mvcc/bucket_test.cpp.
#include "mvcc/bucket.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"
#include "base/crc32c.hpp"

namespace mvcc {
namespace {

constexpr std::size_t kChunk = 256;   // records; a copy copies fewer than that
constexpr std::size_t kElement = 16;  // bytes with which a page points to a record

}  // namespace

Bucket::Iterator& Bucket::Iterator::operator++() {
  const bool isLast = ++record == bucket->chunk(chunk).size();
  if (isLast && chunk < bucket->full_.size()) *this = {bucket, chunk + 1, 0};
  return *this;
}

void Bucket::emplace(BucketKey at, KeyValue kv) {
  count(newest_.emplace_back(at, std::move(kv)), 1);
  if (newest_.size() < kChunk) return;
  full_.push_back(std::make_shared<const Chunk>(std::exchange(newest_, {})));
}

const KeyValue& Bucket::at(BucketKey key) const {
  const auto isOlder = [&](const Record& record) { return record.first < key; };
  const auto full =
      std::partition_point(full_.begin(), full_.end(),
                           [&](const auto& each) { return isOlder(each->back()); });
  const Chunk& records = full == full_.end() ? newest_ : **full;
  const auto found = std::partition_point(records.begin(), records.end(), isOlder);
  RAFT_CHECK(found != records.end() && found->first == key, "the index names no others");
  return found->second;
}

#if STAGE >= WATCH
Bucket::Iterator Bucket::from(std::int64_t revision) const {
  const auto isOlder = [&](const Record& each) {
    return each.first.revision.main < revision;
  };
  const auto full =
      std::partition_point(full_.begin(), full_.end(),
                           [&](const auto& each) { return isOlder(each->back()); });
  const auto at = static_cast<std::size_t>(full - full_.begin());
  const auto found = std::partition_point(chunk(at).begin(), chunk(at).end(), isOlder);
  return {this, at, static_cast<std::size_t>(found - chunk(at).begin())};
}

#endif
void Bucket::erase(std::vector<BucketKey> gone) {
  std::sort(gone.begin(), gone.end());
  for (std::shared_ptr<const Chunk>& each : full_) {
    const auto first = std::lower_bound(gone.begin(), gone.end(), each->front().first);
    if (first == gone.end() || *first > each->back().first) continue;
    each = std::make_shared<const Chunk>(without(*each, gone));
  }
  std::erase_if(full_, [](const auto& each) { return each->empty(); });
  newest_ = without(newest_, gone);
}

Bucket::Chunk Bucket::without(const Chunk& chunk, const std::vector<BucketKey>& gone) {
  Chunk left;
  for (const Record& record : chunk) {
    const bool goes = std::binary_search(gone.begin(), gone.end(), record.first);
    goes ? count(record, -1) : left.push_back(record);
  }
  return left;
}

// Numbers without a sign wrap around, so -1 times takes away.
void Bucket::count(const Record& record, int times) {
  const std::string key = record.first.encode();
  const std::string value = record.second.encode();
  const auto often = static_cast<std::uint64_t>(times);
  size_ += static_cast<std::size_t>(times);
  bytes_ += often * (kElement + key.size() + value.size());
  sum_ += often * base::crc32c(base::crc32c(0, key), value);
}

}  // namespace mvcc
