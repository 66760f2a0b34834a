// Store: the state machine of a simulated member. It is either raftkv's store, or etcd's
// store with its database file.
//
// Tested by sim/process_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backend/backend.hpp"
#include "kv/store.hpp"
#if STAGE >= LEASE
#include "lease/rounds.hpp"
#endif

namespace sim {

#if STAGE >= LEASE
/// The simulator's progress in performing the actions that lease::Rounds requests.
struct LessorsRound {
  /// The steps of a round, in order.
  enum class Step : std::uint8_t { None, Asked, Confirmed, Decided, Proposed };

  Step step = Step::None;  ///< The last step that the round has completed.
  raftpb::Term term = 0;
  lease::Millis began = 0;
  lease::Round gathered = {};
  std::vector<etcdserverpb::Request> requests = {};
  std::function<bool()> isApplied = {};
  unsigned ticks = 0;           ///< Ticks since the round began or last proposed.
  std::uint64_t requestId = 0;  ///< The ID of the proposal, or 0 if it needs a new ID.
  bool hasReads = false;        ///< The batch needs a confirmation of its own.
};

#endif
/// The state machine of one member.
class Store {
 public:
  explicit Store(bool isEtcds) : isEtcds_(isEtcds) {}

  /// Returns the selected store as the member's application.
  server::Application& application();

  /// Returns the entry data for proposal `number`: a write of one key, in a format no
  /// newer than `newestFormat`.
  std::string entryOf(std::uint64_t number, const std::string& key,
                      const std::string& value,
                      unsigned newestFormat = rafthttp::kNewestFormat) const;

  /// Returns a compaction to propose instead of write `number`, for every eleventh
  /// proposal to etcd's store. Otherwise returns nothing.
  std::optional<std::string> chore(std::uint64_t number);

  /// Returns a function that reports whether this member has applied proposal `number`.
  std::function<bool()> waitFor(std::uint64_t number);

  /// Returns this member's current value of `key`, if any.
  std::optional<std::string> get(const std::string& key);
  /// Returns the hash of the state: see server::Application.
  std::optional<std::uint64_t> stateHash() const;

#if STAGE >= LEASE
  /// Returns etcd's store, or null if the member uses raftkv's store.
  backend::Backend* etcds() { return isEtcds_ ? &etcds_ : nullptr; }

  lease::Rounds rounds{0};  ///< Adds no election timeout, which would hide errors.
  LessorsRound round;       ///< The round that is in progress.
  /// The term and start time of the last round that a majority confirmed.
  std::pair<raftpb::Term, lease::Millis> confirmed;

#endif
 private:
  const bool isEtcds_;
  kv::Store ours_;
  backend::Backend etcds_;
};

}  // namespace sim
