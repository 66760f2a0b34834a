// Tests of message prefixes, timeouts and status messages.
#include "grpc/framing.hpp"

#include <gtest/gtest.h>

namespace grpc {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;

TEST(Framing, PrefixHoldsTheCompressionFlagAndTheLength) {
  EXPECT_EQ(framed("hi"), "\0\0\0\0\2hi"s);
  EXPECT_EQ(prefixOf(framed(std::string(70'000, 'x')))->length, 70'000U);
  EXPECT_EQ(prefixOf("\1\xff\xff\xff\xff")->length, 0xffffffffU);
  EXPECT_TRUE(prefixOf("\1\0\0\0\0"s)->isCompressed);
  EXPECT_FALSE(prefixOf("\0\0\0\0"s));
}

TEST(Framing, ATimeoutIsEightDigitsAtMostAndAUnit) {
  EXPECT_EQ(timeoutOf("500m"), 500ms);
  EXPECT_EQ(timeoutOf("2M"), 2min);
  EXPECT_EQ(timeoutOf("4999871u"), 4'999'871us);
  EXPECT_EQ(timeoutOf("99999999H"), 365 * 24h);
  for (const char* none : {"", "m", "5", "5s", "-5m", "5.5m", "123456789n"}) {
    EXPECT_FALSE(timeoutOf(none)) << none;
  }
}

TEST(Framing, StatusMessageIsPercentEncoded) {
  EXPECT_EQ(percentEncoded("100% \xc3\xa9\n"), "100%25 %C3%A9%0A");
}

}  // namespace
}  // namespace grpc
