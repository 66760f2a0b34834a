// CrashOracle: decides whether a crash could have left a damaged directory. If so, the
// damage is undetectable, because a member has to start after every crash.
//
// The oracle uses the recorded history of the directory, and none of the recovery code
// that it judges. The exhaustive test of recovery and the simulator share it.
//
// Tested by server/recovery/recovery_damage_test.cpp and sim/damage_test.cpp.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "raftpb/hard_state.hpp"
#include "server/oracle/disk_fault.hpp"

namespace server::oracle {

/// Returns the offsets at which the valid records of a log segment start.
std::vector<std::size_t> recordOffsets(const std::string& segment);

/// Returns the index of the last entry that a snapshot covers, given its file's name.
raftpb::Index indexIn(const std::string& snapshot);

/// What the oracle needs to know about a member that has started from damaged files.
struct Started {
  raftpb::Index lastIndex = 0;  ///< Of the log that the member found.
  bool isAlone = false;  ///< It is the only voter, so no leader sends it snapshots.
};

/// The history of one member's directory.
class CrashOracle {
 public:
  /// Records files that a power cut can leave.
  void addPowerCut(const Files& files);

  /// Returns why `fault` in the directory `before` cannot be told from a crash, or
  /// nothing if recovery has to detect it.
  std::optional<std::string_view> whyUndetectable(const Files& before,
                                                  const DiskFault& fault,
                                                  const Started& started) const;

 private:
  bool isPowerCut(const Files& files) const;
  bool isPowerCutWithSnapshot(Files files, const Started& started) const;
  bool isPowerCutWithOvertakenSnapshot(const Files& files) const;

  std::set<Files> powerCuts_;
};

}  // namespace server::oracle
