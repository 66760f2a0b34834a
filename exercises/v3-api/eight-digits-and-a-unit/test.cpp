// Parse the grpc-timeout header: valid and malformed values.
#include <gtest/gtest.h>

#include "grpc/framing.hpp"

namespace {

using namespace std::chrono_literals;
using grpc::timeoutOf;

TEST(Timeout, HasSixUnits) {
  EXPECT_TRUE(timeoutOf("500m") == 500ms) << "500m is half a second";
  EXPECT_TRUE(timeoutOf("2M") == 2min) << "a capital M means minutes";
  EXPECT_TRUE(timeoutOf("1H") == timeoutOf("3600S")) << "an hour has 3,600 seconds";
  EXPECT_TRUE(timeoutOf("7u") == 7us && timeoutOf("7n") == 7ns)
      << "u means microseconds, and n means nanoseconds";
}

// INV-API-3
TEST(Timeout, IsAYearAtMost) {
  for (const char* tooLong : {"99999999H", "99999999M", "31536001S"}) {
    EXPECT_TRUE(timeoutOf(tooLong) == 365 * 24h)
        << tooLong << " must be limited to 365 days, without an overflow";
  }
}

// INV-API-3
TEST(Timeout, RejectsMalformedValues) {
  for (const char* malformed : {"", "m", "5", "5s", "-5m", "5.5m", "123456789n"}) {
    EXPECT_FALSE(timeoutOf(malformed).has_value())
        << '"' << malformed << "\" is not a timeout";
  }
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(Timeout, IsExactUpToAYear) {
  const std::pair<const char*, std::chrono::nanoseconds> cases[] = {
      {"0n", 0ns},
      {"0H", 0h},
      {"1H", 1h},
      {"1S", 1s},
      {"00000019S", 19s},
      {"010m", 10ms},
      {"8759H", 8759h},
      {"8760H", 8760h},
      {"525599M", 525'599min},
      {"31535999S", 31'535'999s},
      {"99999999m", 99'999'999ms},
      {"99999999u", 99'999'999us},
      {"99999999n", 99'999'999ns}};
  for (const auto& [text, expected] : cases) {
    ASSERT_TRUE(timeoutOf(text) == expected)
        << text << " is a valid timeout of " << expected.count() << " nanoseconds";
  }
}

// In 64 bits, the nanoseconds of 5124096H overflow to about 25 minutes.
TEST(Timeout, IsLimitedBeforeItCanOverflow) {
  for (const char* tooLong : {"8761H", "525601M", "2562048H", "5124096H", "99999999S"}) {
    ASSERT_TRUE(timeoutOf(tooLong) == 365 * 24h)
        << tooLong << " must be limited to 365 days, without an overflow";
  }
}

TEST(Timeout, HasOnlyDigitsAndOneUnit) {
  for (const char* malformed : {"+5m",        "-0m",
                                " 5m",        "5 m",
                                "5m ",        "5ms",
                                "5mm",        "5m5",
                                "xm",         "55",
                                "0x5m",       "1e3m",
                                "5:m",        "/5m",
                                "5h",         "5U",
                                "5N",         "0x",
                                "99999999x",  "000000001n",
                                "123456789H", "99999999999999999999S"}) {
    EXPECT_FALSE(timeoutOf(malformed).has_value())
        << '"' << malformed << "\" is not one to eight digits and a unit";
  }
  EXPECT_FALSE(timeoutOf({"5\0", 2}).has_value()) << "a zero byte is not a unit";
  EXPECT_TRUE(timeoutOf({"5m7S", 2}) == 5ms)
      << "the text 5m is valid, whatever follows the string_view in memory";
}

TEST(Timeout, ChecksEveryByteAtEveryPosition) {
  const std::string_view digits = "0123456789", units = "HMSmun";
  for (const char unit : units) {
    for (const std::string number : {"0", "123", "00000000", "99999999", "999999999"}) {
      for (std::size_t at = 0; at <= number.size(); ++at) {
        const std::string_view allowed = at < number.size() ? digits : units;
        std::string text = number + unit;
        for (int byte = 0; byte < 256; ++byte) {
          text[at] = static_cast<char>(byte);
          ASSERT_EQ(timeoutOf(text).has_value(),
                    number.size() <= 8 && allowed.find(text[at]) != allowed.npos)
              << testing::PrintToString(text)
              << ": a timeout is exactly one to eight digits and a unit";
        }
      }
    }
  }
}

}  // namespace
