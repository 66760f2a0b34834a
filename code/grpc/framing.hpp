// gRPC is HTTP/2 with three conventions:
//
//   POST /etcdserverpb.KV/Put          the path names the method
//   00 00 00 00 06 0a 01 6b 12 01 76   a flag and a length precede each message
//   grpc-status: 0                     trailers after the body carry the status
//
// HTTP/2 splits a body into frames at arbitrary points, so a message may span many frames
// and a frame may contain several messages.
//
// gRPC: doc/PROTOCOL-HTTP2.md. Tested by grpc/framing_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace grpc {

inline constexpr std::size_t kPrefix = 5;  ///< The size of a message's prefix, in bytes.

/// Returns `message` preceded by its five-byte prefix.
std::string framed(std::string_view message);

/// A decoded message prefix: the compression flag and the message's length in bytes.
struct Prefix {
  bool isCompressed = false;
  std::size_t length = 0;
};

/// Decodes the prefix at the start of `bytes`. Returns nullopt if the prefix is
/// incomplete.
std::optional<Prefix> prefixOf(std::string_view bytes);

/// Parses a grpc-timeout header, such as "500m". Returns nullopt if the text is invalid.
std::optional<std::chrono::nanoseconds> timeoutOf(std::string_view text);

/// Percent-encodes a status message for the grpc-message header.
std::string percentEncoded(std::string_view text);

}  // namespace grpc
