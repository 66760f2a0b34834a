// A member's storage on a real directory, in which a test can delete files.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "fs/posix.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/deleted_data.hpp"
#include "server/storage/data_directory.hpp"
#include "snap/disk_storage.hpp"

namespace raftdaemon::test {

// Forwards to a directory, and runs each action once, before the next call of its kind.
class InterruptedDirectory final : public fs::Directory {
 public:
  InterruptedDirectory(Action& beforeListing, Action& beforeRename)
      : beforeListing_(beforeListing), beforeRename_(beforeRename) {}

  fs::Result<std::vector<std::string>> names() const override {
    if (const Action action = std::exchange(beforeListing_, nullptr)) action();
    return inner_->names();
  }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return inner_->open(name);
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return inner_->create(name);
  }
  fs::Error rename(const std::string& from, const std::string& to) override {
    if (const Action action = std::exchange(beforeRename_, nullptr)) action();
    return inner_->rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return inner_->remove(name); }
  fs::Error sync() override { return inner_->sync(); }

 private:
  const std::unique_ptr<fs::Directory> inner_ = *server::makeDirectory("d");
  Action& beforeListing_;
  Action& beforeRename_;
};

class DeletedData : public testing::Test {
 protected:
  // `more` are further arguments for the constructor of WatchedDirectory.
  template <class... More>
  explicit DeletedData(More... more)
      : directory_(
            std::make_unique<InterruptedDirectory>(beforeListing_, beforeRename_), flags_,
            [this](raft::Level, const std::string& line) { log_ += line + "\n"; },
            more...) {
    EXPECT_FALSE(fs::replaceFile(directory_, "identity", "1"));
    advance();
  }

  // Fills several segments and saves several snapshots, which purges the older files.
  void advance() {
    for (int round = 0; round < 4; ++round) {
      for (int entry = 0; entry < 3; ++entry) {
        ++index_;
        const raftpb::Entries entries = {
            {.term = 1, .index = index_, .data = std::string(kSegmentBytes / 2, 'x')}};
        ASSERT_FALSE(storage_.save({.term = 1, .commit = index_}, entries, {}));
      }
      const raftpb::SnapshotMetadata at = {.index = index_, .term = 1};
      const auto write = [](fs::File& file) { return file.write(0, "state"); };
      ASSERT_FALSE(storage_.saveState(at, write));
      ASSERT_FALSE(storage_.save({}, {}, {.metadata = at}));
    }
  }

  // Returns the paths of the files whose names end with `suffix`, oldest first.
  static std::vector<std::string> pathsOf(const std::string& suffix) {
    std::vector<std::string> paths;
    const auto names = (*fs::openDirectory("d"))->names();
    for (const std::string& name : *names) {
      if (name.ends_with(suffix)) paths.push_back("d/" + name);
    }
    return paths;
  }

  std::string deletedPath() {
    const auto name = directory_.findDeletedFile();
    return name ? "d/" + *name : "nothing";
  }

  // The report must last, and the storage must keep working.
  void expectLastingReport() {
    EXPECT_NE(deletedPath(), "nothing");
    advance();
    EXPECT_NE(deletedPath(), "nothing");
  }

  // Starts a new segment, and runs `action` just before its temporary file is renamed.
  fs::Error cutSegment(Action action) {
    beforeRename_ = std::move(action);
    fs::Error error;
    while (beforeRename_ && !error) {
      ++index_;
      const raftpb::Entries entries = {
          {.term = 1, .index = index_, .data = std::string(kSegmentBytes, 'x')}};
      error = storage_.save({.term = 1, .commit = index_}, entries, {});
    }
    return error;
  }

  bool hasLogged(const char* words) const { return log_.find(words) != log_.npos; }

  static constexpr std::size_t kSegmentBytes = 4096;
  const WorkingFolder folder_;
  Action beforeListing_;
  Action beforeRename_;
  const Flags flags_{.dataDir = "d"};
  std::string log_;
  WatchedDirectory directory_;
  snap::DiskStorage storage_ = *snap::DiskStorage::create(directory_, "", kSegmentBytes);
  raft::Index index_ = 0;
};

}  // namespace raftdaemon::test
