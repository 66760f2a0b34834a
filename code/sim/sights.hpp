// Sights: counts how often each rare situation occurred. A situation that never occurred
// has not been tested.
//
// Tested by sim/sim_test.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sim {

/// The situations, each with its name in `kNames`.
enum class Sight : std::uint8_t {
  LeaderCrashed,
  FollowerCrashed,
  CandidateCrashed,
  Restarted,
  WriteLost,
  WriteTorn,
  WorkLost,
  LetterLost,
  LetterRepeated,
  LetterLate,
  LetterOvertaken,
  LetterOfOldTerm,
  LetterCutOff,
  LeaderCutOff,
  TwoLeaders,
  TwoCandidates,
  DiskReplaced,
  SnapshotSent,
  SnapshotTaken,
  SnapshotAndEntries,
  Compacted,
  JointEntered,
  JointLeft,
  LearnerMade,
  MemberRemoved,
  LeaderRemoved,
  LeaderSteppedDown,
  VoteRefused,
  PreVoteAsked,
  TransferMade,
  ReadConfirmed,
  ReadForwarded,
  ProposalRefused,
  OldTermCommitted,
  AppendOfOldTerm,
  FarBehind,
#if STAGE >= THREE_PROCESSES
  WrittenAside,
  DiskFull,
  ChangeRefused,
  RemovedCameBack,
  StartCutOff,
  DamageRefused,
  DamageSurvived,
  DamageRepaired,
  DamageUndetectable,
  ApplyQueueFull,
#endif
#if STAGE >= API
  FastRead,
#endif
#if STAGE >= LEASE
  LeaseRenewed,
  LeaseRanOut,
  LeaseCheckpointed,
  RoundInGrace,
  RoundOfOldTerm,
#endif
#if STAGE >= WATCH
  WatcherBehind,
  WatcherCompacted,
  WatcherMoved,
#endif
#if STAGE >= AUTH
  WritePermitted,
  WriteDenied,
  AuthRevisionOld,
  LeaseRevokedAsRoot,
#endif
  Count,
};

/// The description of each Sight, in the order of the enumerators.
constexpr std::array<std::string_view, static_cast<std::size_t>(Sight::Count)> kNames = {
    "a leader crashed",
    "a follower crashed",
    "a candidate crashed",
    "a node came back",
    "a crash took a write",
    "a power cut left half a write",
    "a crash took applying",
    "a message was lost",
    "a message came twice",
    "a message came late",
    "a message was overtaken",
    "a message of an older term came",
    "a message met a cut",
    "a leader was cut off",
    "two led at once",
    "two campaigned at once",
    "a disk lost its end",
    "a snapshot was sent",
    "a snapshot was taken",
    "a snapshot and entries came in one Ready",
    "a log was compacted",
    "a joint change began",
    "a joint change ended",
    "a learner was made",
    "a member was removed",
    "a leader was removed",
    "a leader that nobody heard stepped down",
    "a vote was refused",
    "a node asked before it campaigned",
    "leadership was handed over",
    "a read was confirmed",
    "a read went through a follower",
    "a proposal was refused",
    "an entry of an older term was committed",
    "a write of an older term was reported",
    "a follower needed what was compacted",
#if STAGE >= THREE_PROCESSES
    "a snapshot was written aside",
    "a disk was full",
    "the members refused a change",
    "a removed member came back from an old copy",
    "the power failed while a member started",
    "a member refused a damaged directory",
    "a damaged directory still had every write",
    "a member went on with a repaired directory",
    "damage could not be told from a crash",
    "a full apply queue dropped a message",
#endif
#if STAGE >= API
    "a read bypassed the leader's Ready thread",
#endif
#if STAGE >= LEASE
    "a lease was kept alive",
    "a lease ran out",
    "a lease got a checkpoint",
    "a lessor's round asked no majority",
    "a leader's round outlived its term",
#endif
#if STAGE >= WATCH
    "a watcher fell behind",
    "a watcher's past was compacted",
    "a watcher went on at another member",
#endif
#if STAGE >= AUTH
    "a user's write was permitted",
    "a user's write was denied",
    "a write had an old auth revision",
    "a lease expired while authentication was on",
#endif
};

/// A counter for each Sight.
class Sights {
 public:
  /// Counts one occurrence of `sight`.
  void saw(Sight sight) { ++counts_[static_cast<std::size_t>(sight)]; }
  /// Returns the count of the situation at index `place` of kNames.
  std::uint64_t count(std::size_t place) const { return counts_[place]; }
  /// Returns how many different situations have occurred.
  std::size_t kinds() const {
    return kNames.size() - static_cast<std::size_t>(std::ranges::count(counts_, 0u));
  }
  /// Adds the counts of another run.
  void add(const Sights& other) {
    for (std::size_t n = 0; n < counts_.size(); ++n) counts_[n] += other.counts_[n];
  }

 private:
  std::array<std::uint64_t, kNames.size()> counts_ = {};
};

}  // namespace sim
