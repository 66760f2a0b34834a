// MemoryDisk: an in-memory directory that simulates power cuts.
//
// MemoryDisk tracks both what a program can read and what is durable. It records changes
// that have not been synced as a list of steps, and a power cut may keep some of them:
//
//   in a file          any subset of the written sectors and new lengths: a long write
//                      can lose its middle, and an extended file can contain only zeros
//   in the directory   any prefix of the changes, because file systems journal them
//
// This model is harsher than real disks usually are, so a program that survives it does
// not depend on lucky timing.
//
// Tested by fs/memory_disk_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "fs/directory.hpp"

namespace fs {

/// The size in bytes of a sector, the unit that a disk writes atomically.
inline constexpr std::size_t kSector = 512;

/// An in-memory disk for tests. It is not thread-safe.
class MemoryDisk final : public Directory {
 public:
  Result<std::vector<std::string>> names() const override;
  Result<FilePtr> open(const std::string& name) override;
  Result<FilePtr> create(const std::string& name) override;
  Error rename(const std::string& from, const std::string& to) override;
  Error remove(const std::string& name) override;
  Error sync() override;

  /// Calls `visit` with each state in which a power cut could leave the disk now. If one
  /// version of the directory has more than 1,024 such states, visits only a sample.
  /// @return the number of states visited
  std::size_t powerCuts(const std::function<void(MemoryDisk& after)>& visit) const;

  /// Returns a copy of the disk after one randomly chosen power cut.
  MemoryDisk powerCut(base::Random& random) const;

  /// Registers `call` to run after every change to the disk, which is every point at
  /// which a test may cut the power.
  void afterEachChange(std::function<void()> call) { power_->call = std::move(call); }

  /// Makes the next File::sync fail, as on a worn-out disk. The unsynced data remains
  /// readable, but no later sync makes it durable.
  void failNextSync() { power_->syncFails = true; }

 private:
  struct Step {
    std::uint64_t at = 0;
    std::string bytes = {};  // within one sector; empty means resize to `at`
  };
  struct Inode {
    std::string now;
    std::string stays;
    std::vector<Step> steps;  // unsynced changes that turn `stays` into `now`
    bool isOpen = false;
  };
  struct Power {
    std::function<void()> call = [] {};
    bool syncFails = false;
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  class Handle;

  static void take(const Step& step, std::string& content);
  static MemoryDisk left(const Names& names, const std::vector<bool>& survives);
  void change(Names names);

  std::vector<Names> names_{Names()};  // the durable version, then one per later change
  std::shared_ptr<Power> power_ = std::make_shared<Power>();
};

}  // namespace fs
