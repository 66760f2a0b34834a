// Stores records in immutable chunks that copies share. Tested by mvcc/bucket_test.cpp.
#include "mvcc/bucket.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"
#include "base/crc32c.hpp"

namespace mvcc {
namespace {

constexpr std::size_t kChunk = 256;  // records; limits the records that a copy duplicates
constexpr std::size_t kElement = 16;  // bytes of a record's header in a database page

}  // namespace

Bucket::Sealed::Sealed(Chunk chunk) : last(chunk.back().first) {
  chunk.shrink_to_fit();
  records = std::make_shared<const Chunk>(std::move(chunk));
}

Bucket::Iterator& Bucket::Iterator::operator++() {
  const bool isLast = ++record == bucket->chunk(chunk).size();
  if (isLast && chunk < bucket->sealed_.size()) *this = {bucket, chunk + 1, 0};
  return *this;
}

void Bucket::emplace(BucketKey at, KeyValue kv) {
  count(newest_.emplace_back(at, std::move(kv)), 1);
  if (newest_.size() == kChunk) sealed_.emplace_back(std::exchange(newest_, {}));
}

Bucket::Iterator Bucket::lowerBound(BucketKey key) const {
  const auto sealed = std::ranges::lower_bound(sealed_, key, {}, &Sealed::last);
  const auto i = static_cast<std::size_t>(sealed - sealed_.begin());
  const Chunk& records = chunk(i);
  if (records.empty()) return end();
  // Until a compaction, most revisions have one record, which gives away its position.
  const BucketKey last = sealed == sealed_.end() ? records.back().first : sealed->last;
  const std::uint64_t fromLast = static_cast<std::uint64_t>(last.revision.main) -
                                 static_cast<std::uint64_t>(key.revision.main);
  if (fromLast < records.size()) {
    const std::size_t guess = records.size() - 1 - static_cast<std::size_t>(fromLast);
    if (records[guess].first == key) return {this, i, guess};
  }
  const auto found = std::ranges::lower_bound(records, key, {}, &Record::first);
  return {this, i, static_cast<std::size_t>(found - records.begin())};
}

const KeyValue& Bucket::at(BucketKey key) const {
  const Iterator found = lowerBound(key);
  RAFT_CHECK(found != end() && (*found).first == key, "the index lists only records");
  return (*found).second;
}

// The records that stay are packed into full chunks. The chunk before them is included,
// because the previous slice of a compaction may have left it nearly empty.
void Bucket::erase(std::vector<BucketKey> gone) {
  if (gone.empty()) return;
  std::ranges::sort(gone);
  const auto goes = [&](const Record& record) {
    const bool isListed = std::ranges::binary_search(gone, record.first);
    if (isListed) count(record, -1);
    return isListed;
  };
  const std::size_t first = std::max<std::size_t>(lowerBound(gone.front()).chunk, 1) - 1;
  const std::size_t end = std::min(lowerBound(gone.back()).chunk + 1, sealed_.size());
  std::vector<Sealed> packed;
  Chunk open;
  for (std::size_t i = first; i < end; ++i) {
    for (const Record& record : chunk(i)) {
      if (!goes(record)) open.push_back(record);
      if (open.size() == kChunk) packed.emplace_back(std::exchange(open, {}));
    }
  }
  if (!open.empty()) packed.emplace_back(std::move(open));
  const auto next = sealed_.erase(sealed_.begin() + static_cast<std::ptrdiff_t>(first),
                                  sealed_.begin() + static_cast<std::ptrdiff_t>(end));
  sealed_.insert(next, packed.begin(), packed.end());
  std::erase_if(newest_, goes);
}

// Unsigned arithmetic wraps around, so adding a record -1 times subtracts it.
void Bucket::count(const Record& record, int times) {
  const std::string key = record.first.encode();
  const std::string value = record.second.encode();
  const auto often = static_cast<std::uint64_t>(times);
  size_ += static_cast<std::size_t>(times);
  bytes_ += often * (kElement + key.size() + value.size());
  sum_ += often * base::crc32c(base::crc32c(0, key), value);
}

}  // namespace mvcc
