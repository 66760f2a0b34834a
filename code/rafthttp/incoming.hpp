// Incoming: buffers the bytes of a stream, which arrive in pieces of any size.
//
// TCP preserves the order of bytes but not message boundaries. Each read therefore
// consumes a whole item or nothing, and the caller retries after more bytes have arrived.
//
// A length field is untrusted input. It is checked against the limit at once, and no
// memory is reserved for it. The buffer grows only with the bytes that have arrived, up
// to the size limit of one message.
//
// Tested by rafthttp/codec_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "rafthttp/error.hpp"

namespace rafthttp {

/// The maximum size of a message: 64 MiB, not counting a snapshot's state. (etcd: 512 MB
/// on the message stream, and 64 MiB for a message with a snapshot.)
inline constexpr std::uint64_t kMessageLimit = 64U << 20U;

/// A buffer of bytes that have been received but not yet consumed.
class Incoming {
 public:
  void add(std::string_view bytes);  ///< Appends bytes from the connection.

  /// Consumes one byte, if one has arrived.
  std::optional<std::uint8_t> byte();
  /// Consumes an 8-byte big-endian number, if it has arrived completely.
  std::optional<std::uint64_t> number();

  /// Consumes a length and that many bytes. The result is valid until the next add().
  std::optional<std::string_view> frame();

  /// Starts a new message, whose frames together may have kMessageLimit bytes.
  void begin() { left_ = kMessageLimit; }

  /// Returns the unconsumed bytes, which are valid until the next add().
  std::string_view rest() const { return std::string_view(bytes_).substr(taken_); }

  void fail(Error why) { error_ = why; }  ///< Marks the stream as undecodable.
  Error error() const { return error_; }  ///< Returns the decoding error, if any.

 private:
  std::string bytes_;
  std::size_t taken_ = 0;
  std::uint64_t left_ = kMessageLimit;
  Error error_;
};

/// Appends `number` as 8 bytes, big-endian.
void putNumber(std::string& out, std::uint64_t number);

/// Appends a frame: the length of `bytes`, and then `bytes`.
void putFrame(std::string& out, std::string_view bytes);

}  // namespace rafthttp
