// Tests of removeStrayStates, which a member calls when it starts.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "fs/memory_disk.hpp"
#include "snap/state_file.hpp"

namespace {

using Names = std::vector<std::string>;

// A directory in which rename, remove and sync fail with an I/O error.
class FailingDirectory final : public fs::Directory {
 public:
  explicit FailingDirectory(fs::MemoryDisk& disk) : disk_(disk) {}
  fs::Result<Names> names() const override { return disk_.names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return disk_.open(name);
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return disk_.create(name);
  }
  fs::Error rename(const std::string&, const std::string&) override { return error_; }
  fs::Error remove(const std::string&) override { return error_; }
  fs::Error sync() override { return error_; }

 private:
  fs::MemoryDisk& disk_;
  const fs::Error error_ = std::make_error_code(std::errc::io_error);
};

void fill(fs::MemoryDisk& disk, const Names& names) {
  for (const std::string& name : names) ASSERT_TRUE(disk.create(name));
}

// INV-SERVER-2
TEST(StrayStates, AreRemoved) {
  fs::MemoryDisk disk;
  fill(disk, {"a.snap", "a.snap.db", "b.snap.db", "c.snap.db"});
  EXPECT_FALSE(snap::removeStrayStates(disk));
  EXPECT_EQ(*disk.names(), (Names{"a.snap", "a.snap.db"}))
      << "no snapshot refers to the state files b and c";
}

TEST(StrayStates, ExcludeTheStateFileOfADamagedSnapshot) {
  fs::MemoryDisk disk;
  fill(disk, {"a.snap.broken", "a.snap.db"});
  EXPECT_FALSE(snap::removeStrayStates(disk));
  EXPECT_EQ(disk.names()->size(), 2U) << "an operator may want to inspect both files";
}

TEST(StrayStates, ExcludeAllOtherFiles) {
  fs::MemoryDisk disk;
  fill(disk, {"0.wal", "a.snap", "identity", "notes.db"});
  EXPECT_FALSE(snap::removeStrayStates(disk));
  EXPECT_EQ(disk.names()->size(), 4U)
      << "only a name that ends with .snap.db is a state file";
}

TEST(StrayStates, FailedRemovalReturnsItsError) {
  fs::MemoryDisk disk;
  fill(disk, {"a.snap.db"});
  FailingDirectory failing(disk);
  EXPECT_EQ(snap::removeStrayStates(failing), std::errc::io_error)
      << "a stray file remains, but no error is returned";
}

}  // namespace

// Tests added in release 1.5.0.
#include "fs/flaky_disk_test.hpp"

namespace {

Names remainingOf(const Names& names) {
  fs::MemoryDisk disk;
  fill(disk, names);
  EXPECT_FALSE(snap::removeStrayStates(disk)) << "the disk has not failed";
  return *disk.names();
}

// INV-SERVER-2
TEST(StrayStates, AreKeptOnlyByTheirOwnSnapshot) {
  EXPECT_EQ(remainingOf({"b.snap.db"}), Names()) << "no snapshot refers to b.snap.db";
  for (const char* other : {"a.snap", "c.snap", "ab.snap", "bb.snap", "a.snap.broken",
                            "b", "b.broken", "b.1.snap", "b.snap.bak", "b.snap.tmp",
                            "b.snap.broken.old", "b.snap.db.broken"}) {
    ASSERT_EQ(remainingOf({other, "b.snap.db"}), Names{other})
        << other << " must stay, but is not the snapshot of b.snap.db";
  }
}

TEST(StrayStates, AreRecognizedByTheirWholeNames) {
  for (const Names& names :
       {Names(),
        Names{".db", "a.snap.db.tmp", "a.snap.old.db", "asnap.db", "db", "snap.db"},
        Names{"a.snap", "a.snap.bak", "a.snap.db", "b.snap", "b.snap.db"},
        Names{"a.snap", "a.snap.broken", "a.snap.db"},
        Names{"a.db.1.snap", "a.db.1.snap.db", "b.snap.1.snap", "b.snap.1.snap.db"}}) {
    EXPECT_EQ(remainingOf(names), names) << "none of these files is a stray state file";
  }
  EXPECT_EQ(
      remainingOf({"a.snap.broken", "a.snap.db", "b.snap.db", "c.snap", "c.snap.db"}),
      (Names{"a.snap.broken", "a.snap.db", "c.snap", "c.snap.db"}))
      << "only b.snap.db has no snapshot";
}

TEST(StrayStates, AnyFailedCallReturnsItsError) {
  for (std::size_t call = 0; call < 4; ++call) {
    fs::FlakyDisk disk(call);
    fill(disk.memory, {"a.snap.db", "b.snap.db", "c.snap.db"});
    disk.arm();
    ASSERT_EQ(snap::removeStrayStates(disk), std::errc::io_error)
        << "the error of " << (call == 0 ? "names" : "remove")
        << " must be returned, even if later calls succeed";
  }
}

}  // namespace
