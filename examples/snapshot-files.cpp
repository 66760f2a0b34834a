// The story of the chapter "Snapshot files": a follower with 5 entries saves the leader's
// snapshot at index 90. The expectations are the claims of the chapter's text.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "fs/memory_disk.hpp"
#include "snap/disk_storage.hpp"
#include "story.hpp"

namespace story {
namespace {

using fs::MemoryDisk;
using snap::DiskStorage;
using Outcomes = std::vector<std::string>;

constexpr std::uint64_t kSegmentBytes = 1'000'000;  // for about 9,000 entries
constexpr std::uint64_t kSmallSegmentBytes = 8192;
const std::string kOldLog = "log 1/t1..5/t1, term 1, commit 5";

raftpb::Entries entries(Index first, Index last, raft::Term term,
                        std::size_t bytes = 98) {
  raftpb::Entries all;
  for (Index i = first; i <= last; ++i) {
    all.push_back({.term = term, .index = i, .data = std::string(bytes, 'x')});
  }
  return all;
}

raftpb::Snapshot snapshot(Index index, raft::Term term) {
  return {.data = std::string("the state"),
          .metadata = {.confState = {.voters = {1, 2, 3}}, .index = index, .term = term}};
}

// Returns the storage of a follower in term 1 that has committed 5 entries.
DiskStorage follower(MemoryDisk& disk, Index last = 5,
                     std::uint64_t segmentBytes = kSmallSegmentBytes) {
  DiskStorage storage = *DiskStorage::create(disk, "member 2", segmentBytes);
  EXPECT_FALSE(storage.save({.term = 1, .commit = 5}, entries(1, last, 1, 1)));
  return storage;
}

// Lists the entries as one range for each term.
std::string ranges(const raftpb::Entries& log) {
  std::string line;
  for (std::size_t i = 0; i < log.size(); ++i) {
    const bool isFirst = i == 0 || log[i - 1].term != log[i].term;
    const bool isLast = i + 1 == log.size() || log[i + 1].term != log[i].term;
    if (isFirst || isLast)
      line += (isFirst ? " " : "..") + entryId(log[i].index, log[i].term);
  }
  return line;
}

std::string restart(MemoryDisk& disk, std::uint64_t segmentBytes = kSmallSegmentBytes) {
  snap::Found found;
  const auto storage = DiskStorage::open(disk, found, segmentBytes);
  if (!storage) return "refuses to start: " + storage.error().message();
  const raftpb::SnapshotMetadata& at = found.snapshot.metadata;
  std::string line;
  if (at.index != 0) line = text("snapshot ", entryId(at.index, at.term), ", ");
  if (!found.entries.empty()) line += text("log", ranges(found.entries), ", ");
  return text(line, "term ", found.state.term, ", commit ", found.state.commit);
}

// Adds what a restart can find after a power cut now.
void cutPower(const MemoryDisk& disk, Outcomes& outcomes) {
  disk.powerCuts([&](MemoryDisk& after) {
    const std::string outcome = restart(after);
    if (std::ranges::count(outcomes, outcome) == 0) outcomes.push_back(outcome);
  });
}

void report(const std::string& heading, const Outcomes& outcomes) {
  say(heading);
  for (const std::string& each : outcomes) say("  ", each);
}

// Saves snapshot 90 of `term` and the `later` entries, with a power cut after each
// change.
Outcomes receive(MemoryDisk& disk, DiskStorage& storage, raft::Term term,
                 const raftpb::Entries& later = {}) {
  Outcomes outcomes;
  cutPower(disk, outcomes);
  disk.afterEachChange([&] { cutPower(disk, outcomes); });
  const raftpb::HardState state = {.term = term, .commit = 90 + later.size()};
  EXPECT_FALSE(storage.save(state, later, snapshot(90, term)));
  disk.afterEachChange([] {});
  return outcomes;
}

TEST(Pictures, Task) {
  drawLanes(
      "task",
      {{.label = "before",
        .bars = {{.from = 0, .to = 5, .look = "filled"}},
        .above = {{.at = 5, .text = "commit index 5, in the WAL"}}},
       {.label = "after",
        .bars =
            {{.from = 0, .to = 90, .text = "snapshot, in its own file", .look = "focus"}},
        .above = {{.at = 90, .text = "commit index 90, in the WAL"}}}},
      {.legend = {{.text = "entries, in the WAL", .look = "filled"}}}, "index", {5, 90});
}

TEST(Example, NewTerm) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  const Outcomes outcomes = receive(disk, storage, 2);
  report("after a power cut during the save, a restart finds one of:", outcomes);
  EXPECT_EQ(outcomes, (Outcomes{kOldLog, "snapshot 90/t2, term 2, commit 90"}))
      << "a restart must find either the old state or the new state";
}

TEST(Example, SameTerm) {
  MemoryDisk disk;
  DiskStorage storage = follower(disk);
  receive(disk, storage, 1);
  Outcomes outcomes;
  cutPower(disk, outcomes);
  report("save has returned; after a power cut, a restart finds:", outcomes);
  EXPECT_EQ(outcomes, Outcomes{"snapshot 90/t1, term 1, commit 90"})
      << "an acknowledged snapshot must survive a power cut";
}

TEST(Example, WithEntries) {
  for (const Index last : {5, 92}) {
    MemoryDisk disk;
    DiskStorage storage = follower(disk, last);
    const Outcomes outcomes = receive(disk, storage, 2, entries(91, 92, 2, 600));
    report(text("a follower whose log ended at ", entryId(last, 1), " finds one of:"),
           outcomes);
    for (const std::string& each : outcomes) {
      EXPECT_TRUE(each == text("log 1/t1..", last, "/t1, term 1, commit 5") ||
                  each.starts_with("snapshot 90/t2"))
          << "the new entries must not survive without their snapshot";
    }
  }
}

void runTo30000(DiskStorage storage) {
  EXPECT_FALSE(storage.save({.term = 2, .commit = 90}, {}, snapshot(90, 2)));
  for (Index first = 91, last = 1'000; last <= 30'000; first = last + 1, last += 1'000) {
    EXPECT_FALSE(storage.save({.term = 2, .commit = last}, entries(first, last, 2)));
    if (last % 10'000 == 0) EXPECT_FALSE(storage.save({}, {}, snapshot(last, 2)));
  }
}

// Changes one byte of the snapshot file `name`.
void damage(MemoryDisk& disk, const std::string& name) {
  const auto file = disk.open(name);
  ASSERT_TRUE(file) << "the snapshot file " << name << " must exist";
  EXPECT_FALSE((*file)->write(12, "?"));
}

TEST(Example, DamagedLocal) {
  MemoryDisk disk;
  runTo30000(follower(disk, 5, kSegmentBytes));
  damage(disk, "0000000000000002-0000000000007530.snap");
  const std::string outcome = restart(disk, kSegmentBytes);
  report("snapshot 30000 is damaged; a restart finds:", {outcome});
  EXPECT_EQ(outcome, "snapshot 20000/t2, log 20001/t2..30000/t2, term 2, commit 30000")
      << "the older snapshot and the WAL must replace a damaged local snapshot";
}

TEST(Example, DamagedReceived) {
  MemoryDisk intact;
  EXPECT_FALSE(follower(intact).save({.term = 2, .commit = 90}, {}, snapshot(90, 2)));
  const std::string found = restart(intact);
  report("snapshot 90 is intact; a restart finds:", {found});
  EXPECT_EQ(found, "snapshot 90/t2, term 2, commit 90")
      << "a follower must start from an intact snapshot";

  for (const Index last : {5, 92}) {
    MemoryDisk disk;
    EXPECT_FALSE(
        follower(disk, last).save({.term = 2, .commit = 90}, {}, snapshot(90, 2)));
    damage(disk, "0000000000000002-000000000000005a.snap");
    const std::string outcome = restart(disk);
    report(text("snapshot 90 is damaged; the follower whose log ended at ",
                entryId(last, 1), ":"),
           {outcome});
    EXPECT_EQ(outcome, "refuses to start: snap: no available snapshot")
        << "a follower must not start without the snapshot that it has acknowledged";
  }
}

TEST(Example, WholeStory) {
  MemoryDisk disk;
  runTo30000(follower(disk, 5, kSegmentBytes));
  disk.powerCuts([](MemoryDisk& after) {
    const std::vector<std::string> names = *after.names();
    for (const std::string& name : names) say(name);
    say("restart: ", restart(after, kSegmentBytes));
  });
  EXPECT_EQ(*disk.names(),
            (std::vector<std::string>{"0000000000000002-0000000000004651.wal",
                                      "0000000000000002-0000000000004e20.snap",
                                      "0000000000000002-0000000000007530.snap",
                                      "0000000000000003-0000000000006979.wal"}))
      << "two snapshots must remain, with the segments from 18,001 and from 27,001";
}

}  // namespace
}  // namespace story
