// Status: how a call has ended. Clients decide by the code whether to try again, so it
// has to say what they can't know otherwise: whether something may have been done.
//
// gRPC: doc/statuscodes.md. Tested by etcdserver/rpctypes_test.cpp.
#pragma once

#include <string>

namespace grpc {

/// Those that we say, with gRPC's numbers.
enum class Code {
  Ok = 0,
  Canceled = 1,
  Unknown = 2,
  InvalidArgument = 3,
  DeadlineExceeded = 4,  ///< it may have been done
  NotFound = 5,
  ResourceExhausted = 8,
  FailedPrecondition = 9,
  OutOfRange = 11,
  Unimplemented = 12,
  Internal = 13,
  Unavailable = 14,  ///< it may have been done
  DataLoss = 15,
};

/// A code, and words for people.
struct Status {
  Code code = Code::Ok;
  std::string message = {};

  bool operator==(const Status&) const = default;
};

}  // namespace grpc
