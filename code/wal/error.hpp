// The WAL's error codes, with etcd's messages. Tested by wal/wal_test.cpp.
//
// Disk errors are passed through unchanged as errno values. An incomplete record is
// reported as base::Errc::UnexpectedEof.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace wal {

using base::Error;

/// The errors of the WAL. etcd: the Err… variables of wal.go and of walpb/record.go.
enum class Errc {
  CrcMismatch = 1,   ///< The data changed after it was written.
  MetadataConflict,  ///< Two metadata records disagree, as for different nodes.
  FileNotFound,      ///< No segment covers the requested index, or one is missing.
  SnapshotMismatch,  ///< The WAL records another term for the requested snapshot.
  SnapshotNotFound,  ///< The WAL has no record of the requested snapshot.
  SliceOutOfRange,   ///< There is a gap in the entry indexes.
  UnexpectedType,    ///< A record has an unknown type.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace wal

template <>
struct std::is_error_code_enum<wal::Errc> : std::true_type {};
