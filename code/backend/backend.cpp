// Tested by backend/backend_test.cpp.
#include "backend/backend.hpp"

#include <utility>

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

}  // namespace

#if STAGE >= API
std::shared_ptr<Reservation> Backend::budgetFor(std::uint64_t id) {
  auto reservation = newReservation();
  if (!applied.has(id)) reservation->exhaust();
  return reservation;
}

#endif
Result<apply::Applied> Backend::applyUnderLock(const raftpb::Entry& entry) {
  const std::lock_guard lock(lock_);
  Result<apply::Applied> done =
      apply::applyEntry(contents_.state, entry, budgetsOf(*this));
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
  const std::lock_guard lock(lock_);
  return databaseOf(contents_);
}

snap::WriteState Backend::saveFile() const {
  return [now = database()](fs::File& file) { return backend::save(now, file); };
}

// Readers see the old state until the new one is whole: never one in between.
Error Backend::restoreFile(const fs::File& state) {
  Result<Database> loaded = load(state);
  if (!loaded) return loaded.error();
  Result<Contents> contents = contentsOf(*std::move(loaded));
  if (!contents) return contents.error();
  const std::lock_guard lock(lock_);
  std::swap(contents_, *contents);  // the old one is freed without the lock
#if STAGE >= WATCH
  notifyWatchers();
#endif
  return {};
}

// A file costs what all records cost. If the next one waits for half as many entries,
// each record is written three times on average, however large the store gets.
raftpb::Index Backend::snapshotCount() const {
  const std::lock_guard lock(lock_);
  return contents_.state.kv.size() / 2;
}

std::optional<std::uint64_t> Backend::stateHash() const {
  const std::lock_guard lock(lock_);
  const mvcc::Store& kv = contents_.state.kv;
  return kv.bucket().sum() + (static_cast<std::uint64_t>(kv.currentRev()) << 40U);
}

}  // namespace backend
