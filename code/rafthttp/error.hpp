// The errors of the peer protocol, with etcd's messages. Tested by
// rafthttp/handler_test.cpp.
//
// Network failures have no separate codes: see Caller.
#pragma once

#include <system_error>

#include "base/error.hpp"

namespace rafthttp {

using base::Error;

/// The transport's error codes. etcd: the err… variables of rafthttp's http.go,
/// msg_codec.go and peer.go.
enum class Errc {
  IncompatibleVersion = 1,  ///< One member is too old for the other.
  ClusterIdMismatch,        ///< The peer belongs to another cluster.
  MemberRemoved,            ///< This member was permanently removed from the cluster.
  MemberNotFound,           ///< The peer does not know this member yet.
  ExceedSizeLimit,          ///< A message or a state exceeds its size limit.
  UnknownFrame,             ///< A frame has an unknown or unexpected type.
  Unreachable,              ///< The connection failed or broke.
  UnexpectedStatus,         ///< The HTTP status is not part of the protocol.
  CertificateRefused,       ///< The peer rejected this member's address or name.
};

/// Makes `Errc` usable wherever an Error is expected.
Error make_error_code(Errc code) noexcept;

}  // namespace rafthttp

template <>
struct std::is_error_code_enum<rafthttp::Errc> : std::true_type {};
