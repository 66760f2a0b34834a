// The error codes for snapshot files, with etcd's messages. Tested by
// snap/snapshotter_test.cpp.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace snap {

using base::Error;

/// The errors of loading a snapshot. etcd: the Err… variables of snapshotter.go.
enum class Errc {
  NoSnapshot = 1,  ///< No intact snapshot file matches a record in the WAL.
  EmptySnapshot,   ///< The file has no data or no checksum.
  CrcMismatch,     ///< The data changed after it was written.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace snap

template <>
struct std::is_error_code_enum<snap::Errc> : std::true_type {};
