// The story of the chapter "fsync and crash consistency: a disk that forgets". The
// expectations are the claims of its text.
#include <gtest/gtest.h>

#include <array>
#include <set>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"
#include "story.hpp"

namespace story {
namespace {

using fs::MemoryDisk;
using Contents = std::set<std::string>;

std::string threeSectors(char letter) {
  return std::string(3 * fs::kSector, letter);
}

MemoryDisk withOldFile() {
  MemoryDisk disk;
  const fs::FilePtr file = *disk.create("state");
  EXPECT_FALSE(file->write(0, threeSectors('a')));
  EXPECT_FALSE(file->sync());
  EXPECT_FALSE(disk.sync());
  return disk;
}

// Returns one letter for each sector, and 0 for a sector of zeros.
std::string letters(const std::string& bytes) {
  std::string found;
  for (std::size_t at = 0; at < bytes.size(); at += fs::kSector) {
    found += bytes[at] == '\0' ? '0' : bytes[at];
  }
  return found.empty() ? "(empty)" : found;
}

std::string stateOn(MemoryDisk& disk) {
  const auto file = disk.open("state");
  return file ? letters(*(*file)->read(0, *(*file)->size())) : "(missing)";
}

std::string joined(const Contents& contents) {
  std::string line;
  for (const std::string& each : contents) line += (line.empty() ? "" : " ") + each;
  return line;
}

Contents afterPowerCut(const MemoryDisk& disk) {
  Contents found;
  disk.powerCuts([&](MemoryDisk& after) { found.insert(stateOn(after)); });
  return found;
}

Contents cutPowerDuring(MemoryDisk& disk, const std::function<void()>& work) {
  Contents found = afterPowerCut(disk);
  disk.afterEachChange([&] { found.merge(afterPowerCut(disk)); });
  work();
  disk.afterEachChange([] {});
  return found;
}

Row sectors(const std::string& label, const std::string& content,
            const std::string& look = "") {
  Row row{.label = label, .from = 0};
  for (const char letter : content) {
    row.cells.push_back({.text = std::string(1, letter), .look = look});
  }
  return row;
}

TEST(Pictures, Written) {
  MemoryDisk disk = withOldFile();
  EXPECT_FALSE((*disk.open("state"))->write(0, threeSectors('b')));
  const auto& inode = *disk.names_.back().at("state");
  Story(0, 2, "sector")
      .draw("written", {sectors("in memory", letters(inode.now)),
                        sectors("on the disk", letters(inode.stays), "filled"),
                        sectors("after a power cut", "???", "absent")});
}

TEST(Example, Replace) {
  MemoryDisk disk = withOldFile();
  const Contents during = cutPowerDuring(disk, [&] {
    EXPECT_FALSE(fs::replaceFile(disk, "state", threeSectors('b')))
        << "the call must succeed on a healthy disk";
  });
  say("power cut during the call:");
  say("  ", joined(during));
  EXPECT_EQ(during, (Contents{"aaa", "bbb"})) << "the file must be all old or all new";
  EXPECT_EQ(stateOn(disk), "bbb") << "the program must read the new content";
}

TEST(Example, Returned) {
  MemoryDisk disk = withOldFile();
  EXPECT_FALSE(fs::replaceFile(disk, "state", threeSectors('b')));
  say("the program reads:      ", stateOn(disk));
  say("after a power cut, now: ", joined(afterPowerCut(disk)));
  EXPECT_EQ(afterPowerCut(disk), Contents{"bbb"}) << "a reported success must be durable";
}

TEST(Example, Overwrite) {
  MemoryDisk disk = withOldFile();
  const fs::FilePtr file = *disk.open("state");
  const Contents during = cutPowerDuring(disk, [&] {
    EXPECT_FALSE(file->write(0, threeSectors('b')));
    EXPECT_FALSE(file->sync());
  });
  say("overwriting can leave: ", joined(during));
  EXPECT_EQ(during.size(), 8U) << "each of the three sectors can be old or new";
}

TEST(Example, FailedSync) {  // shows harm
  MemoryDisk disk = withOldFile();
  {
    const fs::FilePtr file = *disk.open("state");
    EXPECT_FALSE(file->write(0, threeSectors('b')));
    disk.failNextSync();
    for (const char* which : {"first sync:        ", "second sync:       "}) {
      const base::Error error = file->sync();
      say(which, error ? "I/O error" : "success");
      EXPECT_EQ(bool(error), which[0] == 'f')
          << "only the first sync reports the failure";
    }
  }
  say("the program reads: ", stateOn(disk));
  say("after a power cut: ", joined(afterPowerCut(disk)));
  EXPECT_EQ(afterPowerCut(disk), Contents{"aaa"}) << "a failed sync loses its writes";
}

constexpr std::array kChanges{
    "create state.tmp:   ", "set its length:     ", "write sector 0:     ",
    "write sector 1:     ", "write sector 2:     ", "sync the file:      ",
    "rename:             ", "sync the directory: "};

TEST(Example, WholeStory) {
  MemoryDisk disk = withOldFile();  // state holds aaa
  Contents repeated;
  std::size_t change = 0;
  disk.afterEachChange([&] {
    Contents found;
    const std::size_t states = disk.powerCuts([&](MemoryDisk& rebooted) {
      found.insert(stateOn(rebooted));
      EXPECT_FALSE(fs::replaceFile(rebooted, "state", threeSectors('b')));
      repeated.merge(afterPowerCut(rebooted));
    });
    say(kChanges.at(change++), joined(found), " (crash states: ", states, ")");
  });
  EXPECT_FALSE(fs::replaceFile(disk, "state", threeSectors('b')));
  say("after a reboot and a second call: ", joined(repeated));
  EXPECT_EQ(repeated, Contents{"bbb"}) << "a call must succeed on every crash state";
  MemoryDisk again = withOldFile();
  const auto replace = [&] {
    EXPECT_FALSE(fs::replaceFile(again, "state", threeSectors('b')));
  };
  EXPECT_EQ(cutPowerDuring(again, replace), (Contents{"aaa", "bbb"}))
      << "the file must be all old or all new";
}

// What "Repair it" requires besides the runs.
TEST(Repair, KeepsTheOldFileIfTheSyncFails) {
  MemoryDisk disk = withOldFile();
  disk.failNextSync();
  EXPECT_TRUE(fs::replaceFile(disk, "state", threeSectors('b')))
      << "a failed sync must be reported to the caller";
  EXPECT_EQ(afterPowerCut(disk), Contents{"aaa"})
      << "a file whose sync has failed must not get the name";
}

TEST(Repair, KeepsNothingOfALeftoverTemporaryFile) {
  MemoryDisk disk = withOldFile();
  EXPECT_FALSE((*disk.create("state.tmp"))->write(0, std::string(4 * fs::kSector, 'c')));
  const base::Error error = fs::replaceFile(disk, "state", threeSectors('b'));
  EXPECT_EQ(stateOn(disk), error ? "aaa" : "bbb")
      << "the file must be all old or all new, even if a crash has left a longer "
         "state.tmp";
}

// A disk on which every sync of the directory fails, or else every rename.
struct FailingDirectory : fs::Directory {
  MemoryDisk disk = withOldFile();
  base::Error ofSync = make_error_code(std::errc::io_error), ofRename;

  base::Result<std::vector<std::string>> names() const override { return disk.names(); }
  base::Result<fs::FilePtr> open(const std::string& n) override { return disk.open(n); }
  base::Result<fs::FilePtr> create(const std::string& n) override {
    return disk.create(n);
  }
  base::Error remove(const std::string& n) override { return disk.remove(n); }
  base::Error rename(const std::string& from, const std::string& to) override {
    return ofRename ? ofRename : disk.rename(from, to);
  }
  base::Error sync() override { return ofSync ? ofSync : disk.sync(); }
};

TEST(Repair, ReportsNoSuccessUnlessTheNameIsDurable) {
  FailingDirectory directory;
  EXPECT_TRUE(fs::replaceFile(directory, "state", threeSectors('b')))
      << "the call must not report success unless the directory's sync has succeeded";
  FailingDirectory other;
  std::swap(other.ofSync, other.ofRename);
  EXPECT_TRUE(fs::replaceFile(other, "state", threeSectors('b')))
      << "a failed rename must be reported to the caller";
}

}  // namespace
}  // namespace story
