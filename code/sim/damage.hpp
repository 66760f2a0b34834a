// DiskHistory: records what a member has written, so that the simulator can damage the
// files of the stopped member and check how the member recovers.
//
// The faults, and the rule that says which of them are undetectable, are those of the
// exhaustive test of recovery: see server/oracle/.
//
// Tested by sim/damage_test.cpp.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/random.hpp"
#include "fs/memory_disk.hpp"
#include "server/oracle/crash_oracle.hpp"

namespace sim {

/// The recorded history of one member's disk.
class DiskHistory {
 public:
  /// Records every way in which a power cut could leave `disk` now.
  void record(const fs::MemoryDisk& disk);

  /// Chooses a fault that changes `files`, or nothing if the attempt found none.
  std::optional<server::oracle::DiskFault> chooseFault(const server::oracle::Files& files,
                                                       base::Random& random) const;

  /// Returns whether a crash alone could have produced `files` as damaged by `fault`.
  bool isUndetectable(const server::oracle::Files& files,
                      const server::oracle::DiskFault& fault,
                      const server::oracle::Started& started) const;

 private:
  server::oracle::CrashOracle oracle_;
  std::set<std::pair<std::string, std::string>> versions_;  // fsynced names and contents
};

}  // namespace sim
