// The error codes for reading a database file. Tested by bolt/bolt_test.cpp.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace bolt {

using base::Error;

/// The reasons why a database file cannot be used.
enum class Errc {
  Invalid = 1,  ///< Neither meta page is valid: not a database, or a corrupt one.
  Damaged,      ///< A page is corrupt or the file is truncated.
  Unknown,      ///< The file contains data in an unsupported format.
  AuthEnabled,  ///< The file has authentication enabled, which we cannot enforce.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace bolt

template <>
struct std::is_error_code_enum<bolt::Errc> : std::true_type {};
