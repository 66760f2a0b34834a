// Tell a torn write from corruption: the records that survive after a sector of zeros.
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "raftpb/codec.hpp"
#include "server/recovery/log_tail.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace {

using wal::RecordType;

// The valid part of the log ends at entry 50, in term 2, with commit index 48.
constexpr raftpb::Term kTerm = 2;

std::string record(RecordType type, std::string_view data) {
  wal::Encoder encoder;
  encoder.encode(type, data);
  return encoder.take();
}

std::string entry(raftpb::Index index) {
  return record(RecordType::EntryType,
                marshal(raftpb::Entry{.term = kTerm, .index = index}));
}

std::string state(const raftpb::HardState& hardState) {
  return record(RecordType::StateType, marshal(hardState));
}

// A hard state that changes only the commit index.
std::string commit(raftpb::Index index) {
  return state({.term = kTerm, .commit = index});
}

std::string snapshot() {
  return record(RecordType::SnapshotType,
                marshal(wal::Snapshot{.index = 48, .term = kTerm}));
}

std::string metadata() {
  return record(RecordType::MetadataType, "a new data format");
}

std::string zeros() {
  return std::string(512, '\0');
}

// `vote` is the vote in the last valid hard state.
bool isCorrupt(const std::string& survivors, raftpb::NodeId vote = 0) {
  const server::LogEnd end{.lastIndex = 50,
                           .state = {.term = kTerm, .vote = vote, .commit = 48}};
  return server::examineTail(zeros() + survivors, end).spansWrites;
}

TEST(TornWrite, MayLeaveOneRecordOrNone) {
  EXPECT_FALSE(isCorrupt("")) << "without survivors, there is no evidence";
  EXPECT_FALSE(isCorrupt(entry(53))) << "entries 51 to 53 can be one write";
  EXPECT_FALSE(isCorrupt(snapshot())) << "a snapshot record can be the last write";
}

TEST(TornWrite, MayEndWithAnyHardState) {
  EXPECT_FALSE(isCorrupt(entry(52) + entry(53) + commit(52)))
      << "entries and then one hard state are one write";
  EXPECT_FALSE(isCorrupt(entry(52) + state({.term = 3, .vote = 1, .commit = 48})))
      << "the last record of a write may have a new term and a new vote";
}

TEST(TornWrite, MayBeginWithBufferedCommitIndexes) {
  EXPECT_FALSE(isCorrupt(commit(49) + commit(50) + entry(51) + commit(51)))
      << "two buffered commit indexes can precede the entries of a write";
  EXPECT_FALSE(isCorrupt(commit(49) + snapshot()))
      << "a buffered commit index can precede a snapshot record";
  EXPECT_FALSE(isCorrupt(commit(49) + entry(50)))
      << "a write can overwrite the uncommitted entry 50";
  EXPECT_FALSE(isCorrupt(state({.term = kTerm, .vote = 1, .commit = 49}) + entry(51), 1))
      << "the valid part already has this vote, so the hard state can be buffered";
}

TEST(TornWrite, MayLoseASectorBetweenTwoSurvivors) {
  EXPECT_FALSE(isCorrupt(commit(50) + zeros() + entry(53)))
      << "entries 51 and 52 can have been in the zeros after the hard state";
}

TEST(Corruption, IsProvedByASnapshotOrMetadataRecord) {
  EXPECT_TRUE(isCorrupt(snapshot() + entry(51)))
      << "this is corruption: a snapshot record ends its write";
  EXPECT_TRUE(isCorrupt(metadata() + commit(49)))
      << "this is corruption: a metadata record ends its write";
  EXPECT_TRUE(isCorrupt(entry(51) + snapshot()))
      << "this is corruption: a snapshot record never shares a write with entries";
}

TEST(Corruption, IsProvedByARecordAfterANewTermOrVote) {
  EXPECT_TRUE(isCorrupt(state({.term = 3, .commit = 48}) + entry(51)))
      << "this is corruption: a hard state with a new term ends its write";
  EXPECT_TRUE(isCorrupt(state({.term = kTerm, .vote = 1, .commit = 48}) + entry(51)))
      << "this is corruption: a hard state with a new vote ends its write";
}

TEST(Corruption, IsProvedByARecordAfterEntriesAndTheirHardState) {
  EXPECT_TRUE(isCorrupt(entry(51) + commit(50) + zeros() + entry(54)))
      << "this is corruption: a hard state that follows an entry ends its write";
  EXPECT_TRUE(isCorrupt(commit(51) + zeros() + entry(54)))
      << "this is corruption: entry 51 was written before the hard state that commits it";
  EXPECT_TRUE(isCorrupt(commit(50) + entry(52)))
      << "this is corruption: entry 51 can only have been written before the hard state";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Records, each with its description.
using Records = std::vector<std::pair<std::string, std::string>>;

// Returns complete writes that can follow the valid part.
std::vector<Records> singleWrites() {
  const auto e = [](raftpb::Index i) {
    return std::pair("entry " + std::to_string(i), entry(i));
  };
  const auto c = [](raftpb::Index i) {
    return std::pair("commit " + std::to_string(i), commit(i));
  };
  return {{c(49), c(50), e(51), e(52), e(53), c(53)},
          {c(49), e(50), e(51), {"new term", state({.term = 3, .commit = 51})}},
          {c(49), c(50), {"new vote", state({.term = kTerm, .vote = 1, .commit = 50})}},
          {c(49), c(50), {"new term", state({.term = 3, .commit = 50})}},
          {c(49), c(50), {"snapshot", snapshot()}},
          {c(49), c(50), {"metadata", metadata()}}};
}

// Calls `check` with the tail and its description, for every choice of lost records.
void withAnyRecordsLost(const Records& write, bool keepsLast, const auto& check) {
  const unsigned choices = 1U << (write.size() - (keepsLast ? 1 : 0));
  for (unsigned lost = 0; lost < choices && !testing::Test::HasFailure(); ++lost) {
    std::string tail, words;
    for (std::size_t i = 0; i < write.size(); ++i) {
      const bool isLost = lost >> i & 1U;
      tail += isLost ? zeros() : write[i].second;
      words += (i == 0 ? "" : ", ") + (isLost ? "zeros" : write[i].first);
    }
    check(tail, words);
  }
}

TEST(TornWrite, MayLoseAnyOfItsRecords) {
  for (const Records& write : singleWrites()) {
    withAnyRecordsLost(write, false, [](const auto& tail, const auto& words) {
      EXPECT_FALSE(isCorrupt(tail)) << "one write explains this tail: " << words;
    });
  }
}

TEST(Corruption, IsProvedByAnyRecordAfterTheEndOfAWrite) {
  const Records later = {{"an entry", entry(54)},
                         {"a hard state", state({.term = 3, .commit = 53})},
                         {"a snapshot", snapshot()},
                         {"metadata", metadata()}};
  for (const Records& write : singleWrites()) {
    withAnyRecordsLost(write, true, [&](const auto& tail, const auto& words) {
      for (const auto& [name, next] : later) {
        ASSERT_TRUE(isCorrupt(tail + next) && isCorrupt(tail + zeros() + next))
            << "this is corruption: " << name
            << " follows, directly or after zeros, the complete write: " << words;
      }
    });
  }
}

TEST(Corruption, IsProvedAnywhereInTheTail) {
  for (const std::string& gap : {std::string(), zeros()}) {
    for (const std::string& alone : {snapshot(), metadata()}) {
      ASSERT_TRUE(isCorrupt(commit(49) + entry(51) + gap + alone))
          << "this is corruption: entries share no write with a snapshot or metadata";
    }
    for (const std::string& next : {commit(50), entry(51), snapshot()}) {
      ASSERT_TRUE(isCorrupt(entry(50) + gap + commit(49) + next))
          << "this is corruption: the first hard state after an entry ends its write";
    }
    ASSERT_TRUE(isCorrupt(commit(49) + gap + commit(50) + entry(52) + entry(53)))
        << "this is corruption: entry 51 was written before the second hard state";
  }
  EXPECT_TRUE(isCorrupt(state({.term = 3, .vote = 1, .commit = 48}) + entry(51), 1))
      << "this is corruption: a new term ends its write, even with the same vote";
}

}  // namespace
