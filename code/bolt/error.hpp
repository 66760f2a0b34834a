// Why a database file can't be used. Tested by bolt/bolt_test.cpp.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace bolt {

using base::Error;

/// The reasons.
enum class Errc {
  Invalid = 1,  ///< neither meta is whole: it is no database, or was one
  Damaged,      ///< a page is not what its parent says
  Unknown,      ///< it holds something of which we don't know what it means
  AuthEnabled,  ///< its keys are not for everybody, and we would show them to anybody
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace bolt

template <>
struct std::is_error_code_enum<bolt::Errc> : std::true_type {};
