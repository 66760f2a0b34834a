// Tested by grpc/framing_test.cpp.
#include "grpc/framing.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "base/endian.hpp"

namespace grpc {

std::string framed(std::string_view message) {
  std::string out(1, '\0');
  out.reserve(kPrefix + message.size());
  out.append(base::bigEndian(message.size()), 4);  // the last four of the eight bytes
  out += message;
  return out;
}

std::optional<Prefix> prefixOf(std::string_view bytes) {
  if (bytes.size() < kPrefix) return std::nullopt;
  const auto length = static_cast<std::size_t>(base::readBigEndian(bytes.substr(1, 4)));
  return Prefix{.isCompressed = bytes.front() != 0, .length = length};
}

// Eight digits of hours would overflow the clock, so a timeout is capped at one year.
std::optional<std::chrono::nanoseconds> timeoutOf(std::string_view text) {
  using namespace std::chrono_literals;
  constexpr std::string_view kUnits = "HMSmun";
  constexpr std::array<std::chrono::nanoseconds, 6> kLengths = {1h,  1min, 1s,
                                                                1ms, 1us,  1ns};
  if (text.size() < 2 || text.size() > 9) return std::nullopt;
  const std::size_t unit = kUnits.find(text.back());
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), &text.back(), count);
  if (unit == std::string_view::npos || end != &text.back()) return std::nullopt;
  return kLengths[unit] * std::min<std::int64_t>(count, 365 * 24h / kLengths[unit]);
}

std::string percentEncoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= ' ' && byte <= '~' && byte != '%') {
      out += c;
    } else {
      out += {'%', kDigits[byte >> 4U], kDigits[byte & 15U]};
    }
  }
  return out;
}

}  // namespace grpc
