#include "base/crc32c.hpp"

#include <gtest/gtest.h>

#include <string>

namespace base {
namespace {

TEST(Crc32c, MatchesTheTestVectorsOfRfc3720) {
  EXPECT_EQ(crc32c(0, "123456789"), 0xe3069283U);
  EXPECT_EQ(crc32c(0, std::string(32, '\0')), 0x8a9136aaU);
  EXPECT_EQ(crc32c(0, std::string(32, '\xff')), 0x62a8ab43U);
}

TEST(Crc32c, MatchesTheBitwiseDefinitionAtEveryLengthAndAlignment) {
  std::string text;
  for (int i = 0; i < 80; ++i) text += static_cast<char>(i * 73 + 200);
  for (std::size_t first = 0; first < 8; ++first) {
    std::uint32_t inverted = ~0U;
    for (std::size_t end = first; end < text.size(); ++end) {
      EXPECT_EQ(crc32c(0, std::string_view(text).substr(first, end - first)), ~inverted);
      inverted ^= static_cast<unsigned char>(text[end]);
      for (int bit = 0; bit < 8; ++bit) {
        inverted = inverted >> 1U ^ (inverted & 1U ? 0x82f63b78U : 0U);
      }
    }
  }
}

TEST(Crc32c, CanBeComputedIncrementally) {
  const std::string text = "some entries of a log, of no special length";
  for (std::size_t i = 0; i <= text.size(); ++i) {
    EXPECT_EQ(crc32c(crc32c(0, text.substr(0, i)), text.substr(i)), crc32c(0, text));
  }
}

}  // namespace
}  // namespace base
