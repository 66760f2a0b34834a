// The designs and the mistakes that the test Raft of raft_test.hpp can be given.
#pragma once

#include <array>
#include <string_view>

#include "raftcheck/core/plan.hpp"

namespace raftcheck::test {

/// Choices that all give a correct Raft.
struct Design {
  std::string_view name = "plain";
  Features features = {.persistence = true, .exactlyOnce = true, .reset = true};
  bool reports = true;
  bool reportsCompacted = true;  ///< Otherwise the reports end at the first snapshot.
  bool noOp = false;
  bool forwards = false;
  bool preVote = false;    ///< Also ignores candidates while a leader is alive.
  bool readIndex = false;  ///< Reads bypass the log after a round of heartbeats.
  bool lease = false;      ///< Reads are local while a majority has promised not to vote.
  bool backsUpByOne = false;  ///< Each rejection causes a retry from one entry earlier.
  bool emptyHeartbeats = false;  ///< Entries follow only a request or a reply.
  bool lazy = false;             ///< Entries wait for the next heartbeat.
  bool defers = false;           ///< Syncs and messages wait for an immediate tick.
  bool opaque = false;           ///< All messages have the same type.
  bool eager = false;            ///< n0 campaigns as soon as it starts.
  bool countsTicks = false;      ///< Ignores `now`, except to ask for the next tick.
  Millis pollInterval = 0;
  Millis timeout = 150;  ///< The shortest election timeout.
  Millis spread = 150;
  Millis heartbeat = 50;
  int maxBatch = 1000;
  int maxLogEntries = 5;  ///< With `snapshots`, the applied entries that trigger one.
};

/// Typical mistakes. `exposing` gives each a design in which it has an effect.
enum class Mistake {
  None,
  AnswersByIndex,
  LocalReads,
  AlwaysTruncates,
  FixedTimeout,
  RepliesBeforeSync,
  VotesByLength,
  UncheckedHeartbeats,
  CommitsOldTerms,
  UnsavedVote,
  VoteClearedInTerm,
  DeduplicatesOnArrival,
  StaleAppendReplies,
  VotesForAnyLog,
  VotesByLastTerm,
  VotesByTermOrLength,
  VotesTwice,
  NeverClearsVote,
  CountsStaleVotes,
  CountsRepeatedVotes,
  KeepsOldVotes,
  TwoVotesWin,
  UnsavedOwnVote,
  UnsavedTerm,
  AcceptsStaleLeader,
  LeaderIgnoresNewTerm,
  IgnoresPreviousTerm,
  KeepsConflicts,
  KeepsTailAfterConflict,
  CommitsToOwnEnd,
  AcknowledgesOwnEnd,
  MatchesLeadersEnd,
  KeepsOldMatches,
  NeverBacksUp,
  TwoCopiesCommit,
  NeedsAllCopies,
  UnsavedLeaderEntry,
  UnsavedTruncation,
  UnsavedReplacement,
  UnsyncedEntries,
  AnswersBeforeCommit,
  RefusesPending,
  ComparesOnArrival,
  NoDeduplication,
  DeduplicatesOnlyLatest,
  RecomputesResults,
  SessionsOnlyAtLeader,
  ReadsBeforeOwnCommit,
  CountsOldHeartbeats,
  SnapshotLacksSessions,
  InstallsOldSnapshots,
  UnsavedSnapshot,
  NeverSendsSnapshots,
  NeverDeletesRecords,
  RefusesEverything,
  VoteSavedOnlyWithTerm,
  LeaseWithoutPromise,
  PromiseForgottenAtRestart,
  LeaseStartsAtReply,
  LeaseTooLong,
  LeaseFromOneFollower,
  ReadNamedByClient,
  UnsavedOwnSnapshot,
  LogSyncedBeforeSnapshot,
  SessionsLostAtRestart,
  SnapshotErasesLog,
  AppendsBehindSnapshot,
  VoterForgetsSnapshotTerm,
  SendsSnapshotOnce,
  RetriesSameAppend,
};

/// A mistake, and what a design needs so that the mistake is harmful.
struct MistakeCase {
  enum Needs { Nothing, EmptyHeartbeats, ReadIndex, Lease, Snapshots, SmallBatches };

  Mistake mistake;
  std::string_view name;
  Needs needs = Nothing;
};

#define RAFTCHECK_MISTAKE(name, ...)                            \
  MistakeCase {                                                 \
    Mistake::name, #name __VA_OPT__(, MistakeCase::__VA_ARGS__) \
  }
inline constexpr std::array kMistakes = {
    RAFTCHECK_MISTAKE(AnswersByIndex),
    RAFTCHECK_MISTAKE(LocalReads),
    RAFTCHECK_MISTAKE(AlwaysTruncates),
    RAFTCHECK_MISTAKE(FixedTimeout),
    RAFTCHECK_MISTAKE(RepliesBeforeSync),
    RAFTCHECK_MISTAKE(VotesByLength),
    RAFTCHECK_MISTAKE(UncheckedHeartbeats, EmptyHeartbeats),
    RAFTCHECK_MISTAKE(CommitsOldTerms, SmallBatches),
    RAFTCHECK_MISTAKE(UnsavedVote),
    RAFTCHECK_MISTAKE(VoteClearedInTerm),
    RAFTCHECK_MISTAKE(DeduplicatesOnArrival),
    RAFTCHECK_MISTAKE(StaleAppendReplies),
    RAFTCHECK_MISTAKE(VotesForAnyLog),
    RAFTCHECK_MISTAKE(VotesByLastTerm),
    RAFTCHECK_MISTAKE(VotesByTermOrLength),
    RAFTCHECK_MISTAKE(VotesTwice),
    RAFTCHECK_MISTAKE(NeverClearsVote),
    RAFTCHECK_MISTAKE(CountsStaleVotes),
    RAFTCHECK_MISTAKE(CountsRepeatedVotes),
    RAFTCHECK_MISTAKE(KeepsOldVotes),
    RAFTCHECK_MISTAKE(TwoVotesWin),
    RAFTCHECK_MISTAKE(UnsavedOwnVote),
    RAFTCHECK_MISTAKE(UnsavedTerm),
    RAFTCHECK_MISTAKE(AcceptsStaleLeader),
    RAFTCHECK_MISTAKE(LeaderIgnoresNewTerm),
    RAFTCHECK_MISTAKE(IgnoresPreviousTerm),
    RAFTCHECK_MISTAKE(KeepsConflicts),
    RAFTCHECK_MISTAKE(KeepsTailAfterConflict),
    RAFTCHECK_MISTAKE(CommitsToOwnEnd, EmptyHeartbeats),
    RAFTCHECK_MISTAKE(AcknowledgesOwnEnd, EmptyHeartbeats),
    RAFTCHECK_MISTAKE(MatchesLeadersEnd),
    RAFTCHECK_MISTAKE(KeepsOldMatches),
    RAFTCHECK_MISTAKE(NeverBacksUp),
    RAFTCHECK_MISTAKE(TwoCopiesCommit),
    RAFTCHECK_MISTAKE(NeedsAllCopies),
    RAFTCHECK_MISTAKE(UnsavedLeaderEntry),
    RAFTCHECK_MISTAKE(UnsavedTruncation),
    RAFTCHECK_MISTAKE(UnsavedReplacement),
    RAFTCHECK_MISTAKE(UnsyncedEntries),
    RAFTCHECK_MISTAKE(AnswersBeforeCommit),
    RAFTCHECK_MISTAKE(RefusesPending),
    RAFTCHECK_MISTAKE(ComparesOnArrival),
    RAFTCHECK_MISTAKE(NoDeduplication),
    RAFTCHECK_MISTAKE(DeduplicatesOnlyLatest),
    RAFTCHECK_MISTAKE(RecomputesResults),
    RAFTCHECK_MISTAKE(SessionsOnlyAtLeader),
    RAFTCHECK_MISTAKE(ReadsBeforeOwnCommit, ReadIndex),
    RAFTCHECK_MISTAKE(CountsOldHeartbeats, ReadIndex),
    RAFTCHECK_MISTAKE(SnapshotLacksSessions, Snapshots),
    RAFTCHECK_MISTAKE(InstallsOldSnapshots, Snapshots),
    RAFTCHECK_MISTAKE(UnsavedSnapshot, Snapshots),
    RAFTCHECK_MISTAKE(NeverSendsSnapshots, Snapshots),
    RAFTCHECK_MISTAKE(NeverDeletesRecords, Snapshots),
    RAFTCHECK_MISTAKE(RefusesEverything),
    RAFTCHECK_MISTAKE(VoteSavedOnlyWithTerm),
    RAFTCHECK_MISTAKE(LeaseWithoutPromise, Lease),
    RAFTCHECK_MISTAKE(PromiseForgottenAtRestart, Lease),
    RAFTCHECK_MISTAKE(LeaseStartsAtReply, Lease),
    RAFTCHECK_MISTAKE(LeaseTooLong, Lease),
    RAFTCHECK_MISTAKE(LeaseFromOneFollower, Lease),
    RAFTCHECK_MISTAKE(ReadNamedByClient, ReadIndex),
    RAFTCHECK_MISTAKE(UnsavedOwnSnapshot, Snapshots),
    RAFTCHECK_MISTAKE(LogSyncedBeforeSnapshot, Snapshots),
    RAFTCHECK_MISTAKE(SessionsLostAtRestart, Snapshots),
    RAFTCHECK_MISTAKE(SnapshotErasesLog, Snapshots),
    RAFTCHECK_MISTAKE(AppendsBehindSnapshot, Snapshots),
    RAFTCHECK_MISTAKE(VoterForgetsSnapshotTerm, Snapshots),
    RAFTCHECK_MISTAKE(SendsSnapshotOnce, Snapshots),
    RAFTCHECK_MISTAKE(RetriesSameAppend),
};
#undef RAFTCHECK_MISTAKE

/// Returns `design` with the changes that make the mistake harmful.
inline Design exposing(const MistakeCase& mistake, Design design) {
  if (mistake.needs == MistakeCase::EmptyHeartbeats) design.emptyHeartbeats = true;
  if (mistake.needs == MistakeCase::ReadIndex) design.readIndex = design.noOp = true;
  if (mistake.needs == MistakeCase::Lease) design.lease = true;
  if (mistake.needs == MistakeCase::Snapshots) design.features.snapshots = true;
  if (mistake.needs == MistakeCase::SmallBatches && design.noOp) design.maxBatch = 8;
  return design;
}

}  // namespace raftcheck::test
