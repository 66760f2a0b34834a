// The names of the WAL's segment files. Tested by wal/files_test.cpp.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fs/directory.hpp"
#include "raft/util.hpp"

namespace wal {

/// Formats a number as 16 hexadecimal digits, as etcd does in file names.
std::string hex(std::uint64_t number);
/// Parses hexadecimal digits. Returns nullopt if `digits` is not a valid number.
std::optional<std::uint64_t> readHex(std::string_view digits);

/// Returns whether `name` is exactly hex(a) + "-" + hex(b) + `suffix`, as the names of a
/// member's segments and snapshots are. The suffix alone does not identify those files,
/// because an operator may save a backup such as "monday.snap" in the same directory.
constexpr bool isOwnName(std::string_view name, std::string_view suffix) {
  const auto isNumberAt = [name](std::size_t at) {
    return name.substr(at, 16).find_first_not_of("0123456789abcdef") == name.npos;
  };
  return name.size() == 16 + 1 + 16 + suffix.size() && isNumberAt(0) && name[16] == '-' &&
         isNumberAt(17) && name.ends_with(suffix);
}

/// The two numbers in the name of a segment file.
struct Segment {
  std::uint64_t number = 0;  ///< The sequence number, starting at 0.
  /// The index of the segment's first entry. The segment contains a lower index only if
  /// an earlier entry was overwritten.
  raft::Index index = 0;

  auto operator<=>(const Segment&) const = default;
};

/// Returns the segment's file name, such as "0000000000000001-00000000000186a1.wal".
std::string nameOf(const Segment& segment);

/// Returns the directory's segments in order, ignoring files with other names.
base::Result<std::vector<Segment>> segmentsIn(const fs::Directory& directory);

/// Returns the last segment that starts at or before `index` and all later segments.
/// Returns Errc::FileNotFound if there is no such segment or a later one is missing.
base::Result<std::vector<Segment>> segmentsFrom(const fs::Directory& directory,
                                                raft::Index index);

}  // namespace wal
