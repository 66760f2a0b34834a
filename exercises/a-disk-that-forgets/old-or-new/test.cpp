// Old or new, never half: tests of replaceFile, with a power cut after each disk call.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"

namespace {

const std::string kOld(1000, 'o');
const std::string kNew(1500, 'n');

std::string contentOf(fs::MemoryDisk& disk) {
  const auto file = disk.open("state");
  return file ? *(*file)->read(0, 10'000) : "no file";
}

std::string describe(const std::string& content) {
  if (content == kOld) return "the old file";
  if (content == kNew) return "the new file";
  return content == "no file" ? "no file at all" : "a mixture of old and new bytes";
}

// Returns a disk on which the old file and its name are synced.
fs::MemoryDisk diskWithTheOldFile() {
  fs::MemoryDisk disk;
  const fs::FilePtr file = *disk.create("state");
  (void)file->write(0, kOld);
  (void)file->sync();
  (void)disk.sync();
  return disk;
}

// INV-DISK-2
TEST(ReplaceFile, LeavesTheOldFileOrTheNewOneWheneverThePowerFails) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  std::string wrong;
  disk.afterEachChange([&] {
    disk.powerCuts([&](fs::MemoryDisk& after) {
      const std::string found = describe(contentOf(after));
      if (found != "the old file" && found != "the new file") wrong = found;
    });
  });
  EXPECT_FALSE(fs::replaceFile(disk, "state", kNew));
  EXPECT_EQ(wrong, "") << "a power cut must leave the old file or the new file";
}

// INV-DISK-1
TEST(ReplaceFile, NewContentIsDurableWhenItReturns) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  ASSERT_FALSE(fs::replaceFile(disk, "state", kNew));
  std::string wrong;
  disk.powerCuts([&](fs::MemoryDisk& after) {
    if (contentOf(after) != kNew) wrong = describe(contentOf(after));
  });
  EXPECT_EQ(wrong, "") << "a power cut after the return must leave the new file";
}

TEST(ReplaceFile, WorksAfterAPowerCutInTheMiddle) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  std::string wrong;
  disk.afterEachChange([&] {
    disk.powerCuts([&](fs::MemoryDisk& after) {
      const fs::Error error = fs::replaceFile(after, "state", "third");
      if (error) {
        wrong = error.message();
      } else if (contentOf(after) != "third") {
        wrong = describe(contentOf(after));
      }
    });
  });
  ASSERT_FALSE(fs::replaceFile(disk, "state", kNew));
  EXPECT_EQ(wrong, "") << "a new call must succeed after a power cut";
}

TEST(ReplaceFile, CreatesAMissingFile) {
  fs::MemoryDisk disk;
  EXPECT_FALSE(fs::replaceFile(disk, "state", kNew)) << "a missing file is not an error";
  EXPECT_EQ(describe(contentOf(disk)), "the new file")
      << "a missing file must be created";
}

// INV-DISK-1
TEST(ReplaceFile, ReturnsTheErrorOfAFailedSync) {
  fs::MemoryDisk disk = diskWithTheOldFile();
  disk.failNextSync();
  EXPECT_TRUE(fs::replaceFile(disk, "state", kNew))
      << "the new content is not durable if its sync fails, so the call must fail";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

const fs::Error kFull = std::make_error_code(std::errc::no_space_on_device);

// A disk with the old file, on which the first call of one function fails.
struct FailingDisk final : fs::Directory {
  struct File final : fs::File {
    File(fs::FilePtr opened, FailingDisk& owner) : file(std::move(opened)), disk(owner) {}
    fs::Result<std::uint64_t> size() const override { return file->size(); }
    fs::Result<std::string> read(std::uint64_t at, std::size_t most) const override {
      return file->read(at, most);
    }
    fs::Error write(std::uint64_t at, std::string_view bytes) override {
      return disk.fails("write") ? kFull : file->write(at, bytes);
    }
    fs::Error resize(std::uint64_t size) override { return file->resize(size); }
    fs::Error sync() override { return disk.fails("File::sync") ? kFull : file->sync(); }

    fs::FilePtr file;
    FailingDisk& disk;
  };

  fs::Result<std::vector<std::string>> names() const override { return memory.names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return wrap(memory.open(name));
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    if (failing == "create") return kFull;  // every time, because a retry is harmless
    return wrap(memory.create(name));
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    return fails("rename") ? kFull : memory.rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return memory.remove(name); }
  fs::Error sync() override { return fails("Directory::sync") ? kFull : memory.sync(); }

  bool fails(std::string_view call) { return call == failing && failures++ == 0; }
  fs::Result<fs::FilePtr> wrap(fs::Result<fs::FilePtr> file) {
    if (!file) return file;
    return fs::FilePtr(std::make_unique<File>(*std::move(file), *this));
  }

  fs::MemoryDisk memory = diskWithTheOldFile();
  std::string_view failing;
  int failures = 0;
};

// Returns whether every power cut leaves one of the two contents.
bool leavesOnly(const fs::MemoryDisk& disk, const std::string& one,
                const std::string& other) {
  bool holds = true;
  disk.powerCuts([&](fs::MemoryDisk& after) {
    const std::string content = contentOf(after);
    holds &= content == one || content == other;
  });
  return holds;
}

// INV-DISK-1
TEST(ReplaceFile, ReturnsEachErrorAndCanBeRetried) {
  for (const char* call :
       {"create", "write", "File::sync", "rename", "Directory::sync"}) {
    FailingDisk disk;
    disk.failing = call;
    const fs::Error error = fs::replaceFile(disk, "state", kNew);
    ASSERT_TRUE(disk.failing == "create" ? bool(error) : error == kFull)
        << "if " << call << " fails, its error must be returned";
    ASSERT_TRUE(leavesOnly(disk.memory, kOld, kNew))
        << "a failed " << call << " must leave the old file or the new file";
    ASSERT_TRUE(!fs::replaceFile(disk.memory, "state", kNew) &&
                leavesOnly(disk.memory, kNew, kNew))
        << "after a failed " << call << ", a new call must make the content durable";
  }
}

// INV-DISK-2
TEST(ReplaceFile, IsAtomicForANewFileAndForAnySize) {
  fs::MemoryDisk disk;
  std::string before = "no file";
  for (const std::string& bytes :
       {kNew, std::string(1500, 'm'), std::string("a\0b", 3), std::string()}) {
    bool isAtomic = true;
    disk.afterEachChange([&] { isAtomic &= leavesOnly(disk, before, bytes); });
    ASSERT_FALSE(fs::replaceFile(disk, "state", bytes)) << "the disk has not failed";
    ASSERT_TRUE(isAtomic) << "a power cut must leave the previous state ("
                          << (bytes == kNew ? "no file" : "the old content")
                          << ") or all " << bytes.size() << " new bytes";
    ASSERT_TRUE(leavesOnly(disk, bytes, bytes))
        << "a content of " << bytes.size() << " bytes must be durable after the return";
    before = bytes;
  }
}

TEST(ReplaceFile, ChangesNoOtherFile) {
  for (const char* name : {"other", "tmp", "temp"}) {
    fs::MemoryDisk disk = diskWithTheOldFile();
    (void)fs::replaceFile(disk, name, kNew);
    ASSERT_TRUE(contentOf(disk) == kOld)
        << "writing " << name << " must not change state";
    (void)fs::replaceFile(disk, "state", kNew);
    ASSERT_TRUE(disk.open(name)) << "writing state must not remove the file " << name;
  }
}

// INV-DISK-2
TEST(ReplaceFile, IsAtomicAndDurableAfterAnyInterruptedCall) {
  for (const std::string bytes : {"", "short", "interrupted", "the longest content"}) {
    const auto callAgain = [&](fs::MemoryDisk& after) {
      if (HasFailure()) return;
      SCOPED_TRACE("writing \"" + bytes + "\" after a power cut has left the files " +
                   testing::PrintToString(*after.names()));
      const std::string before = contentOf(after);
      bool isAtomic = true;
      after.afterEachChange([&] { isAtomic &= leavesOnly(after, before, bytes); });
      ASSERT_FALSE(fs::replaceFile(after, "state", bytes)) << "the call must succeed";
      ASSERT_TRUE(isAtomic) << "a second power cut must leave the old or the new content";
      ASSERT_TRUE(leavesOnly(after, bytes, bytes)) << "the new content must be durable";
    };
    for (const bool exists : {true, false}) {
      fs::MemoryDisk disk = exists ? diskWithTheOldFile() : fs::MemoryDisk();
      disk.afterEachChange([&] { disk.powerCuts(callAgain); });
      (void)fs::replaceFile(disk, "state", "interrupted");
    }
  }
}

}  // namespace
