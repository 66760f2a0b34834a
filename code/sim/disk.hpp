// Disk: a member's disk, which loses its power or runs out of room when it is told to.
//
// A power cut comes in the middle of something. So it is ordered beforehand: after so
// many more changes the power is gone. Whoever writes does not notice; what it does from
// then on happens nowhere, and isOff() says so to everybody else.
//
// Tested by sim/process_test.cpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "fs/memory_disk.hpp"
#include "sim/damage.hpp"

namespace sim {

/// Has to outlive the member that writes to it.
class Disk final : public fs::Directory {
 public:
  /// The power fails after so many more changes.
  void cutPower(std::uint32_t changes, std::uint64_t chance);

  /// The power fails now, unless it has failed already, and comes back. Nobody may have a
  /// file open.
  void restart();

  bool isOff() const { return left_ != nullptr; }  ///< what is done now, is not done

  /// After so many more changes that need room, one finds none; then there is room again.
  void fill(std::uint64_t changes = 0) { fits_ = changes; }
  void makeRoom() { fits_.reset(); }  ///< unless it was looked for already

  /// What is there now becomes the old copy, or takes its place, while nobody writes.
  void saveCopy() { copy_ = copied(*disk_); }
  bool restoreCopy();  ///< false: there is none

  /// Replaces all files with `files`, fsynced. No file may be open.
  void replaceFiles(const server::oracle::Files& files);

  void keepHistory() { history_.emplace(); }  ///< Starts to record what is written.
  void forgetHistory() { history_.reset(); }  ///< Stops recording.
  bool keepsHistory() const { return history_.has_value(); }  ///< Is it recording?

  /// Returns the history up to now. The disk must be recording.
  const DiskHistory& history();

  fs::Result<std::vector<std::string>> names() const override { return disk_->names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override;
  fs::Result<fs::FilePtr> create(const std::string& name) override;
  fs::Error rename(const std::string& from, const std::string& to) override {
    return disk_->rename(from, to);
  }
  fs::Error remove(const std::string& name) override { return disk_->remove(name); }
  fs::Error sync() override;

 private:
  class Handle;
  using DiskPtr = std::unique_ptr<fs::MemoryDisk>;
  fs::Error findRoom();
  void record();
  static DiskPtr copied(fs::Directory& from);

  DiskPtr disk_ = std::make_unique<fs::MemoryDisk>();
  DiskPtr left_;  // by a power cut, until the power is back
  DiskPtr copy_;
  std::optional<DiskHistory> history_;
  base::Random random_ = base::Random(0);
  std::optional<std::uint64_t> fits_;  // changes, until one does not
};

}  // namespace sim
