// What etcd's clients are refused, in etcd's words: they know a refusal by its text.
//
// etcd: api/v3rpc/rpctypes/error.go. Tested by etcdserverpb/codec_test.cpp.
#pragma once

#include <cstdint>
#include <system_error>

#include "base/error.hpp"

namespace etcdserverpb {

using base::Error;

/// The refusals.
enum class Errc {
  TooManyOps = 1,    ///< in one transaction
  KeyNotFound,       ///< whose value or lease was to stay
  LeaseNotFound,     ///< it was never granted, or is gone
  LeaseExists,       ///< with this id
  LeaseTtlTooLarge,  ///< more than 285 years
  NoSpace,           ///< the alarm NOSPACE is on
  Corrupt,           ///< the alarm CORRUPT is on
#if STAGE >= API

  EmptyKey,           ///< every key has a byte at least
  ValueProvided,      ///< with a put that is to keep the old one
  LeaseProvided,      ///< likewise
  DuplicateKey,       ///< a transaction writes a key twice
  InvalidSortOption,  ///< no such order or target
  RequestTooLarge,    ///< for an entry
  NoLeader,           ///< and the client has asked not to wait for one
#endif
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

/// A message has a field of this number, and we don't know what it means.
Error unknownField(std::uint32_t number);

}  // namespace etcdserverpb

template <>
struct std::is_error_code_enum<etcdserverpb::Errc> : std::true_type {};
