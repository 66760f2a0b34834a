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

TEST(Crc32c, CanBeComputedIncrementally) {
  const std::string text = "some entries of a log, of no special length";
  for (std::size_t i = 0; i <= text.size(); ++i) {
    EXPECT_EQ(crc32c(crc32c(0, text.substr(0, i)), text.substr(i)), crc32c(0, text));
  }
}

}  // namespace
}  // namespace base
