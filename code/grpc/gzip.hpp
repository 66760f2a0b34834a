// Inflates request messages that a client has compressed with gzip.
//
// Two kilobytes can inflate to two megabytes, so the size limit applies while zlib
// produces the output. Responses are never compressed, which gRPC allows.
//
// etcd: decompress in rpc_util.go of grpc-go. Tested by grpc/gzip_test.cpp and
// grpc/session_fuzz.cpp.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "grpc/status.hpp"

namespace grpc {

/// Inflates `compressed` into `message`, which must be empty. Returns ResourceExhausted
/// as soon as the output exceeds `maxBytes`, and Internal if the input is not valid gzip.
std::optional<Status> inflateGzip(std::string_view compressed, std::size_t maxBytes,
                                  std::string& message);

}  // namespace grpc
