// Tests that a member continues to work while a snapshot is being written.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "csp/channel.hpp"
#include "csp/eventually_test.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "fs/folder_test.hpp"
#include "fs/posix.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"

namespace server {
namespace {

const Error kFull = std::make_error_code(std::errc::no_space_on_device);

// A real directory in which creating a snapshot file waits for a value on `word`, and
// fails if that value is an Error. Snapshots of term 9 fail with a full disk.
class SlowForSnapshots final : public fs::Directory {
 public:
  explicit SlowForSnapshots(const std::string& path) : disk_(*fs::openDirectory(path)) {}

  Result<fs::FilePtr> create(const std::string& name) override {
    if (name.ends_with(".snap.tmp")) {
      if (name.starts_with("0000000000000009-")) return kFull;
      if (const Error error = hear()) return error;
    }
    return disk_->create(name);
  }
  Result<std::vector<std::string>> names() const override { return disk_->names(); }
  Result<fs::FilePtr> open(const std::string& name) override { return disk_->open(name); }
  Error rename(const std::string& from, const std::string& to) override {
    return disk_->rename(from, to);
  }
  Error remove(const std::string& name) override { return disk_->remove(name); }
  Error sync() override { return disk_->sync(); }

  const csp::Channel<Error> word = csp::Channel<Error>::make(100, "word");

 private:
  // The timeout fails the test if this call blocks the member.
  Error hear() {
    return csp::select(csp::recv(word, [](Error said) { return said; }),
                       csp::recv(csp::after(std::chrono::seconds(20)), [] {
                         return std::make_error_code(std::errc::timed_out);
                       }));
  }

  std::unique_ptr<fs::Directory> disk_;
};

class BigSnapshot : public testing::Test {
 protected:
  static constexpr Limits kLimits = {
      .snapshotCount = 5, .catchUpEntries = 2, .segmentSize = 2048, .savesAside = true};

  std::size_t files() const {
    const auto all = std::filesystem::directory_iterator(path_);
    return static_cast<std::size_t>(std::distance(begin(all), end(all)));
  }

  const fs::TestFolder folder_;
  const std::string& path_ = folder_.path();
};

TEST_F(BigSnapshot, DoesNotBlockWritesAndReleasesTheLogLater) {
  SlowForSnapshots disk(path_);
  std::string all;
  {
    Notes notes;
    Alone member(*Member::open(disk, 1, notes, kLimits));
    ASSERT_FALSE(member.start());
    const auto add = [&] {
      const std::string note = std::to_string(all.size()) + std::string(300, '.');
      ASSERT_FALSE(member.add(note));
      all += note + "\n";
    };
    for (int i = 0; i < 30; ++i) add();
    EXPECT_EQ(notes.save(), all);
    const std::size_t before = files();
    for (int i = 0; i < 100; ++i) disk.word.send({});
    for (int i = 0; i < 2000 && files() >= before; ++i) {
      add();
      (void)csp::after(std::chrono::milliseconds(i / 10)).recv();  // let the writer run
    }
    EXPECT_LT(files(), before) << "old log segments must be removed";
  }
  Notes again;
  Alone member(*Member::open(disk, 1, again, kLimits));
  ASSERT_FALSE(member.start());
  EXPECT_EQ(again.save(), all);
}

TEST_F(BigSnapshot, StopsTheMemberIfItCanNotBeWritten) {
  SlowForSnapshots disk(path_);
  Notes notes;
  Alone member(*Member::open(disk, 1, notes, kLimits));
  ASSERT_FALSE(member.start());
  disk.word.send(kFull);
  Error error;
  for (int i = 0; i < 100'000 && !error; ++i) error = member.add("more");
  EXPECT_EQ(error, kFull);
}

TEST_F(BigSnapshot, FailedWriteMakesAllLaterSavesFail) {
  SlowForSnapshots disk(path_);
  auto storage = *snap::DiskStorage::create(disk, "member 1");
  ASSERT_FALSE(storage.save({.term = 1, .commit = 1}, {{.term = 1, .index = 1}}));
  storage.saveAside({.data = "ours", .metadata = {.index = 1, .term = 1}});
  disk.word.send(kFull);
  Error error;
  raft::Term term = 1;
  EXPECT_TRUE(csp::eventually([&] {
    error = storage.save({.term = ++term, .commit = 1}, {});
    return bool(error);
  }));
  EXPECT_EQ(error, kFull);
  EXPECT_EQ(storage.save({.term = term + 1, .commit = 1}, {}), kFull);
}

TEST_F(BigSnapshot, SuccessDoesNotClearAnotherWritesError) {
  SlowForSnapshots disk(path_);
  auto storage = *snap::DiskStorage::create(disk, "member 1");
  ASSERT_FALSE(storage.save({.term = 1, .commit = 1}, {{.term = 1, .index = 1}}));
  storage.saveAside({.data = "ours", .metadata = {.index = 1, .term = 1}});
  const raftpb::Snapshot leaders{.data = "b", .metadata = {.index = 9, .term = 9}};
  EXPECT_EQ(storage.save({.term = 9, .commit = 9}, {}, leaders), kFull);
  disk.word.send({});
  for (int i = 0; i < 50; ++i) {
    ASSERT_EQ(storage.save({.term = 10}, {}), kFull);
    (void)csp::after(std::chrono::milliseconds(2)).recv();
  }
}

}  // namespace
}  // namespace server
