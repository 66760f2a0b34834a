// Applies entries, runs reads and the slices of a compaction, and saves and restores the
// state, each under the locks that backend.hpp describes. It starts no thread:
// etcdserver::Compactor or a test calls compactSlice.
//
// Tested by backend/backend_test.cpp and backend/views_test.cpp.
#include "backend/backend.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "apply/cost.hpp"
#if STAGE >= AUTH
#include "apply/permissions.hpp"
#endif
#include "apply/range.hpp"
#include "apply/txn.hpp"
#include "base/check.hpp"
#include "csp/select.hpp"

namespace backend {
namespace {

apply::BudgetFor budgetsOf([[maybe_unused]] Backend& backend) {
#if STAGE >= API
  return [&backend](std::uint64_t id) { return backend.budgetFor(id); };
#else
  return {};  // responses are unlimited
#endif
}

bool isSmallEntry(const apply::State& state, const apply::pb::InternalRaftRequest& r) {
#if STAGE >= AUTH
  return apply::isSmallToApply(state, r.request) && apply::isSmallToAuthorize(state, r);
#else
  return apply::isSmallToApply(state, r.request);
#endif
}

// A read changes nothing, so it needs no entry, and no alarm forbids it.
apply::Outcome runQuery(const mvcc::Store& kv, const apply::pb::Request& request,
                        apply::ResponseBudget* budget) {
  if (const auto* range = std::get_if<apply::pb::RangeRequest>(&request)) {
    return apply::outcomeOf(apply::range(kv, *range, budget));
  }
  const auto* txn = std::get_if<apply::pb::TxnRequest>(&request);
  RAFT_CHECK(txn != nullptr, "a query is a range or a transaction");
  return apply::outcomeOf(apply::readOnlyTxn(kv, *txn, budget));
}

// Counts the records of the compacted revision by an exponential and a binary search. The
// records of one revision are numbered from 0.
std::size_t recordsAtCompaction(const mvcc::Store& kv) {
  const auto has = [&kv](std::int64_t number) {
    const auto found = kv.bucket().lowerBound({{kv.compactRev(), number}});
    return found != kv.bucket().end() && (*found).first.revision.main == kv.compactRev();
  };
  std::int64_t count = 0;
  std::int64_t step = 1;
  for (; has(count + step - 1); step *= 2) count += step;
  for (step /= 2; step > 0; step /= 2) {
    if (has(count + step - 1)) count += step;
  }
  return std::min(static_cast<std::size_t>(count), kv.size());
}

}  // namespace

#if STAGE >= API
std::shared_ptr<Reservation> Backend::budgetFor(std::uint64_t id) {
  auto reservation = newReservation();
  reservation->deferAcquisition();
  if (!applied.has(id)) reservation->exhaust();
  return reservation;
}

// A store's revision is never below its compaction revision, which is also saved.
void Backend::skipToRevision(std::int64_t revision) {
  const csp::MutexLock lock(lock_);
  const csp::MutexLock keysLock(keysLock_);
  mvcc::Store& kv = contents_.state.kv;
  RAFT_CHECK(revision > kv.currentRev(), "revisions only increase");
  kv = mvcc::Store(kv.bucket(), revision);
}

#endif
void Backend::showReaders(const mvcc::Store& kv) {
  const csp::MutexLock lock(keysLock_);
  visible_ = &kv;
}

void Backend::publishSummary() {
  constexpr std::size_t kMaxSummaries = 1000;
  const apply::State& state = contents_.state;
  const csp::MutexLock lock(keysLock_);
  const bool hasChanged =
      summary_.alarms != state.alarms || summary_.compactRev != state.kv.compactRev();
  summary_ = {state.alarms, state.leases.size(), state.kv.compactRev()};
  if (hasChanged && summaries_.size() < kMaxSummaries) summaries_.push_back(summary_);
}

std::vector<Backend::Summary> Backend::takeSummaries() {
  const csp::MutexLock lock(keysLock_);
  summaries_.push_back(summary_);
  return std::exchange(summaries_, {});
}

Backend::Summary Backend::summary() const {
  const csp::MutexLock lock(keysLock_);
  return summary_;
}

mvcc::Store Backend::view() const {
  return readKeys([](const mvcc::Store& kv) { return kv; });
}

std::optional<apply::Outcome> Backend::querySmall(const apply::pb::Request& request,
                                                  apply::ResponseBudget* budget) const {
  return readKeys([&](const mvcc::Store& kv) -> std::optional<apply::Outcome> {
    if (!apply::isSmall(kv, request)) return std::nullopt;
    return runQuery(kv, request, budget);
  });
}

apply::Outcome Backend::query(const apply::pb::Request& request,
                              apply::ResponseBudget* budget) const {
  if (auto outcome = querySmall(request, budget)) return *std::move(outcome);
  return runQuery(view(), request, budget);
}

Result<apply::Applied> Backend::applyToState(
    const raftpb::Entry& entry, Result<apply::pb::InternalRaftRequest> decoded) {
#if STAGE >= AUTH
  return apply::applyDecoded(contents_.state, entry, std::move(decoded),
                             authHooks_.hashPassword, budgetsOf(*this));
#else
  return apply::applyDecoded(contents_.state, entry, std::move(decoded),
                             budgetsOf(*this));
#endif
}

Result<apply::Applied> Backend::applyLarge(const raftpb::Entry& entry,
                                           apply::pb::InternalRaftRequest decoded,
                                           const mvcc::Store& before) {
  showReaders(before);
  Result<apply::Applied> done = applyToState(entry, std::move(decoded));
  showReaders(contents_.state.kv);
#if STAGE >= AUTH
  // Every entry that changes users or roles counts as large.
  if (done) publishAuth(contents_.state.auth, done->outcome.authEvent);
#endif
  return done;
}

Result<apply::Applied> Backend::applyUnderLock(const raftpb::Entry& entry) {
  Result<apply::pb::InternalRaftRequest> decoded = apply::requestIn(entry);
  std::optional<mvcc::Store> before;  // declared first, so it is freed without the lock
  const csp::MutexLock lock(lock_);
  apply::State& state = contents_.state;
  const std::int64_t compactRev = state.kv.compactRev();
  Result<apply::Applied> done = apply::Applied();
  if (!decoded || isSmallEntry(state, *decoded)) {
    const csp::MutexLock keysLock(keysLock_);
    done = applyToState(entry, std::move(decoded));
  } else {
    done = applyLarge(entry, *std::move(decoded), before.emplace(state.kv));
  }
  publishSummary();
  if (state.kv.compactRev() != compactRev) startRemoval();
#if STAGE >= LEASE
  if (done) announce(*done);
#endif
  return done;
}

void Backend::apply(const raftpb::Entry& entry) {
  Result<apply::Applied> done = applyUnderLock(entry);
  if (!done && stop_) stop_(entry.index, done.error());
  RAFT_CHECK(done, "a member must stop at an entry that it cannot apply");
#if STAGE >= API
  if (done->outcome.compacted) {
    csp::select(csp::recv(compactions, [] {}), csp::otherwise([] {}));
    compactions.send(std::move(done->outcome.compacted));
  }
#endif
  applied.trigger(done->id, std::move(done->outcome));
}

void Backend::deferCompactions(std::optional<std::size_t> maxRecordsPerSlice) {
  const csp::MutexLock lock(lock_);
  const csp::MutexLock keysLock(keysLock_);
  maxRecordsPerSlice_ = maxRecordsPerSlice;
  contents_.state.kv.deferRemoval(maxRecordsPerSlice.has_value());
}

// Only a small store runs its first slice at once, so that it is never seen half
// compacted. In a large store, the slice would copy many nodes that a view still shares.
void Backend::startRemoval() {
  const mvcc::Store& kv = contents_.state.kv;
  {
    const csp::MutexLock keysLock(keysLock_);
    bytesBeforeRemoval_ = kv.bucket().bytes();
  }
  const bool isLong = kv.isCompacting() && kv.size() > apply::kMaxSmallRequestKeys;
  if (!isLong && !compactSliceLocked(SIZE_MAX)) return;
  csp::select(csp::send(compactionPending, csp::Unit(), [] {}), csp::otherwise([] {}));
}

bool Backend::compactSlice() {
  return compactSlice(SIZE_MAX);
}

bool Backend::compactSlice(std::size_t maxRecords) {
  const csp::MutexLock lock(lock_);
  return compactSliceLocked(maxRecords);
}

bool Backend::compactSliceLocked(std::size_t maxRecords) {
  mvcc::Store& kv = contents_.state.kv;
  {
    const csp::MutexLock keysLock(keysLock_);
    kv.compactSlice(
        std::min(maxRecords, maxRecordsPerSlice_.value_or(mvcc::kMaxRecordsPerSlice)));
  }
  wakeCompactionWaiters();
  return kv.isCompacting();
}

csp::RecvChannel<csp::Unit> Backend::whenCompacted() {
  const csp::MutexLock lock(lock_);
  auto& waiter = compactionWaiters_[contents_.state.kv.compactRev()];
  if (!waiter) waiter = csp::Channel<csp::Unit>::make(0, "compacted");
  const csp::RecvChannel<csp::Unit> finished = waiter;
  wakeCompactionWaiters();
  return finished;
}

void Backend::wakeCompactionWaiters() {
  const auto end =
      compactionWaiters_.upper_bound(contents_.state.kv.finishedCompactRev());
  for (auto waiter = compactionWaiters_.begin(); waiter != end; ++waiter) {
    waiter->second.close();
  }
  compactionWaiters_.erase(compactionWaiters_.begin(), end);
}

Database Backend::database() const {
  const csp::MutexLock lock(lock_);
  return databaseOf(contents_);
}

snap::WriteState Backend::saveFile() const {
  return [now = database()](fs::File& file) { return backend::save(now, file); };
}

// Readers see the old state until the new state is complete, and never a mixture.
Error Backend::restoreFile(const fs::File& state) {
  Result<Database> loaded = load(state);
  if (!loaded) return loaded.error();
  Result<Contents> contents = contentsOf(*std::move(loaded));
  if (!contents) return contents.error();
  const csp::MutexLock lock(lock_);
  contents->state.kv.deferRemoval(maxRecordsPerSlice_.has_value());
#if STAGE >= AUTH
  // The new permissions take effect before any reader can see the new keys.
  const apply::State& restored = contents->state;
  publishAuth(restored.auth, auth::Event{.kind = auth::Event::Kind::Restored,
                                         .index = restored.consistentIndex,
                                         .store = restored.auth});
#endif
  {
    const csp::MutexLock keysLock(keysLock_);
    std::swap(contents_, *contents);  // the old state is freed without the locks
  }
  finishRestore();
  return {};
}

void Backend::finishRestore() {
  publishSummary();
  wakeCompactionWaiters();
#if STAGE >= LEASE
  announceRestore();
#endif
}

// The cost of a snapshot file is proportional to the number of records. If the next
// snapshot waits for half as many entries as there are records, each record is written
// twice on average, however large the store grows. A compaction keeps the tombstones
// of its own revision, which must not postpone the snapshots of a store that was just
// emptied.
raftpb::Index Backend::snapshotCount() const {
  return readKeys(
      [](const mvcc::Store& kv) { return (kv.size() - recordsAtCompaction(kv)) / 2; });
}

// The server takes snapshots when the size falls. If it saw the size fall gradually, it
// would write several large files, each of which the next slices make obsolete.
std::optional<std::uint64_t> Backend::stateBytes() const {
  const csp::MutexLock lock(keysLock_);
  const std::uint64_t bytes = visible_->bucket().bytes();
  return visible_->isCompacting() ? std::max(bytes, bytesBeforeRemoval_) : bytes;
}

std::optional<std::uint64_t> Backend::stateHash() const {
  return readKeys([](const mvcc::Store& kv) -> std::optional<std::uint64_t> {
    if (kv.isCompacting()) return std::nullopt;
    return kv.bucket().sum() + (static_cast<std::uint64_t>(kv.currentRev()) << 40U);
  });
}

}  // namespace backend
