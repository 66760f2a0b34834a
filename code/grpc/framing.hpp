// gRPC is HTTP/2 with three conventions:
//
//   POST /etcdserverpb.KV/Put          the path names the method
//   00 00 00 00 06 0a 01 6b 12 01 76   each message has a flag and its length before it
//   grpc-status: 0                     headers behind the body say how it has ended
//
// HTTP/2 cuts a body into frames wherever it likes: a message may come in many, and one
// frame may bring several.
//
// gRPC: doc/PROTOCOL-HTTP2.md. Tested by grpc/framing_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace grpc {

inline constexpr std::size_t kPrefix = 5;  ///< bytes before a message

/// A message with its prefix.
std::string framed(std::string_view message);

/// What a prefix says.
struct Prefix {
  bool isCompressed = false;
  std::size_t length = 0;
};

/// The prefix with which these bytes begin, if all of it has come.
std::optional<Prefix> prefixOf(std::string_view bytes);

/// The value of the header grpc-timeout, such as "500m"; nothing, if it is none.
std::optional<std::chrono::nanoseconds> timeoutOf(std::string_view text);

/// A status's words as a header can have them.
std::string percentEncoded(std::string_view text);

}  // namespace grpc
