// CRC-32C: a 32-bit checksum that detects corrupted data.
//
// It uses Castagnoli's polynomial, which detects more disk and network errors than the
// polynomial of zip files; iSCSI, ext4 and etcd use it. The checksum is incremental: pass
// the checksum of one string as the initial value for the next to get the checksum of
// their concatenation. It does not protect against deliberate tampering.
//
// Eight lookup tables process eight bytes at a time. Tested by base/crc32c_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#if STAGE >= PERFORMANCE

#include "base/crc32c_instruction.hpp"
#endif

namespace base {

/// Lookup tables for CRC-32C. `tables[n][b]` is the contribution to the checksum of the
/// byte `b` followed by `n` zero bytes.
using Crc32cTables = std::array<std::array<std::uint32_t, 256>, 8>;

/// Computes the CRC-32C lookup tables at compile time.
consteval Crc32cTables crc32cTables() {
  constexpr std::uint32_t kCastagnoli = 0x82f63b78U;  // the polynomial, bit-reversed
  Crc32cTables tables{};
  for (std::uint32_t byte = 0; byte < 256; ++byte) {
    std::uint32_t sum = byte;
    for (int bit = 0; bit < 8; ++bit) sum = sum >> 1U ^ (sum & 1U ? kCastagnoli : 0U);
    tables[0][byte] = sum;
  }
  for (std::size_t zeros = 1; zeros < 8; ++zeros) {
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const std::uint32_t before = tables[zeros - 1][byte];
      tables[zeros][byte] = before >> 8U ^ tables[0][before & 0xffU];
    }
  }
  return tables;
}

/// Extends the checksum `crc` with `bytes` and returns the result. Pass 0 to start a new
/// checksum.
inline std::uint32_t crc32c(std::uint32_t crc, std::string_view bytes) {
  static constexpr Crc32cTables kTables = crc32cTables();
  const auto byteAt = [&](std::size_t i) {
    return std::uint32_t{static_cast<unsigned char>(bytes[i])};
  };
  crc = ~crc;
#if STAGE >= PERFORMANCE
  crc = crc32cByInstruction(crc, bytes);
#endif
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    std::uint32_t next = 0;
    for (std::size_t i = 0; i < 8; ++i) {
      const std::uint32_t old = i < 4 ? crc >> 8 * i : 0;
      next ^= kTables[7 - i][(byteAt(i) ^ old) & 0xffU];
    }
    crc = next;
  }
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    crc = crc >> 8U ^ kTables[0][(crc ^ byteAt(i)) & 0xffU];
  }
  return ~crc;
}

}  // namespace base
