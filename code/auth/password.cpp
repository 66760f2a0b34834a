// Tested by auth/store_test.cpp.
#include "auth/password.hpp"

#include <cstdint>
#include <optional>
#include <utility>

#include "auth/error.hpp"
#include "base/check.hpp"

namespace auth {
namespace {

// Whether an entry is rejected depends on this function, so it accepts exactly what Go's
// base64.StdEncoding accepts: padding is required, and line breaks are ignored.
std::optional<std::string> decodeBase64(std::string text) {
  constexpr std::string_view kDigits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
  if (text.size() % 4 != 0) return std::nullopt;
  for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) text.pop_back();
  std::string bytes;
  std::uint32_t bits = 0;
  std::uint32_t bitCount = 0;
  for (const char c : text) {
    const std::size_t digit = kDigits.find(c);
    if (digit == std::string_view::npos) return std::nullopt;
    bits = (bits & 0xffU) << 6U | static_cast<std::uint32_t>(digit);
    bitCount += 6;
    if (bitCount < 8) continue;
    bitCount -= 8;
    bytes += static_cast<char>(bits >> bitCount);
  }
  return bytes;
}

}  // namespace

base::Result<std::string> selectPassword(NewPassword password, const HashPassword& hash) {
  if (password.needsHash()) {
    if (password.plain.size() > kMaxPasswordBytes) return Error(Errc::NoPasswordUser);
    RAFT_CHECK(hash, "a member without a hash function stops before such an entry");
    return hash(password.plain);
  }
  auto decoded = decodeBase64(std::string(password.hashInBase64));
  if (!decoded) return Error(Errc::NoPasswordUser);
  return *std::move(decoded);
}

}  // namespace auth
