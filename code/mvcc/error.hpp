// The errors of the store, with etcd's messages. Tested by mvcc/store_test.cpp.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace mvcc {

using base::Error;

/// The errors that a Store returns. etcd: the Err… variables of kvstore.go.
enum class Errc {
  Compacted = 1,  ///< The requested revision has been compacted.
  FutureRev,      ///< The requested revision is greater than the current revision.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace mvcc

template <>
struct std::is_error_code_enum<mvcc::Errc> : std::true_type {};
