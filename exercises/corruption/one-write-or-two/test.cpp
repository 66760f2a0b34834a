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
