// Backend: etcd's store as the state machine of a member. Its snapshot is the database
// file.
//
// One thread applies entries, while other threads read. No read waits for a long write,
// and no write waits for a long read:
//
// - A small read runs under keysLock_. A large read takes a *view*, a copy of the store
//   that shares its memory, and runs on the view without a lock. Later entries,
//   compactions and snapshots do not change a view.
// - A small entry is applied under both locks. Before a large entry, the applying thread
//   takes a view and points readers at it. It then applies the entry under lock_ alone,
//   and points readers back at the store. Readers see the whole entry or none of it.
// - Compacted records are removed in slices, each of which takes the locks briefly.
//
// The alarms and the leases' TTLs have copies, which can be read during a large entry.
//
// lock_ is taken before the other locks. No lock is held while a file is written or read.
//
// etcd: ConcurrentReadTx in server/storage/backend/backend.go. Tested by
// backend/backend_test.cpp and backend/views_test.cpp, and run by the simulator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "apply/apply.hpp"
#if STAGE >= API
#include "backend/response_memory.hpp"
#endif
#include "backend/schema.hpp"
#if STAGE >= LEASE
#include "backend/statistics.hpp"
#endif
#include "csp/thread_safety.hpp"
#if STAGE >= LEASE
#include "lease/lessor.hpp"
#endif
#include "server/driver/waits.hpp"
#include "server/storage/application.hpp"
#if STAGE >= WATCH
#include "watch/watchable_store.hpp"
#endif

namespace backend {

/// The state machine that holds etcd's store. All methods are thread-safe.
class Backend final : public server::Application {
 public:
  /// A callback that ends the program because an entry cannot be applied. It must not
  /// return.
  using Stop = std::function<void(raftpb::Index entry, Error why)>;

  explicit Backend(Stop stop = {}) : stop_(std::move(stop)) {}

  /// Calls `use` with the whole state. Entries wait meanwhile, so `use` must be short,
  /// and it must not change the state. The call waits for a large entry to be applied.
  template <class Use>
  auto read(Use use) {
    const csp::MutexLock lock(lock_);
    return use(contents_.state);
  }

  /// Calls `use` with the keys. Unlike read(), it never waits for a large entry. Entries
  /// and other reads wait meanwhile, so `use` must be short.
  template <class Use>
  auto readKeys(Use use) const {
    const csp::MutexLock lock(keysLock_);
    return use(*visible_);
  }

  /// The parts of the state that are cheap to copy.
  struct Summary {
    std::set<apply::pb::AlarmMember> alarms = {};
    std::size_t leaseCount = 0;
    std::int64_t compactRev = -1;
  };

  /// Returns the summary after the last applied entry. It never waits for a large entry.
  Summary summary() const;

  /// Returns the summary after each change of the alarms or the compaction revision since
  /// the previous call, up to 1,000 of them, followed by the current summary.
  std::vector<Summary> takeSummaries();

  /// Returns a copy of the key-value store, which later entries do not change.
  mvcc::Store view() const;

  /// Runs a range or a read-only transaction, of any size.
  apply::Outcome query(const apply::pb::Request& request,
                       apply::ResponseBudget* budget = nullptr) const;

  /// Runs a range or a read-only transaction if it is small, and otherwise returns
  /// nothing.
  std::optional<apply::Outcome> querySmall(const apply::pb::Request& request,
                                           apply::ResponseBudget* budget = nullptr) const;

  /// From now on, the caller must run the slices of a compaction with compactSlice(),
  /// except for the first slice of a small store. With nothing as the argument, applying
  /// a compaction removes all of its records, which is the default.
  void deferCompactions(std::optional<std::size_t> maxRecordsPerSlice);

  /// Removes one slice of the compacted records, and returns whether more remain.
  bool compactSlice();

  /// Like compactSlice(), but visits no more than `maxRecords` records.
  bool compactSlice(std::size_t maxRecords);

  /// Returns a channel that is closed when the records of all compactions that have been
  /// applied so far are removed.
  csp::RecvChannel<csp::Unit> whenCompacted();

  /// Receives a value when a compaction has left work for compactSlice().
  const csp::Channel<csp::Unit> compactionPending =
      csp::Channel<csp::Unit>::make(1, "compaction pending");

#if STAGE >= LEASE
  /// Like read(), for the lessor, which `use` may change.
  template <class Use>
  auto withLessor(Use use) {
    const csp::MutexLock lock(lock_);
    const csp::MutexLock lessorLock(lessorLock_);
    return use(lessor_, std::as_const(contents_.state.leases));
  }

  /// Like withLessor(), but it never waits for a large entry, and the leases have no
  /// keys.
  template <class Use>
  auto withLeaseTtls(Use use) {
    const csp::MutexLock lessorLock(lessorLock_);
    return use(lessor_, std::as_const(leaseTtls_));
  }

  Statistics statistics;  ///< Counts the keys and the operations, for the metrics.

#endif
#if STAGE >= WATCH
  /// Like read(), for the watchers, which `use` may change.
  template <class Use>
  auto withWatchers(Use use) {
    const csp::MutexLock lock(lock_);
    return use(watchable_, std::as_const(contents_.state.kv));
  }

#endif
#if STAGE >= AUTH
  /// Sets the hooks, which must happen before the first entry is applied. They run under
  /// the state's lock, so authStore() is the only method that they may call.
  void setAuthHooks(auth::Hooks hooks);

  /// Returns the users and roles after the last applied entry. Later entries do not
  /// change the result, and the call never waits for a large entry.
  std::shared_ptr<const auth::Store> authStore() const;

  /// Returns an error unless the user has `access` to every key of the lease. It waits
  /// for a large entry only if authentication is on and the user lacks the role root.
  Error checkLease(const auth::AuthInfo& info, std::int64_t id,
                   auth::Access access) const;

#endif
  /// Returns the current state in the form that is saved to a file.
  Database database() const;

  void apply(const raftpb::Entry& entry) override;

  /// Returns nothing while compacted records are being removed, because the hash covers
  /// all records and members remove them at different speeds.
  std::optional<std::uint64_t> stateHash() const override;
  raftpb::Index snapshotCount() const override;

  /// Returns the size of the records, which falls only when a removal has finished.
  std::optional<std::uint64_t> stateBytes() const override;

  // The whole state is in the database file, so the snapshot's own data is empty.
  std::string save() const override { return {}; }
  void restore(std::string_view /*nothing*/) override {}
  snap::WriteState saveFile() const override;
#if STAGE >= JOIN_ETCD
  snap::WriteState saveFileWith(const server::Buckets& rows) const override;
  bool applyAmongEtcds(const raftpb::Entry& entry,
                       const server::AskEtcds& askEtcds) override;
#endif
  Error restoreFile(const fs::File& state) override;
  std::string_view fileIn(std::string_view state) const override { return state; }

  /// Delivers the outcome of each applied request to the waiter for its request ID.
  server::WaitsFor<apply::Outcome> applied;
#if STAGE >= API

  /// Makes `revision` the current revision, and compacts all earlier ones. It is only for
  /// a restore, before the backend belongs to a member.
  void skipToRevision(std::int64_t revision);

  /// Returns the memory that this member has for responses.
  const ResponseMemory& responseMemory() const { return *responseMemory_; }

  /// Returns an empty share of the memory that this member has for responses.
  std::shared_ptr<Reservation> newReservation() const {
    return std::make_shared<Reservation>(responseMemory_);
  }

  /// Returns the budget for the response to the entry with this request ID. The budget is
  /// already exhausted if no client on this member is waiting for that entry.
  std::shared_ptr<Reservation> budgetFor(std::uint64_t id);

  /// Holds the store as it was before the latest compaction, until a thread receives it.
  const csp::Channel<std::shared_ptr<const apply::Compacted>> compactions =
      csp::Channel<std::shared_ptr<const apply::Compacted>>::make(1, "compactions");
#endif
#if STAGE >= WATCH

  /// Receives a value when a watch stream has responses to send.
  const csp::Channel<csp::Unit> watched = csp::Channel<csp::Unit>::make(1, "watched");
#endif

 private:
  Result<apply::Applied> applyUnderLock(const raftpb::Entry& entry);
  Result<apply::Applied> applyLarge(const raftpb::Entry& entry,
                                    apply::pb::InternalRaftRequest decoded,
                                    const mvcc::Store& before) RAFT_REQUIRES(lock_);
  Result<apply::Applied> applyToState(const raftpb::Entry& entry,
                                      Result<apply::pb::InternalRaftRequest> decoded)
      RAFT_REQUIRES(lock_);
  void finishRestore() RAFT_REQUIRES(lock_);
  void showReaders(const mvcc::Store& kv);
  void publishSummary() RAFT_REQUIRES(lock_);
  void startRemoval() RAFT_REQUIRES(lock_);
  bool compactSliceLocked(std::size_t maxRecords) RAFT_REQUIRES(lock_);
  void wakeCompactionWaiters() RAFT_REQUIRES(lock_);
#if STAGE >= LEASE
  void announce(const apply::Applied& done) RAFT_REQUIRES(lock_);
  void notifyLessor(const apply::pb::Request& request) RAFT_REQUIRES(lock_);
  void announceRestore() RAFT_REQUIRES(lock_);
#endif
#if STAGE >= WATCH
  void notifyWatchers() RAFT_REQUIRES(lock_);
#endif
#if STAGE >= AUTH
  void publishAuth(std::shared_ptr<const auth::Store> store,
                   const std::optional<auth::Event>& event) RAFT_REQUIRES(lock_);
#endif

  const Stop stop_;
#if STAGE >= API
  const std::shared_ptr<ResponseMemory> responseMemory_ =
      std::make_shared<ResponseMemory>();
#endif
  mutable csp::AnnotatedMutex lock_;
  Contents contents_ RAFT_GUARDED_BY(lock_);
  std::optional<std::size_t> maxRecordsPerSlice_ RAFT_GUARDED_BY(lock_);
  // Each channel is closed when the compaction at its revision has finished.
  std::map<std::int64_t, csp::Channel<csp::Unit>> compactionWaiters_
      RAFT_GUARDED_BY(lock_);
#if STAGE >= LEASE
  csp::AnnotatedMutex lessorLock_;  // taken before keysLock_
  lease::Lessor lessor_ RAFT_GUARDED_BY(lessorLock_);
  lease::Leases leaseTtls_ RAFT_GUARDED_BY(lessorLock_);  // the leases without their keys
#endif
#if STAGE >= WATCH
  watch::WatchableStore watchable_ RAFT_GUARDED_BY(lock_);
#endif
#if STAGE >= AUTH
  auth::Hooks authHooks_ RAFT_GUARDED_BY(lock_);
#endif

  // While visible_ points to the store in contents_, changing that store takes both
  // locks.
  mutable csp::AnnotatedMutex keysLock_;
  const mvcc::Store* visible_ RAFT_GUARDED_BY(keysLock_) = &contents_.state.kv;
  Summary summary_ RAFT_GUARDED_BY(keysLock_);
  std::vector<Summary> summaries_ RAFT_GUARDED_BY(keysLock_);  // see takeSummaries()
  std::uint64_t bytesBeforeRemoval_ RAFT_GUARDED_BY(keysLock_) = 0;  // see stateBytes()
#if STAGE >= AUTH
  std::shared_ptr<const auth::Store> visibleAuth_ RAFT_GUARDED_BY(keysLock_) =
      contents_.state.auth;
#endif
};

}  // namespace backend
