// Tested by backend/backend_test.cpp.
#include "backend/backend.hpp"

#include <algorithm>
#include <utility>

#include "apply/cost.hpp"
#if STAGE >= AUTH
#include "apply/permissions.hpp"
#endif
#include "base/check.hpp"
#if STAGE >= API
#include "csp/select.hpp"
#endif

namespace backend {
namespace {

apply::BudgetFor budgetsOf([[maybe_unused]] Backend& backend) {
#if STAGE >= API
  return [&backend](std::uint64_t id) { return backend.budgetFor(id); };
#else
  return {};  // responses are unlimited
#endif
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

Result<apply::Applied> Backend::applyUnderLock(const raftpb::Entry& entry) {
  Result<apply::pb::InternalRaftRequest> decoded = apply::requestIn(entry);
  std::optional<mvcc::Store> before;  // declared first, so it is freed without the lock
  const csp::MutexLock lock(lock_);
  apply::State& state = contents_.state;
  const std::int64_t compactRev = state.kv.compactRev();
  Result<apply::Applied> done = apply::Applied();
#if STAGE >= AUTH
  const auth::HashPassword& hash = authHooks_.hashPassword;
  if (!decoded || (apply::isSmallToApply(state, decoded->request) &&
                   apply::isSmallToAuthorize(state, *decoded))) {
    const csp::MutexLock keysLock(keysLock_);
    done = apply::applyDecoded(state, entry, std::move(decoded), hash, budgetsOf(*this));
  } else {
    showReaders(before.emplace(state.kv));
    done = apply::applyDecoded(state, entry, std::move(decoded), hash, budgetsOf(*this));
    showReaders(state.kv);
    if (done) publishAuth(state.auth, done->outcome.authEvent);  // auth entries are large
  }
#else
  if (!decoded || apply::isSmallToApply(state, decoded->request)) {
    const csp::MutexLock keysLock(keysLock_);
    done = apply::applyDecoded(state, entry, std::move(decoded), budgetsOf(*this));
  } else {
    showReaders(before.emplace(state.kv));
    done = apply::applyDecoded(state, entry, std::move(decoded), budgetsOf(*this));
    showReaders(state.kv);
  }
#endif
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
  publishSummary();
  wakeCompactionWaiters();
#if STAGE >= LEASE
  announceRestore();
#endif
  return {};
}

// The cost of a snapshot file is proportional to the number of records. If the next
// snapshot waits for half as many entries as there are records, each record is written
// three times on average, however large the store gets. A compaction keeps the tombstones
// of its own revision, which must not postpone the snapshots of a store that was just
// emptied.
raftpb::Index Backend::snapshotCount() const {
  return readKeys(
      [](const mvcc::Store& kv) { return (kv.size() - recordsAtCompaction(kv)) / 2; });
}

std::optional<std::uint64_t> Backend::stateBytes() const {
  return readKeys([](const mvcc::Store& kv) { return kv.bucket().bytes(); });
}

std::optional<std::uint64_t> Backend::stateHash() const {
  return readKeys([](const mvcc::Store& kv) -> std::optional<std::uint64_t> {
    if (kv.isCompacting()) return std::nullopt;
    return kv.bucket().sum() + (static_cast<std::uint64_t>(kv.currentRev()) << 40U);
  });
}

}  // namespace backend
