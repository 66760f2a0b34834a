// The faults that a disk can inflict on the files of a stopped member. The exhaustive
// test of recovery and the simulator inject them; the server does not use this file.
//
// Tested by server/recovery/recovery_damage_test.cpp and sim/damage_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "fs/memory_disk.hpp"

namespace server::oracle {

/// The contents of a directory, by file name.
using Files = std::map<std::string, std::string>;

/// Reads every file of `disk`. None of the files may be open.
Files filesOf(fs::Directory& disk);

/// Returns a disk on which `files` have been written and fsynced.
fs::MemoryDisk diskWith(const Files& files);

/// Returns the last name that ends with `suffix`, or an empty string.
std::string newest(const Files& files, std::string_view suffix);

/// One fault in one file.
struct DiskFault {
  /// What happens to the file.
  enum class Kind : std::uint8_t { ZeroSector, FlipBit, Truncate, Delete, OlderCopy };

  Kind kind = Kind::Delete;
  std::string file = {};
  std::size_t offset = 0;  ///< Of the sector, the flipped byte or the new end, in bytes.
  unsigned bit = 0;        ///< For FlipBit: 0 is the lowest bit of the byte.
  std::string older = {};  ///< For OlderCopy: the contents that replace the file's.
};

/// Returns `files` with the fault applied.
Files withFault(Files files, const DiskFault& fault);

/// Describes the fault for a failure message, such as "NAME truncated at 512".
std::string describe(const DiskFault& fault);

/// Returns whether the contents of `older` can replace `name` as an older copy. A
/// snapshot's files never change, so their older copies are those of older snapshots.
bool isVersionOf(const std::string& older, const std::string& name);

}  // namespace server::oracle
