// Disk: a member's simulated disk, which can lose power or run out of space on demand.
//
// A power cut must interrupt an operation, so it is scheduled in advance, to occur after
// a given number of changes. The writer gets no error, but its later changes are
// discarded. The simulator detects that state with isOff().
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

/// A simulated directory with fault injection. It must outlive the member that uses it.
class Disk final : public fs::Directory {
 public:
  /// Schedules a power cut after `changes` more changes. `chance` seeds the choice of the
  /// unsynced data that survives.
  void cutPower(std::uint32_t changes, std::uint64_t chance);

  /// Cuts the power, unless it is already off, and restores it. No file may be open.
  void restart();

  /// Returns whether the power is off, in which case all changes are discarded.
  bool isOff() const { return left_ != nullptr; }

  /// Lets `changes` more changes that need space succeed, and fails the next change once
  /// with ENOSPC.
  void fill(std::uint64_t changes = 0) { fits_ = changes; }
  void makeRoom() { fits_.reset(); }  ///< Cancels a pending fill().

  /// Saves a copy of the current files, replacing any earlier copy. No write may be in
  /// progress.
  void saveCopy() { copy_ = copied(*disk_); }
  bool restoreCopy();  ///< Restores the saved copy. Returns false if there is none.

  /// Replaces all files with `files`, fsynced. No file may be open.
  void replaceFiles(const server::oracle::Files& files);

  void keepHistory() { history_.emplace(); }  ///< Starts to record what is written.
  void forgetHistory() { history_.reset(); }  ///< Stops recording.
  /// Returns whether the disk is recording its history.
  bool keepsHistory() const { return history_.has_value(); }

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
  DiskPtr left_;  // the files that survived a power cut, until restart()
  DiskPtr copy_;
  std::optional<DiskHistory> history_;
  base::Random random_ = base::Random(0);
  std::optional<std::uint64_t> fits_;  // changes that succeed before the disk is full
};

}  // namespace sim
