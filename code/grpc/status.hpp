// Status: the result of a call. Clients use the code to decide whether to retry, so the
// code must say whether the request may have taken effect.
//
// gRPC: doc/statuscodes.md. Tested by etcdserver/rpc/rpctypes_test.cpp.
#pragma once

#include <string>

namespace grpc {

/// The gRPC status codes that this server returns.
enum class Code {
  Ok = 0,
  Canceled = 1,
  Unknown = 2,
  InvalidArgument = 3,
  DeadlineExceeded = 4,  ///< The request may have taken effect.
  NotFound = 5,
#if STAGE >= AUTH
  PermissionDenied = 7,
#endif
  ResourceExhausted = 8,
  FailedPrecondition = 9,
  OutOfRange = 11,
  Unimplemented = 12,
  Internal = 13,
  Unavailable = 14,  ///< The request may have taken effect.
  DataLoss = 15,
#if STAGE >= AUTH
  Unauthenticated = 16,
#endif
};

/// A gRPC status code and a human-readable message.
struct Status {
  Code code = Code::Ok;
  std::string message = {};

  bool operator==(const Status&) const = default;
};

}  // namespace grpc
