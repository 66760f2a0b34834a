// The errors that etcd's clients receive. The texts are identical to etcd's, because
// clients recognize an error by its text.
//
// etcd: api/v3rpc/rpctypes/error.go. Tested by etcdserverpb/codec_test.cpp.
#pragma once

#include <cstdint>
#include <system_error>

#include "base/error.hpp"

namespace etcdserverpb {

using base::Error;

/// The reasons for which the server rejects a request.
enum class Errc {
  TooManyOps = 1,    ///< A transaction has too many operations.
  KeyNotFound,       ///< The key whose value or lease a put should keep is missing.
  LeaseNotFound,     ///< The lease was never granted, or has been revoked.
  LeaseExists,       ///< A lease with this ID already exists.
  LeaseTtlTooLarge,  ///< The TTL exceeds 285 years.
  NoSpace,           ///< The NOSPACE alarm is active.
  Corrupt,           ///< The CORRUPT alarm is active.
#if STAGE >= API

  EmptyKey,           ///< The key is empty; a key needs at least one byte.
  ValueProvided,      ///< A put has a value although `ignoreValue` is set.
  LeaseProvided,      ///< A put has a lease although `ignoreLease` is set.
  DuplicateKey,       ///< A transaction writes the same key twice.
  InvalidSortOption,  ///< The sort order or the sort target is unknown.
  RequestTooLarge,    ///< The request is too large for a log entry.
  NoLeader,           ///< The member knows no leader, and the client cannot wait.
#endif
#if STAGE >= JOIN_ETCD

  InvalidUtf8,       ///< A string field is not UTF-8.
  InvalidAlarmType,  ///< An etcd of this cluster's version could not store the alarm.
  NameTooLong,       ///< The name of a user or a role is too long for etcd's database.
#endif
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

/// Returns the error for a message that has an unknown field with this number.
Error unknownField(std::uint32_t number);

}  // namespace etcdserverpb

template <>
struct std::is_error_code_enum<etcdserverpb::Errc> : std::true_type {};
