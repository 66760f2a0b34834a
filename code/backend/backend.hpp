// Backend: etcd's store as the application of a member. Its snapshot is the database
// file.
//
//   the loop     applies entries, and takes a copy of the database when it is time
//   aside        writes that copy to its file, while the loop goes on
//   clients      read, and wait for what becomes of their entries
//
// The lock is held for one request at a time, and never while a file is written or read.
//
// Tested by backend/backend_test.cpp, and played by the simulator.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#if STAGE >= LEASE
#include <utility>
#endif

#include "apply/apply.hpp"
#if STAGE >= API
#include "backend/response_memory.hpp"
#endif
#include "backend/schema.hpp"
#include "csp/machine.hpp"
#if STAGE >= LEASE
#include "lease/lessor.hpp"
#endif
#include "server/application.hpp"
#include "server/waits.hpp"
#if STAGE >= WATCH
#include "watch/watchable_store.hpp"
#endif

namespace backend {

/// Any thread may call it.
class Backend final : public server::Application {
 public:
  /// Ends the program, because this entry can't be applied. It does not return.
  using Stop = std::function<void(raftpb::Index entry, Error why)>;

  explicit Backend(Stop stop = {}) : stop_(std::move(stop)) {}

  /// Calls `use` with the state, which nobody changes meanwhile. Nor may `use`.
  template <class Use>
  auto read(Use use) {
    const std::lock_guard lock(lock_);
    return use(contents_.state);
  }

#if STAGE >= LEASE
  /// The same for the lessor, which `use` may change.
  template <class Use>
  auto withLessor(Use use) {
    const std::lock_guard lock(lock_);
    return use(lessor_, std::as_const(contents_.state.leases));
  }

#endif
#if STAGE >= WATCH
  /// And for the watchers.
  template <class Use>
  auto withWatchers(Use use) {
    const std::lock_guard lock(lock_);
    return use(watchable_, std::as_const(contents_.state.kv));
  }

#endif
  Database database() const;  ///< as it is now

  void apply(const raftpb::Entry& entry) override;
  std::optional<std::uint64_t> stateHash() const override;
  raftpb::Index snapshotCount() const override;

  // All of the state is in the file.
  std::string save() const override { return {}; }
  void restore(std::string_view /*nothing*/) override {}
  snap::WriteState saveFile() const override;
  Error restoreFile(const fs::File& state) override;
  std::string_view fileIn(std::string_view state) const override { return state; }

  server::WaitsFor<apply::Outcome> applied;  ///< for the ids of requests
#if STAGE >= API

  /// Returns an empty share of the memory that this member has for responses.
  std::shared_ptr<Reservation> newReservation() const {
    return std::make_shared<Reservation>(responseMemory_);
  }

  /// Returns the budget for the response to the entry with this request ID. The budget is
  /// already exhausted if no client on this member is waiting for that entry.
  std::shared_ptr<Reservation> budgetFor(std::uint64_t id);

  /// The last compaction, until somebody takes it.
  const csp::Channel<std::shared_ptr<const apply::Compacted>> compactions =
      csp::Channel<std::shared_ptr<const apply::Compacted>>::make(1, "compactions");
#endif
#if STAGE >= WATCH

  /// Has something in it when a stream of watchers is ready.
  const csp::Channel<csp::Unit> watched = csp::Channel<csp::Unit>::make(1, "watched");
#endif

 private:
  Result<apply::Applied> applyUnderLock(const raftpb::Entry& entry);
#if STAGE >= LEASE
  void announce(const apply::Applied& done);
#endif
#if STAGE >= WATCH
  void notifyWatchers();
#endif

  const Stop stop_;
#if STAGE >= API
  const std::shared_ptr<ResponseMemory> responseMemory_ =
      std::make_shared<ResponseMemory>();
#endif
  mutable csp::Mutex lock_;
  Contents contents_;
#if STAGE >= LEASE
  lease::Lessor lessor_;
#endif
#if STAGE >= WATCH
  watch::WatchableStore watchable_;
#endif
};

}  // namespace backend
