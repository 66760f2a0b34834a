// The story of the chapter "Detecting corruption": member 3 starts from damaged logs. The
// expectations are the claims of the chapter's text.
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "fs/memory_disk.hpp"
#include "server/recovery/recovery.hpp"
#include "snap/disk_storage.hpp"
#include "story.hpp"
#include "wal/files.hpp"

namespace story {
namespace {

using fs::kSector;
using fs::MemoryDisk;
using snap::DiskStorage;
using Files = std::map<std::string, std::string>;
using Counts = std::map<std::string, int>;

constexpr std::uint64_t kSegmentBytes = 32'768;
constexpr std::size_t kFrameOverhead = 28, kStateBytes = 24;
const std::string kSegment = wal::nameOf({0, 0});
const std::string kRefusal = "refuses to start";

// Returns entries whose frames have `frameBytes` bytes each.
raftpb::Entries entries(Index first, Index last, std::size_t frameBytes = 32,
                        raft::Term term = 1) {
  raftpb::Entries all;
  for (Index i = first; i <= last; ++i) {
    all.push_back({.term = term,
                   .index = i,
                   .data = std::string(frameBytes - kFrameOverhead, 'x')});
  }
  return all;
}

raftpb::HardState commit(Index index, raft::Term term = 1) {
  return {.term = term, .commit = index};
}

raftpb::Snapshot snapshot(Index index) {
  return {.data = std::string("the state"),
          .metadata = {.confState = {.voters = {1, 2, 3}}, .index = index, .term = 1}};
}

Files filesOn(MemoryDisk& disk) {
  Files files;
  const std::vector<std::string> names = *disk.names();
  for (const std::string& name : names) {
    const fs::FilePtr file = *disk.open(name);
    files[name] = *file->read(0, *file->size());
  }
  return files;
}

MemoryDisk diskWith(const Files& files) {
  MemoryDisk disk;
  for (const auto& [name, bytes] : files)
    EXPECT_FALSE((*disk.create(name))->write(0, bytes));
  return disk;
}

// Member 3 before the damage.
struct Writer {
  void save(const raftpb::HardState& state, const raftpb::Entries& some,
            const raftpb::Snapshot& saved = {}) {
    EXPECT_FALSE(storage.save(state, some, saved));
  }

  // Writes the entries up to 119, so that `spare` bytes of the last sector stay free.
  void upTo119(Index committed = 118, std::size_t spare = 0, Index first = 1) {
    save(commit(committed - 1), entries(first, 118));
    const std::size_t rest = 2 * kSector - storage.log_.offset_ % kSector;
    save(commit(committed), entries(119, 119, rest - kStateBytes - spare));
    end = storage.log_.offset_;
    EXPECT_EQ((end + spare) % kSector, 0U);
  }

  Files files() {
    Files found;
    disk.powerCuts([&](MemoryDisk& after) { found = filesOn(after); });
    return found;
  }

  // Returns the files with zeros in the sector after entry 119.
  Files zeroed() {
    Files found = files();
    found[kSegment].replace(end, kSector, kSector, '\0');
    return found;
  }

  // Returns every distinct directory that a power cut during one save can leave.
  std::set<Files> cutPowerDuring(const raftpb::HardState& state,
                                 const raftpb::Entries& some,
                                 const raftpb::Snapshot& saved = {}) {
    std::set<Files> found;
    disk.afterEachChange([&] {
      disk.powerCuts([&](MemoryDisk& after) { found.insert(filesOn(after)); });
    });
    save(state, some, saved);
    disk.afterEachChange([] {});
    return found;
  }

  MemoryDisk disk;
  DiskStorage storage = *DiskStorage::create(disk, "member 3", kSegmentBytes);
  std::size_t end = 0;
};

Files logA() {
  Writer member;
  member.upTo119();
  member.save(commit(119), entries(120, 123, 256));
  return member.zeroed();
}

Files logB() {
  Writer member;
  member.upTo119();
  member.save(commit(119), entries(120, 120, 152));
  member.save(commit(120), entries(121, 121, 152));
  member.save(commit(121), entries(122, 122, 160));
  EXPECT_EQ(member.storage.log_.offset_, member.end + kSector + kStateBytes);
  member.save(commit(122), entries(123, 123, 152));
  return member.zeroed();
}

void upTo250(Writer& member) {
  member.save(commit(100), entries(1, 100));
  member.save({}, {}, snapshot(100));
  member.save(commit(200), entries(101, 200));
  member.save({}, {}, snapshot(200));
  member.save(commit(250), entries(201, 250));
}

Files logC() {
  Writer member;
  upTo250(member);
  const std::string olderCopy = member.files().at(kSegment);
  member.save(commit(300), entries(251, 300));
  member.save({}, {}, snapshot(300));
  Files files = member.files();
  files[kSegment] = olderCopy;
  return files;
}

std::string open(MemoryDisk& disk) {
  snap::Found found;
  if (!DiskStorage::open(disk, found, kSegmentBytes)) return kRefusal;
  return text("starts with ", found.snapshot.metadata.index + found.entries.size(),
              " entries");
}

std::string start(MemoryDisk& disk) {
  const raft::Logger quiet;
  return server::recover(disk, 3, kSegmentBytes, quiet) ? kRefusal : open(disk);
}

std::string start(const Files& files) {
  MemoryDisk disk = diskWith(files);
  return start(disk);
}

void startAll(const std::string& heading, const std::set<Files>& directories) {
  Counts counts;
  for (const Files& files : directories)
    ++counts[start(files) == kRefusal ? kRefusal : "starts"];
  say(heading);
  for (const auto& [outcome, n] : counts) {
    say("  on ", n, " of ", directories.size(), " disks, the member ", outcome);
  }
  EXPECT_FALSE(counts.contains(kRefusal)) << "a member must start after every power cut";
}

void expectRefusal(const std::string& name, const Files& files) {
  const std::string outcome = start(files);
  say(name, ": the member ", outcome);
  EXPECT_EQ(outcome, kRefusal) << "a member must not start without acknowledged entries";
}

TEST(Example, WithoutChecks) {  // shows harm
  for (const auto& [name, files] :
       {std::pair("A", logA()), {"B", logB()}, {"C", logC()}}) {
    MemoryDisk disk = diskWith(files);
    const std::string outcome = open(disk);
    say("log ", name, ": the member ", outcome);
    EXPECT_NE(outcome, kRefusal) << "the storage alone accepts all three logs";
  }
}

TEST(Example, TwoLogs) {
  Writer member;
  member.upTo119();
  expectRefusal("log B", logB());
  startAll("power cut during the write of entries 120 to 123:",
           member.cutPowerDuring(commit(119), entries(120, 123, 256)));
}

TEST(Example, BufferedCommits) {
  Writer member;
  member.upTo119(117, kStateBytes);
  member.save(commit(118), {});
  member.save(commit(119), {});
  startAll("power cut during the write of commit 118, commit 119, entry 120:",
           member.cutPowerDuring({}, entries(120, 120)));
}

// In each log, entries 120 and 121 fill the zeroed sector, and a later write follows.
TEST(Example, OtherEnds) {
  Writer newTerm;
  newTerm.upTo119();
  newTerm.save({}, entries(120, 121, 256));
  newTerm.save(commit(118, 2), {});
  newTerm.save({}, entries(120, 120, 32, 2));
  expectRefusal("zeros, hard state (term 2), 120/t2", newTerm.zeroed());

  Writer gap;
  gap.upTo119();
  gap.save(commit(119), entries(120, 121, 256));
  gap.save({}, entries(122, 122));
  expectRefusal("zeros, hard state (commit 119), 122/t1", gap.zeroed());

  Writer recorded;
  recorded.upTo119();
  recorded.save({}, entries(120, 121, 256));
  recorded.save({}, {}, snapshot(100));
  recorded.save({}, entries(122, 122));
  expectRefusal("zeros, snapshot record, 122/t1", recorded.zeroed());
}

TEST(Example, Overwritten) {
  Writer member;
  member.upTo119();
  member.save({}, entries(120, 123, 256));
  member.save(commit(118, 2), entries(123, 123, 32, 2));
  expectRefusal("zeros, 122/t1, 123/t1, 123/t2, hard state", member.zeroed());
}

TEST(Example, LostEnd) {
  expectRefusal("log C", logC());
  Writer member;
  upTo250(member);
  startAll("power cut while saving the leader's snapshot 300:",
           member.cutPowerDuring(commit(300), {}, snapshot(300)));
}

TEST(Example, YoungFollower) {
  Writer member;
  member.save(commit(200), entries(1, 200));
  member.save({}, {}, snapshot(200));
  member.save(commit(250), entries(201, 250));
  const std::string olderCopy = member.files().at(kSegment);
  startAll("only snapshot 200, and a power cut while saving the leader's snapshot 300:",
           member.cutPowerDuring(commit(300), {}, snapshot(300)));
  expectRefusal("log C", logC());

  member.save(commit(400), {}, snapshot(400));
  Files files = member.files();
  files[kSegment] = olderCopy;
  EXPECT_EQ(start(files), kRefusal) << "the purge of file 200 proves a longer log";
}

TEST(Example, DamagedSnapshot) {
  Writer member;
  member.save(commit(90), {}, snapshot(90));
  member.upTo119(118, 0, 91);
  member.save(commit(119), entries(120, 123, 256));
  Files before = member.zeroed();
  before.at(text(wal::hex(1), "-", wal::hex(90), snap::kEnd)).back() ^= 1;
  MemoryDisk disk = diskWith(before);
  say("the member ", start(disk));
  const Files after = filesOn(disk);
  for (const auto& [name, bytes] : after) {
    const bool isNew = !before.contains(name);
    say(isNew                   ? "  new:       "
        : before[name] == bytes ? "  unchanged: "
                                : "  changed:   ",
        name);
  }
  EXPECT_TRUE(after == before) << "a refused directory must not change";
}

void sayWrapped(std::string_view message) {
  constexpr std::size_t kWidth = 68;
  std::istringstream words{std::string(message)};
  std::string line = " ";
  for (std::string word; words >> word; line += " " + word) {
    if (line.size() + word.size() > kWidth) say(std::exchange(line, " "));
  }
  say(line);
}

TEST(Example, WholeStory) {
  const raft::Logger logger([](raft::Level, std::string_view line) { sayWrapped(line); });
  std::string outcomes;
  for (const auto& [name, files] :
       {std::pair("A", logA()), {"B", logB()}, {"C", logC()}}) {
    MemoryDisk disk = diskWith(files);
    say("log ", name, ":");
    const server::Diagnosis found = *server::diagnose(disk, 3, kSegmentBytes);
    const base::Error error = server::repair(disk, found, kSegmentBytes, logger);
    sayWrapped(error ? "refuses to start: " + found.damage->reason : open(disk));
    outcomes += error && filesOn(disk) == files ? "refused " : "changed ";
  }
  EXPECT_EQ(outcomes, "changed refused refused ") << "only log A can result from a crash";

  MemoryDisk empty;
  EXPECT_FALSE(server::recover(empty, 3, kSegmentBytes, logger))
      << "a new member must start from an empty directory";
}

}  // namespace
}  // namespace story
