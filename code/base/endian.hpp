// Converts unsigned integers to and from a fixed number of bytes, in either byte order.
//
// etcd: Go's encoding/binary. Tested by base/endian_test.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace base {

static_assert(std::endian::native == std::endian::little, "as nearly all machines are");

/// Returns `number` as eight bytes, the least significant first.
inline std::string littleEndian(std::uint64_t number) {
  const auto bytes = std::bit_cast<std::array<char, 8>>(number);
  return {bytes.data(), bytes.size()};
}

/// Returns `number` as eight bytes, the most significant first.
inline std::string bigEndian(std::uint64_t number) {
  return littleEndian(std::byteswap(number));
}

/// Decodes the first eight bytes, or all if there are fewer, as a little-endian number.
inline std::uint64_t readLittleEndian(std::string_view bytes) {
  std::array<char, 8> padded{};
  bytes.copy(padded.data(), padded.size());
  return std::bit_cast<std::uint64_t>(padded);
}

/// Decodes the first eight bytes, or all if there are fewer, as a big-endian number.
inline std::uint64_t readBigEndian(std::string_view bytes) {
  std::array<char, 8> padded{};
  const std::size_t width = std::min(bytes.size(), padded.size());
  bytes.copy(padded.data() + (padded.size() - width), width);
  return std::byteswap(std::bit_cast<std::uint64_t>(padded));
}

}  // namespace base
