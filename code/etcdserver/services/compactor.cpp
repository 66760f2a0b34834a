// Runs the slices of a compaction, and notifies the callers that wait for its end. Tested
// by etcdserver/services/compactor_test.cpp.
#include "etcdserver/services/compactor.hpp"

#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "csp/select.hpp"
#include "etcdserver/rpc/pacer.hpp"

// jemalloc's control function, which is null unless the program uses that allocator.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* oldValue,
                                     std::size_t* oldSize, void* newValue,
                                     std::size_t newSize);

namespace etcdserver {
namespace {

// After the store has shrunk, the compactor considers a release this often.
constexpr std::chrono::seconds kReleaseInterval{1};
constexpr int kReleaseAttempts = 10;

bool isClosed(const csp::RecvChannel<csp::Unit>& channel) {
  return csp::select(csp::recv(channel, [] { return true; }),
                     csp::otherwise([] { return false; }));
}

std::uint64_t storedBytes(const backend::Backend& backend) {
  return backend.readKeys([](const mvcc::Store& kv) { return kv.bucket().bytes(); });
}

std::int64_t revisionOf(const backend::Backend& backend) {
  return backend.readKeys([](const mvcc::Store& kv) { return kv.currentRev(); });
}

}  // namespace

void releaseFreeMemory() {
  if (mallctl == nullptr) {
    ::malloc_trim(0);
    return;
  }
  mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);  // 4096 means all arenas
}

// Removing a record is much slower while a view shares its leaf of the index, so no
// fixed number of records is both quick and efficient.
std::size_t nextSliceRecords(std::size_t records, csp::Duration elapsed) {
  const std::size_t next =
      elapsed > Pacer::kInterval ? records / 2 : records + records / 4;
  return std::clamp(next, kMinRecordsPerSlice, mvcc::kMaxRecordsPerSlice);
}

Compactor::Compactor(backend::Backend& backend, std::function<void()> release)
    : backend_(backend), release_(std::move(release)) {
  backend_.deferCompactions(mvcc::kMaxRecordsPerSlice);
  thread_ = csp::Thread([this] { run(); });
}

Compactor::~Compactor() {
  backend_.deferCompactions(std::nullopt);
  stop_.close();
  thread_.join();
}

void Compactor::whenFinished(std::function<void()> callback) {
  Waiter waiter{backend_.whenCompacted(), std::move(callback)};
  {
    const csp::MutexLock lock(lock_);
    waiters_.push_back(std::move(waiter));
  }
  csp::select(csp::send(backend_.compactionPending, csp::Unit(), [] {}),
              csp::otherwise([] {}));
}

// A store of steady size reuses what a compaction frees, so memory is released only when
// the store has shrunk by a third. A release can block the allocator, and with it the
// writes. It therefore happens only after a second without writes, or else at the last
// attempt. The attempts are repeated because a hash, a snapshot or the log may still hold
// records.
void Compactor::run() {
  std::uint64_t peakBytes = 0;
  int attemptsLeft = 0;
  std::int64_t revision = 0;
  csp::RecvChannel<csp::TimePoint> nextAttempt;
  const auto compact = [&] {
    peakBytes = std::max(peakBytes, storedBytes(backend_));
    removeRecords();
    const std::uint64_t bytes = storedBytes(backend_);
    if (3 * bytes >= 2 * peakBytes) return;
    peakBytes = bytes;
    attemptsLeft = kReleaseAttempts;
    revision = revisionOf(backend_);
    nextAttempt = csp::after(kReleaseInterval);
  };
  const auto attemptRelease = [&] {
    const std::int64_t before = std::exchange(revision, revisionOf(backend_));
    if (--attemptsLeft == 0 || revision == before) release_();
    nextAttempt = {};
    if (attemptsLeft > 0) nextAttempt = csp::after(kReleaseInterval);
  };
  while (!isClosed(stop_)) {
    csp::select(csp::recv(backend_.compactionPending, compact),
                csp::recv(nextAttempt, attemptRelease), csp::recv(stop_, [] {}));
  }
}

void Compactor::removeRecords() {
  Pacer pacer;
  std::size_t records = kMinRecordsPerSlice;
  while (!isClosed(stop_)) {
    const csp::TimePoint start = csp::Clock::now();
    const bool hasMore = backend_.compactSlice(records);
    records = nextSliceRecords(records, csp::Clock::now() - start);
    runCallbacks();
    if (!hasMore) return;
    pacer.betweenSlices();
  }
}

void Compactor::runCallbacks() {
  csp::MutexLock lock(lock_);
  const auto isWaiting = [](const Waiter& each) { return !isClosed(each.finished); };
  const auto first = std::partition(waiters_.begin(), waiters_.end(), isWaiting);
  const std::vector<Waiter> finished(std::make_move_iterator(first),
                                     std::make_move_iterator(waiters_.end()));
  waiters_.erase(first, waiters_.end());
  lock.unlock();
  for (const Waiter& each : finished) each.callback();
}

}  // namespace etcdserver
