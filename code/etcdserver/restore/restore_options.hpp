// The flags of `raftetcd snapshot restore` that are not flags of a member.
//
// etcd: etcdutl/etcdutl/snapshot_command.go. Tested by
// etcdserver/restore/restore_options_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace etcdserver {

/// The highest revision that a restore may move to. It leaves half of the range of an
/// int64 for later writes.
inline constexpr std::int64_t kMaxBumpedRevision = std::int64_t{1} << 62U;

/// The values of etcdutl's flags.
struct RestoreOptions {
  bool skipHashCheck = false;
  std::uint64_t bumpRevision = 0;
  bool markCompacted = false;
  std::string writeOut = "simple";  ///< The format of `snapshot status`.
  std::string error = {};           ///< If it is not empty, the flags are invalid.
  std::string remedy = {};          ///< What to do about `error`.
};

/// Removes the flags of RestoreOptions from `arguments`, and returns their values. Also
/// removes etcdutl's flags that only tune its access to the database file.
RestoreOptions takeRestoreOptions(std::vector<char*>& arguments);

}  // namespace etcdserver
